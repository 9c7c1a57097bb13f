import { dropLabels, type Labels, labelKey, labelValue, type Sample } from '../labels.ts';

interface Bucket {
  readonly upperBound: number;
  count: number;
}

/** Prometheus's tolerance for bucket counts that differ only by rounding: 1e-12 relative. */
const SMALL_DELTA = 1e-12;

/**
 * `histogram_quantile` over classic cumulative buckets (`le`): linear inside a bucket, NaN without observations or without a
 * `+Inf` bucket. Elements without a readable `le` are skipped.
 */
export function histogramQuantile(quantile: number, samples: readonly Sample[]): Sample[] {
  return overHistograms(samples, (buckets) => bucketQuantile(quantile, buckets));
}

/** `histogram_fraction`: the share of the observations between two values, by the same interpolation. */
export function histogramFraction(lower: number, upper: number, samples: readonly Sample[]): Sample[] {
  return overHistograms(samples, (unsorted) => {
    const buckets = normalise(unsorted);
    const top = buckets.at(-1)!;
    if (top.upperBound !== Number.POSITIVE_INFINITY || top.count === 0 || Number.isNaN(lower) || Number.isNaN(upper)) {
      return Number.NaN;
    }
    return lower >= upper ? 0 : (countBelow(upper, buckets) - countBelow(lower, buckets)) / top.count;
  });
}

/** How many observations lie below a value; those above the highest finite bound lie above every finite value. */
function countBelow(value: number, buckets: readonly Bucket[]): number {
  let start = buckets[0]!.upperBound > 0 ? 0 : Number.NEGATIVE_INFINITY;
  let below = 0;
  for (const { upperBound, count } of buckets) {
    if (value < upperBound) {
      // Below the lowest bound, where it is not above 0, nobody knows how far the observations reach: they lie at the bound.
      if (start === Number.NEGATIVE_INFINITY) return value === start ? 0 : count;
      if (upperBound === Number.POSITIVE_INFINITY || value <= start) return below;
      return below + ((count - below) * (value - start)) / (upperBound - start);
    }
    start = upperBound;
    below = count;
  }
  return below;
}

/** One result for each histogram: elements that share their name and all labels but `le`. */
function overHistograms(samples: readonly Sample[], resultOf: (buckets: Bucket[]) => number): Sample[] {
  const groups = new Map<string, { labels: Labels; buckets: Bucket[] }>();
  for (const sample of samples) {
    const upperBound = parseBound(labelValue(sample.labels, 'le'));
    if (upperBound === undefined) continue;
    const labels = dropLabels(sample.labels, ['le']);
    const key = `${sample.name}\u0000${labelKey(labels)}`;
    let group = groups.get(key);
    if (group === undefined) {
      group = { labels, buckets: [] };
      groups.set(key, group);
    }
    group.buckets.push({ upperBound, count: sample.value });
  }
  return [...groups.values()].map(({ labels, buckets }) => ({ name: '', labels, value: resultOf(buckets) }));
}

function parseBound(text: string): number | undefined {
  if (text === '+Inf' || text === 'Inf') return Number.POSITIVE_INFINITY;
  return /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/.test(text) ? Number(text) : undefined;
}

function bucketQuantile(quantile: number, unsorted: Bucket[]): number {
  if (Number.isNaN(quantile)) return Number.NaN;
  if (quantile < 0) return Number.NEGATIVE_INFINITY;
  if (quantile > 1) return Number.POSITIVE_INFINITY;
  const buckets = normalise(unsorted);
  const top = buckets.length - 1;
  if (buckets[top]!.upperBound !== Number.POSITIVE_INFINITY || buckets.length < 2) return Number.NaN;
  const observations = buckets[top]!.count;
  if (observations === 0 || Number.isNaN(observations)) return Number.NaN;
  const rank = quantile * observations;
  let at = 0;
  while (at < top && buckets[at]!.count < rank) at++;
  if (at === top) return buckets[top - 1]!.upperBound;
  const end = buckets[at]!.upperBound;
  if (at === 0 && end <= 0) return end;
  const start = at === 0 ? 0 : buckets[at - 1]!.upperBound;
  const below = at === 0 ? 0 : buckets[at - 1]!.count;
  return start + (end - start) * ((rank - below) / (buckets[at]!.count - below));
}

/** Sorts by bound, adds up equal bounds, and makes the counts monotonic, as scrapes of moving counters need. */
function normalise(unsorted: Bucket[]): Bucket[] {
  const sorted = [...unsorted].sort((a, b) => (a.upperBound < b.upperBound ? -1 : a.upperBound > b.upperBound ? 1 : 0));
  const buckets: Bucket[] = [];
  for (const bucket of sorted) {
    const last = buckets.at(-1);
    if (last !== undefined && last.upperBound === bucket.upperBound) last.count += bucket.count;
    else buckets.push({ ...bucket });
  }
  for (let i = 1; i < buckets.length; i++) {
    const before = buckets[i - 1]!.count;
    const bucket = buckets[i]!;
    if (bucket.count < before || almostEqual(bucket.count, before)) bucket.count = before;
  }
  return buckets;
}

function almostEqual(a: number, b: number): boolean {
  if (a === b) return true;
  if (a === 0 || b === 0) return false;
  return Math.abs(a - b) / (Math.abs(a) + Math.abs(b)) < SMALL_DELTA;
}

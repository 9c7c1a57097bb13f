import type { Sample } from '../../../../platform/host/metrics-text.ts';

type Labels = Sample['labels'];

interface Series {
  readonly labels: Labels;
  /** Those of each bucket, once somebody has asked. */
  bucketLabels?: readonly Labels[];
  readonly below: number[];
  count: number;
  sum: number;
}

/** A counter by labels; with bounds, a histogram. */
export class Family {
  readonly name: string;
  private readonly bounds: readonly number[];
  private readonly series = new Map<string, Series>();

  constructor(name: string, bounds: readonly number[] = []) {
    this.name = name;
    this.bounds = bounds;
  }

  observe(labels: Labels, value = 0, times = 1): void {
    const key = labels.reduce((text, [, word]) => `${text} ${word}`, '');
    const series = this.series.get(key) ?? { labels, below: this.bounds.map(() => 0), count: 0, sum: 0 };
    this.series.set(key, series);
    series.count += times;
    series.sum += value * times;
    for (const [at, bound] of this.bounds.entries()) if (value <= bound) series.below[at]! += times;
  }

  samples(): Sample[] {
    const { name, bounds } = this;
    const bucket = `${name}_bucket`;
    return [...this.series.values()].flatMap((series): Sample[] => {
      const { labels, below, count, sum } = series;
      if (bounds.length === 0) return [{ name, labels, value: count }];
      series.bucketLabels ??= [...bounds, '+Inf'].map((bound) =>
        [...labels, ['le', String(bound)] as const].sort(([left], [right]) => (left < right ? -1 : 1)),
      );
      const buckets = series.bucketLabels.map((all, at) => ({ name: bucket, labels: all, value: below[at] ?? count }));
      return [...buckets, { name: `${name}_sum`, labels, value: sum }, { name: `${name}_count`, labels, value: count }];
    });
  }
}

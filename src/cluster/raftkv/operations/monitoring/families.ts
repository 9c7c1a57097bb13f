import type { Sample } from '../../../host/metrics-text.ts';

type Labels = Sample['labels'];

/** A counter by labels; with bounds, a histogram. */
export class Family {
  readonly name: string;
  private readonly bounds: readonly number[];
  private readonly series = new Map<string, { labels: Labels; below: number[]; count: number; sum: number }>();

  constructor(name: string, bounds: readonly number[] = []) {
    this.name = name;
    this.bounds = bounds;
  }

  observe(labels: Labels, value = 0, times = 1): void {
    const key = labels.join();
    const series = this.series.get(key) ?? { labels, below: this.bounds.map(() => 0), count: 0, sum: 0 };
    this.series.set(key, series);
    series.count += times;
    series.sum += value * times;
    for (const [at, bound] of this.bounds.entries()) if (value <= bound) series.below[at]! += times;
  }

  samples(): Sample[] {
    const { name, bounds } = this;
    return [...this.series.values()].flatMap(({ labels, below, count, sum }): Sample[] => {
      if (bounds.length === 0) return [{ name, labels, value: count }];
      const buckets = [...below, count].map((value, at): Sample => {
        const all: Labels = [...labels, ['le', String(bounds[at] ?? '+Inf')]];
        return { name: `${name}_bucket`, labels: all.toSorted(([left], [right]) => (left < right ? -1 : 1)), value };
      });
      return [...buckets, { name: `${name}_sum`, labels, value: sum }, { name: `${name}_count`, labels, value: count }];
    });
  }
}

import { CompensatedSum } from './sums.ts';

/** Variance in one pass (Welford), so that large values with small differences lose no digits. */
export class Deviation {
  private readonly mean = new CompensatedSum();
  private readonly squares = new CompensatedSum();
  private count = 0;

  add(value: number): void {
    this.count++;
    const distance = value - this.mean.total();
    this.mean.add(distance / this.count);
    this.squares.add(distance * (value - this.mean.total()));
  }

  /** Of the whole population, not of a sample. */
  variance(): number {
    return this.squares.total() / this.count;
  }
}

/** The value at rank `quantile` of the sorted values, between two of them in proportion; what is no number counts as the smallest. */
export function quantileOf(quantile: number, values: readonly number[]): number {
  if (Number.isNaN(quantile) || values.length === 0) return Number.NaN;
  if (quantile < 0) return Number.NEGATIVE_INFINITY;
  if (quantile > 1) return Number.POSITIVE_INFINITY;
  const sorted = [...values].sort((one, other) => {
    if (Number.isNaN(one) || Number.isNaN(other)) return Number(Number.isNaN(other)) - Number(Number.isNaN(one));
    return one < other ? -1 : one > other ? 1 : 0;
  });
  const rank = quantile * (sorted.length - 1);
  const below = Math.floor(rank);
  const above = Math.min(sorted.length - 1, below + 1);
  const weight = rank - below;
  return sorted[below]! * (1 - weight) + sorted[above]! * weight;
}

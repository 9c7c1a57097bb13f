/** How likely it is that the runs of a retest miss a bug that is still there. */

/** A retest ends when a build with the bug would pass so many runs with at most this probability. */
export const MISS_CHANCE_WANTED = 0.01;
/** With a greater chance of a missed failure, the answer is inconclusive. */
export const MISS_CHANCE_MAX = 0.1;

export interface Rate {
  readonly runs: number;
  readonly failing: readonly number[];
}

/** The probability of `passes` runs without the failure, in a build where it is as frequent as before (Laplace's rule of succession). */
export function missChance({ runs, failing }: Rate, passes: number): number {
  const misses = runs - failing.length;
  let chance = 1;
  for (let done = 0; done < passes; done++) chance *= (misses + 1 + done) / (runs + 2 + done);
  return chance;
}

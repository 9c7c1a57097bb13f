/** How likely it is that the runs of a retest miss a bug that is still there. */

/** A retest ends when a build with the bug would pass so many runs with at most this probability. */
export const MISS_CHANCE_WANTED = 0.01;
/** With a greater chance of a missed failure, the answer is inconclusive. */
export const MISS_CHANCE_MAX = 0.1;

/** The same for the runs at one call that may have become the failing one. */
export const MISS_CHANCE_AT_CALL = MISS_CHANCE_MAX / 2;

export interface Rate {
  readonly runs: number;
  readonly failing: readonly number[];
}

/**
 * The probability of `passes` runs without the failure, in a build where it is as frequent as before (Laplace's rule of
 * succession). Each of `hidden` further runs may have had it, so this is then the probability of at most so many failures
 * in all of these runs (the beta-binomial distribution).
 */
export function missChance({ runs, failing }: Rate, passes: number, hidden = 0): number {
  const misses = runs - failing.length;
  const all = passes + hidden;
  let exactly = 1;
  for (let done = 0; done < all; done++) exactly *= (misses + 1 + done) / (runs + 2 + done);
  let chance = exactly;
  for (let failed = 0; failed < hidden; failed++) {
    exactly *= ((all - failed) * (failing.length + 1 + failed)) / ((failed + 1) * (misses + all - failed));
    chance += exactly;
  }
  return chance;
}

/** Whether the runs that an accepted failure has ended are too few to be the runs with the bug. */
export function rulesOutHidden(before: Rate | undefined, passes: number, hidden: number): boolean {
  return hidden === 0 || (before !== undefined && missChance(before, passes, hidden) <= MISS_CHANCE_WANTED);
}

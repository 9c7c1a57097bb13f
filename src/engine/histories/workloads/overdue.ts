/**
 * Finds what should have expired long ago: a hidden message, a key with a lease, or an abandoned lock.
 * Only calm answers count, because a restart or an election may start a timer anew, and a clock fault may hold it back.
 */
import type { Attempt } from './attempt.ts';

/** Many servers look for expired things only once a second. */
const SWEEP_MS = 1_000;

/** The longest that a timer of this length may take. */
export const latestMs = (timerMs: number): number => 2 * timerMs + SWEEP_MS;

export const isCalm = ({ calmSinceUs }: Attempt): boolean => calmSinceUs !== undefined;

/**
 * `waits` are the answers, in the order of their calls, which say that a timer from `sinceUs` has not ended.
 * One of them proves little, because a request without an answer may have arrived late and set the timer again. So this
 * returns two, between which that timer would have ended too.
 */
export function overdue(
  waits: readonly Attempt[],
  sinceUs: number,
  timerMs: number,
): [first: Attempt, last: Attempt] | undefined {
  const gapUs = (timerMs + SWEEP_MS) * 1_000;
  let first: Attempt | undefined;
  for (const wait of waits.filter(isCalm)) {
    if (wait.callUs < Math.max(sinceUs, wait.calmSinceUs!) + timerMs * 1_000) continue;
    if (first === undefined || first.calmSinceUs !== wait.calmSinceUs) first = wait;
    else if (wait.callUs >= first.returnUs! + gapUs) return [first, wait];
  }
  return undefined;
}

export const msBetween = (earlier: Attempt, later: Attempt): number =>
  Math.floor((later.callUs - earlier.returnUs!) / 1_000);

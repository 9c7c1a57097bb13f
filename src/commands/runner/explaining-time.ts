import { slowdown } from '../../plan/slowdown.ts';

/** The one share of a command's real time that goes into shrinking, recording and explaining. No verdict depends on it. */
export const EXPLAINING_SHARE = 0.25;

/** A quarter of a command that takes seconds would explain nothing. */
export const EXPLAINING_MS_MIN = 5_000;

/** The time that is left for that work after `passedMs`, of which it has had `usedMs`. What it uses adds to the whole. */
export const explainingMs = (passedMs: number, usedMs = 0, leastMs = EXPLAINING_MS_MIN * slowdown()): number =>
  Math.max(leastMs, (EXPLAINING_SHARE * passedMs - usedMs) / (1 - EXPLAINING_SHARE));

/** When the tests of causes end that a user has asked for with `report --rerun`. */
export const rerunEndMs = (): number => performance.now() + 600_000 * slowdown();

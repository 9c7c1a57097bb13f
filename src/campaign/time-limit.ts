/** How `--for` holds. All times are those of `performance.now()`. */

import type { RunOptions } from '../engine/run.ts';
import { OutOfTime } from '../plan/out-of-time.ts';

/** When the time is over, runs that are under way get so much longer. */
export const GRACE_MS = 3_000;

/** A run takes up to so many times longer when it is recorded. */
export const RECORDING_FACTOR = 2;

/** Node fires a longer timer at once. */
export const TIMER_MS_MAX = 2 ** 31 - 2;

/** Makes runs in this process that reject with `OutOfTime` if they have not ended at `lastMs`. */
export function cutOffAt<Plan, Options extends RunOptions, Outcome>(
  lastMs: number,
  run: (plan: Plan, options: Options) => Promise<Outcome>,
  name = 'a run',
): typeof run {
  if (lastMs === Infinity) return run;
  return async (plan, options) => {
    let isCut = false;
    const isLate = (): boolean => (isCut = performance.now() >= lastMs);
    const mustStop = (): boolean => isLate() || options.mustStop?.() === true;
    const outcome = isLate() ? undefined : await run(plan, { ...options, mustStop });
    if (isCut) throw new OutOfTime(name);
    return outcome as Outcome;
  };
}

/** The end of a search that begins now. The preparation has used a part of the time, but even a short limit leaves room for a run. */
export function searchEndsMs(forMs: number, beganMs = performance.now()): number {
  const limitMs = beganMs + forMs;
  const nowMs = performance.now();
  return Math.max(limitMs, nowMs, Math.min(nowMs + Math.min(forMs, GRACE_MS), limitMs + GRACE_MS));
}

/** Systems are prepared behind the user's config, where no argument of a command reaches. */
let preparationEndsMs = Infinity;

export function limitPreparation(lastMs: number): void {
  preparationEndsMs = lastMs;
}

export const preparationLimitMs = (): number => preparationEndsMs;

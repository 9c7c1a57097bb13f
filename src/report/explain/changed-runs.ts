/** Changes one thing in a failed plan, for the checks of its explanation. */

import type { FailedRun } from '../../engine/narrator.ts';
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import { isAtSite } from '../../plan/crash-points.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Shown } from '../../plan/same-failure.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import type { VariationRun } from '../../plan/variations.ts';
import type { FaultMoment } from './fault-moments.ts';

export type Run = VariationRun<RunOptions, Pick<RunOutcome, 'result' | 'records' | 'decisions'>>;

/** Undefined if the time is over or the run meets something unsupported, so that it shows nothing. */
export async function resultOf(plan: RunPlan, run: Run): Promise<RunResult | undefined> {
  const outcome = await run(plan, { recording: false }).catch(ignoreUserError);
  return outcome?.result;
}

/** The plan with these faults only. One that waited for a dropped fault comes at the time at which it came. */
export function withOnly({ records }: FailedRun, plan: RunPlan, kept: readonly FaultMoment[]): RunPlan {
  const originUs = records.find(({ event }) => event?.type === 'origin')?.atUs ?? 0;
  const isOrphan = (trigger: Trigger | undefined): boolean => {
    const awaited =
      trigger?.kind === 'on' ? (trigger.after ?? /^(?:struck|ended):(.+)/.exec(trigger.mark)?.[1]) : undefined;
    return awaited !== undefined && !kept.some(({ fault }) => fault.label === awaited);
  };
  // The order of the plan decides between faults of one instant.
  const ordered = plan.faults.flatMap(({ label }) => kept.find(({ fault }) => fault.label === label) ?? []);
  const faults = ordered.map(({ fault: { endsOn, ...fault }, place, hosts, endUs }): FaultPlan => {
    const { atUs } = records[place]!;
    const start = {
      trigger: { kind: 'at', atUs: Math.max(0, atUs - originUs) },
      target: hosts.length > 0 ? { kind: 'hosts', hosts: [...hosts] } : fault.target,
      ...(isAtSite(fault) && { params: { ...fault.params, nth: 1 } }),
    } as Partial<FaultPlan>;
    const end = isOrphan(endsOn) ? { durationUs: Math.min(fault.durationUs, endUs - atUs) } : endsOn && { endsOn };
    return { ...fault, ...(isOrphan(fault.trigger) && start), ...end };
  });
  return { ...plan, faults };
}

/**
 * Finds a count of items, in the order of time, with which the run fails while it does not with one fewer. These two runs
 * are equal up to that item, so no shift of earlier timing can have made the difference. All `count` items fail.
 */
export async function shortestPrefix(
  count: number,
  guess: number,
  tryFirst: (count: number) => Promise<Shown>,
): Promise<{ readonly count: number; readonly isLastNeeded: boolean }> {
  let enough = count;
  let tooFew = -1;
  let isLastNeeded = false;
  for (let next = Math.min(guess, count - 1), stride = 1; tooFew + 1 < enough; stride *= 2) {
    const shown = await tryFirst(next);
    if (shown === 'same') enough = next;
    else [tooFew, isLastNeeded] = [next, shown === 'gone'];
    next = tooFew < 0 ? Math.max(0, enough - stride) : Math.min(tooFew + stride, (tooFew + enough) >> 1);
  }
  return { count: enough, isLastNeeded };
}

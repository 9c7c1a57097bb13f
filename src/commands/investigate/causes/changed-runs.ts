/** A test of a cause runs the failed plan with one change, and reads from `shownBy` what the result shows. */

import type { FailedRun } from '../../../engine/narrator.ts';
import type { RunOptions, RunOutcome } from '../../../engine/run.ts';
import { withOnly } from '../../../faults/dropping.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import type { FaultMoment } from '../../../report/explain/fault-moments.ts';

export interface Run {
  (plan: RunPlan, options: RunOptions): Promise<Pick<RunOutcome, 'result' | 'records' | 'decisions'>>;
  /** The result of this plan, if it has already run to its end. */
  known?(plan: RunPlan): RunResult | undefined;
}

/** Undefined if the time is over or the run meets something unsupported, so that it shows nothing. */
export async function resultOf(plan: RunPlan, run: Run): Promise<RunResult | undefined> {
  const outcome = await run(plan, { recording: false }).catch(ignoreUserError);
  return outcome?.result;
}

/** The plan with only these faults of a recorded run. */
export function withMoments({ records }: FailedRun, plan: RunPlan, kept: readonly FaultMoment[]): RunPlan {
  const originUs = records.find(({ event }) => event?.type === 'origin')?.atUs ?? 0;
  // The order of the plan decides between faults of one instant.
  const ordered = plan.faults.flatMap(({ label }) => kept.find(({ fault }) => fault.label === label) ?? []);
  const recorded = ordered.map(({ fault, place, hosts, endUs }) => {
    const { atUs } = records[place]!;
    return [fault.label, { atUs: Math.max(0, atUs - originUs), forUs: endUs - atUs, hosts }] as const;
  });
  const faults = ordered.map(({ fault }) => fault);
  return withOnly(plan, faults, { recorded: new Map(recorded) });
}

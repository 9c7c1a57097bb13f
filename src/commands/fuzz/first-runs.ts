import type { Accepted } from '../../campaign/known-failures/accepted.ts';
import { failuresOf } from '../../campaign/known-failures/failure-key.ts';
import { noteRepeated, repeatedFirstRun } from '../../campaign/settle/first-run.ts';
import { cutOffAt } from '../../campaign/time-limit.ts';
import type { System } from '../../engine/system.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunResult } from '../../plan/result.ts';
import { type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';

/** The run that confirms a failure without faults also records it, so its steps need no time at the end of a search. */
export class FailedFirstRuns {
  readonly traces = new Map<string, TracedRun>();

  async *repeat(system: System, accepted: Accepted, endsMs: number): AsyncGenerator<RunResult> {
    const { isFutile = true, failedPlans = [], failure } = system.firstRun ?? {};
    const isAccepted = failure !== undefined && accepted.coversAll(failuresOf(system, failure));
    for (const plan of isFutile ? [] : failedPlans) {
      const { runPlan } = await import('../../scenarios/run.ts');
      const traced = isAccepted ? undefined : await traceRun(plan, cutOffAt(endsMs, runPlan)).catch(ignoreOutOfTime);
      if (traced !== undefined) {
        this.traces.set(traced.result.traceHash, traced);
        noteRepeated(traced.result);
      }
      yield traced?.result ??
        (await repeatedFirstRun(system, endsMs, (lastMs) => cutOffAt(lastMs, runPlan)(plan, { recording: false })));
    }
  }
}

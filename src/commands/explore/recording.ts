/** The runs of one failure, made so that whichever of them is shown in the end can be saved as its recording. */
import { runDrawn } from '../../engine/drawn-run.ts';
import { type RunOptions, type RunOutcome, runSystem } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { lend } from '../../engine/systems/known.ts';
import { runToEnd } from '../../engine/systems/run-to-end.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Account } from '../../report/account.ts';
import { recordingOf, runForRecording } from '../../report/recording/save.ts';
import type { TracedRun } from '../../report/recording/trace-of-run.ts';
import { outputOf } from '../../system/explain/output.ts';
import { runOn } from '../../system/prepare/system.ts';

export class RecordedRuns {
  private readonly system: System;
  private readonly isWanted: boolean;
  private readonly traces = new WeakMap<RunResult, TracedRun>();

  /** Without `hasBundle`, a recording would have no place. */
  constructor(system: System, hasBundle: boolean) {
    this.system = system;
    this.isWanted = hasBundle && system.environment !== undefined;
  }

  readonly run = async (plan: RunPlan, options: RunOptions): Promise<RunOutcome> => {
    const { system } = this;
    if (!this.isWanted || !options.recording) return runOn(system, plan, options);
    lend(system);
    const { recorded, traced } = await runForRecording(
      plan,
      (each, how) =>
        runToEnd(system.id, () =>
          runSystem(system, each, how, (engine) => {
            how.watcher?.built(engine);
            return runDrawn(engine);
          }),
        ),
      options,
    );
    if (traced !== undefined) this.traces.set(recorded.result, traced);
    return recorded;
  };

  recordingOf(result: RunResult, account: Account | undefined): Uint8Array | undefined {
    const traced = this.traces.get(result);
    return traced && account && recordingOf(traced, { account, output: outputOf(this.system, traced.recorded) });
  }
}

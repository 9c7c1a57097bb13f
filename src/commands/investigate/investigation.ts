/** What a command gives to an investigation, and what it gets back. */
import type { Runner } from '../../campaign/reduce/runner.ts';
import type { ShrinkOptions, Shrunk } from '../../campaign/reduce/shrink/shrink.ts';
import type { RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import type { Account } from '../../report/account.ts';
import type { Explanation, Odds } from '../../report/explanation.ts';
import type { TracedRun } from '../../report/recording/trace-of-run.ts';

/** A run with its trace. `traced` has what the viewers need besides. */
export interface Recording {
  readonly recorded: RunOutcome;
  readonly traced?: TracedRun | undefined;
}

export interface Cut extends Recording {
  /** The smaller plans that were tried. */
  readonly runs: number;
  /** Whether the recorded run has gone like its trial run, which makes it a second run. */
  readonly isRepeated: boolean;
}

export interface FailedPlan {
  readonly system: System;
  /** The run that has failed. For the depths `coarse` and `whole` it must have recorded its decisions. */
  readonly first: Pick<RunOutcome, 'result' | 'faultsInForce' | 'decisions' | 'invoked'> &
    Partial<Pick<RunOutcome, 'records'>>;
  /** The same run, if it has been recorded already. */
  readonly recording?: Recording | undefined;
  /** The longer run whose first steps a reader waits for, and who gets those of this one. */
  readonly cutFrom?: RunResult | undefined;
  /** The default is the first failure of the run that is not accepted. */
  readonly finding?: Finding | undefined;
  /** What an earlier explanation has shown: the labels of the faults in its steps, and the fewest faults that failed. */
  readonly named?: ShrinkOptions['named'];
  readonly enough?: ShrinkOptions['enough'];
  readonly odds?: Odds | undefined;
  /** Whether recorded runs are also watched for the viewers. */
  readonly isWatched: boolean;
}

/** Times are those of `performance.now()`. */
export interface Budget {
  readonly runs: Runner;
  /** The end of the reduction and of the tests of causes. */
  readonly untilMs: number;
  /** The end for the run that is shown, which may be a cut one. The default is no limit. */
  readonly lastMs?: number;
  /** The runs for the reduction. With none, no fault is tested either. */
  readonly runsMax?: number;
  /** How long a recorded run of the failed plan is expected to take. */
  readonly recordingMs?: number;
  /** The command goes on afterwards, so its reader waits for the last screen even if there is no time for further runs. */
  readonly isMidway?: boolean;
  /** Ctrl-C. The best plan so far is then recorded, and no cause is tested. */
  readonly signal?: AbortSignal | undefined;
  readonly onPass?: ShrinkOptions['onPass'];
  readonly onRun?: ShrinkOptions['onRun'];
}

export type FurtherWork = 'shrinking' | 'recording' | 'checks';

/** The smallest run that has been found. */
export interface Reduced {
  readonly result: RunResult;
  /** Plans to record. The first whose run has the failure is shown, and the last has it unless its run was hasty. */
  readonly plans: readonly RunResult['plan'][];
  readonly recording?: Recording | undefined;
  /** Absent if nothing was tried, or if the depth `cut` has gained nothing. */
  readonly search?: Shrunk;
  /** Of a reduction without a search. */
  readonly runs?: number;
}

export interface Shown extends Recording {
  /** With the files whose loss it needs. */
  readonly finding: Finding;
  readonly explanation: Explanation;
  readonly account: Account | undefined;
}

export interface Investigation extends Pick<Reduced, 'result'> {
  /** The runs of the reduction, with the failed one. */
  readonly runs: number;
  /** Its `minimal` is the run that is shown. */
  readonly search: Shrunk | undefined;
  /** Undefined if the time was too short to record a run. */
  readonly shown: Shown | undefined;
  /** What the time was too short for. */
  readonly putOff: readonly FurtherWork[];
}

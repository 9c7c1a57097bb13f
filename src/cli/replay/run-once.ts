/** A run of a replay, with everybody who listens to it. */

import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { runForRecording } from '../../report/recording/save.ts';
import type { TracedRun } from '../../report/recording/trace-of-run.ts';
import type { Us } from '../../sim/time.ts';
import { isInspecting } from './inspect.ts';
import { runIntoStall } from './known-stall.ts';
import type { HostOptions } from './options.ts';
import { asksForPart } from './part.ts';
import { needsRun } from './recorded.ts';
import { type Stopped, Stopper } from './stopped.ts';
import { collectCalls } from './system-calls.ts';

interface Purpose {
  /** The run is watched, so that it can be saved as a recording. */
  readonly records: boolean;
  /** Its system calls are compared with those of a recording. */
  readonly compares: boolean;
  /** Only its result is needed. Without a trace it costs less than half as much. */
  readonly isPlain: boolean;
  /** For a plain run: the time at which it is known to fail by a stall. */
  readonly stallUs: Us | undefined;
  /** It ends at `--until`. */
  readonly stops: boolean;
}

export interface Ran {
  readonly outcome: RunOutcome;
  readonly traced?: TracedRun | undefined;
  /** The calls that `--strace` shows. */
  readonly calls: readonly string[];
  /** All calls, if they are compared. A plain run has no such lines. */
  readonly heard?: readonly string[];
  /** Absent if the run has come to its end. */
  readonly stopped?: Stopped | undefined;
  /** When the run was ended in its known stall. */
  readonly stalledUs?: Us | undefined;
}

/** Whether a replay with these options prints no more than the screen of its failure, and may make a second run for that. */
export function showsOnlyScreen(options: HostOptions): boolean {
  const { json, raw, strace, runs } = options;
  return !(needsRun(options) || isInspecting(options) || asksForPart(options) || json || raw || strace || runs === 1);
}

export async function runOnce(
  bundle: BundleContent,
  options: HostOptions,
  runPlan: RunPlanFunction,
  { records, compares, isPlain, stallUs, stops }: Purpose,
): Promise<Ran> {
  const { plan } = bundle;
  if (isPlain && stallUs !== undefined) return { ...(await runIntoStall(bundle, stallUs, runPlan)), calls: [] };
  if (isPlain) return { outcome: await runPlan(plan, { recording: false }), calls: [] };
  const [calls, heard]: [string[], string[]] = [[], []];
  const collect = options.strace ? collectCalls(plan, options, calls) : undefined;
  const stopper = stops ? new Stopper(options) : undefined;
  const listened: RunPlanFunction = (each, how) => {
    // A run that had to begin anew is made once more for its watcher.
    calls.length = heard.length = 0;
    const onSystemCall = (line: string, atUs: number, host: number): void => {
      if (stopper?.hasStopped) return;
      if (compares) heard.push(line);
      collect?.(line, atUs, host);
      how.onSystemCall?.(line, atUs, host);
    };
    return runPlan(each, compares || collect ? { ...how, onSystemCall, onCallsLeftOut: undefined } : how);
  };
  if (stopper !== undefined) return { ...(await stopper.run(plan, listened)), calls, heard };
  if (options.history !== undefined) {
    const { runAndWriteHistory } = await import('../../report/recording/write-history.ts');
    return { outcome: await runAndWriteHistory(options.history, plan, listened, { recording: true }), calls, heard };
  }
  if (!records) return { outcome: await listened(plan, { recording: true }), calls, heard };
  const { recorded, traced } = await runForRecording(plan, listened);
  return { outcome: recorded, traced, calls, heard };
}

/** What a replay saves of its run, so that no later command has to make that run again. */
import { basename, dirname, join } from 'node:path';
import {
  type BundleContent,
  bundleOf,
  bundlePath,
  writeBundle,
  writeRecording,
} from '../../campaign/storage/bundles/bundle.ts';
import { hasRecording } from '../../campaign/storage/bundles/recording-file.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { recordingFor } from '../../commands/runner/explained.ts';
import type { RunOutcome } from '../../engine/run.ts';
import type { RunResult } from '../../plan/result.ts';
import { onUserError } from '../../plan/user-error.ts';
import { accountOf } from '../../replicated/explain/listings/account.ts';
import type { Explanation } from '../../report/explanation.ts';
import type { TracedRun } from '../../report/recording/trace-of-run.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface ExplainedRun {
  readonly outcome: RunOutcome;
  /** Only of a run that was watched for a recording. */
  readonly traced: TracedRun | undefined;
  readonly explanation: Explanation | null;
  /** `kept`: an earlier command has saved it. `checked`: further runs have shown which faults the failure needs. */
  readonly origin: 'kept' | 'checked' | 'unchecked';
}

const UNCHECKED = 'No further run has checked what this failure depends on. `firedrill report --rerun` checks that.';

/** A replay works without the corpus, and in a folder that cannot be written. */
export function orWarn<Value>(out: CommandOutput, action: () => Value): Value | undefined {
  return onUserError(action, ({ message }) => void out.stderr(`firedrill: warning: ${message}\n`));
}

/** The path of a new failure that the replay of `file` has met. Only a folder called `runs` is searched for a hash. */
export function newBundlePath(file: string, result: RunResult): string {
  const folder = dirname(file);
  return bundlePath(basename(folder) === 'runs' ? join(folder, '..') : 'reports', result);
}

async function filesOf({ outcome, traced, explanation, origin }: ExplainedRun, engine: Engine) {
  const noted = explanation && { ...explanation, notes: [...explanation.notes, UNCHECKED] };
  const account = accountOf(systemOf(outcome.result.plan), outcome, origin === 'unchecked' ? noted : explanation);
  return { account, recording: await recordingFor(traced, account, engine) };
}

const addsNothing = (path: string, { origin }: ExplainedRun): boolean => hasRecording(path) && origin !== 'checked';

/** For the bundle's own run. The bundle stays as it is, because its age decides which one is the newest. */
export async function keepOwnRun(
  run: ExplainedRun,
  file: string,
  bundle: BundleContent,
  out: CommandOutput,
  engine: Engine,
): Promise<void> {
  if (run.traced === undefined || addsNothing(file, run)) return;
  const { recording } = await filesOf(run, engine);
  if (recording !== undefined) orWarn(out, () => writeRecording(file, bundle, recording));
}

/** For a failure of another build. Returns the path of its bundle, unless that cannot be written. */
export async function keepNewFailure(
  run: ExplainedRun,
  file: string,
  out: CommandOutput,
  engine: Engine,
): Promise<string | undefined> {
  const { result } = run.outcome;
  const path = newBundlePath(file, result);
  if (addsNothing(path, run)) return path;
  const { account, recording } = await filesOf(run, engine);
  return orWarn(out, () => {
    writeBundle(path, { ...bundleOf(result, engine.versions), account }, recording);
    return path;
  });
}

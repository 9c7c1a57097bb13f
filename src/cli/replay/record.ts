import { readBundle, writeRecording } from '../../campaign/storage/bundles/bundle.ts';
import { recordingPath } from '../../campaign/storage/bundles/recording-file.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { checksEndMs, explainAgain } from '../../commands/runner/explained.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { UserError } from '../../plan/user-error.ts';
import { isRecorded } from '../../report/recording/trace-of-run.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { addWithFirstRun, lacksFirstRun } from './one-run.ts';

/** Makes the recording that a search had no time for. */
export async function recordBundle(file: string, json: boolean, out: CommandOutput, engine: Engine): Promise<number> {
  const bundle = readBundle(file);
  const { plan, expected } = bundle;
  if (!isRecorded(plan) || expected.verdict !== 'failed')
    throw new UserError(`${file} is no failure of Linux programs, so it needs no recording`, 'leave out --record');
  if (lacksFirstRun(systemOf(plan))) await addWithFirstRun(systemOf(plan));
  const explained = await explainAgain(plan, { traceHash: expected.hash, bundle: file }, engine, checksEndMs(0));
  if (explained?.recording === undefined)
    throw new UserError(`the run of ${file} does not repeat here`, 'leave out --record to see what differs');
  writeRecording(file, bundle, explained.recording);
  const recording = recordingPath(file);
  out.stdout(json ? `${JSON.stringify({ bundle: file, recording })}\n` : `recorded: ${recording}\n`);
  return EXIT.expected;
}

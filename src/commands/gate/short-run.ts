import { commandFor } from '../../campaign/target-words.ts';
import type { ReportDetail, ReportRun } from '../../report/model.ts';
import type { ReportContext } from '../report/context.ts';
import type { SentExplanation } from '../runner/explaining-run.ts';
import { saveShort } from '../runner/save-steps.ts';

/** Saves the run that was cut from a failure beside its original, and shows it. Undefined if there is none, or no room for it. */
export function shortDetail(
  { short }: SentExplanation,
  found: ReportRun,
  { reports, engine }: ReportContext,
): ReportDetail | undefined {
  if (short === undefined || found.bundle === null) return undefined;
  const bundle = saveShort(short, reports, engine.versions);
  if (bundle === undefined) return undefined;
  const { traceHash, events, virtualUs } = short.result;
  const cutFrom = { traceHash: found.traceHash, replay: found.replay };
  const replay = commandFor('replay', bundle);
  return { ...short.detail, run: { ...found, traceHash, events, virtualUs, bundle, replay, cutFrom } };
}

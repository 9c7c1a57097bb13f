import { shrunkPath } from '../../campaign/storage/bundle-form.ts';
import { bundleOf, bundlePath, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import type { ReportDetail, ReportRun } from '../../report/model.ts';
import type { ReportContext } from '../report/context.ts';
import type { SentExplanation } from '../runner/explaining-run.ts';
import { recordingIn } from '../runner/handed-over.ts';

/** Saves the run that was cut from a failure beside its original, and shows it. Undefined if there is none, or no room for it. */
export function shortDetail(
  { short }: SentExplanation,
  found: ReportRun,
  { reports, engine }: ReportContext,
): ReportDetail | undefined {
  if (short === undefined || found.bundle === null) return undefined;
  const { result, detail, account } = short;
  const { traceHash, events, virtualUs } = result;
  const bundle = shrunkPath(bundlePath(reports, result));
  return unlessUserError(() => {
    const content = { ...bundleOf(result, engine.versions), account };
    writeBundle(bundle, content, recordingIn(short));
    const cutFrom = { traceHash: found.traceHash, replay: found.replay };
    const replay = commandFor('replay', bundle);
    return { ...detail, run: { ...found, traceHash, events, virtualUs, bundle, replay, cutFrom } };
  }, undefined);
}

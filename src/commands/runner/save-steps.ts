/** Saves what a worker has recorded of a failure. Each function returns the bundle's path, unless that cannot be written. */
import { shrunkPath } from '../../campaign/storage/bundle-form.ts';
import { bundleOf, bundlePath, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { RunResult } from '../../plan/result.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import { recordingIn, type SentSteps } from './handed-over.ts';

type Steps = Pick<SentSteps, 'account' | 'recording'>;

export function saveSteps(path: string, result: RunResult, steps: Steps, versions: Versions): string | undefined {
  return unlessUserError(() => {
    writeBundle(path, { ...bundleOf(result, versions), account: steps.account }, recordingIn(steps));
    return path;
  }, undefined);
}

/** For the run that was cut from a failure. */
export function saveShort(
  short: Steps & { readonly result: RunResult },
  reports: string,
  versions: Versions,
): string | undefined {
  return saveSteps(shrunkPath(bundlePath(reports, short.result)), short.result, short, versions);
}

import { activeConfig } from '../../campaign/active-config.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { withOpenFirst } from '../../campaign/known-failures/accepted-runs.ts';
import { failuresOf, narrowSignatureOf } from '../../campaign/known-failures/failure-key.ts';
import { bareSymptomOf, stepOf } from '../../campaign/known-failures/symptoms.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { areOneStep } from '../../plan/acts.ts';
import type { RunResult } from '../../plan/result.ts';
import { ignoreUserError } from '../../plan/user-error.ts';

export interface Listing {
  /** The original, named after its first failure that is not accepted. */
  readonly named: RunResult;
  isSame(result: RunResult): boolean;
}

/** A shorter run is listed in the place of its original. So it needs that signature and symptom, and must not be accepted. */
export async function listingOf(original: RunResult): Promise<Listing> {
  const accepted = await Accepted.read(activeConfig()?.file);
  const opened = (result: RunResult): RunResult =>
    withOpenFirst(result, (each) => accepted.entryOf(each) !== undefined);
  const nameOf = (result: RunResult): string => narrowSignatureOf(result) + bareSymptomOf(result);
  const named = opened(original);
  const isSame = (result: RunResult): boolean =>
    result.verdict === 'failed' &&
    nameOf(opened(result)) === nameOf(named) &&
    areOneStep(stepOf(opened(result)), stepOf(named)) &&
    !accepted.coversAll(failuresOf(systemOf(result.plan), result));
  return { named, isSame };
}

/** A run may go on through an accepted failure, and is then about the next one. */
export async function namedAfterOpenFailure(result: RunResult): Promise<RunResult> {
  const listing = result.findings.length > 1 ? await listingOf(result).catch(ignoreUserError) : undefined;
  return listing?.named ?? result;
}

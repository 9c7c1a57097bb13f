/** Which runs of a gate its accepted failures cover. */
import { acceptanceOf, NOT_ACCEPTED } from '../../../campaign/known-failures/acceptance.ts';
import { type AcceptedFailure, accepts } from '../../../campaign/known-failures/failure-key.ts';
import type { Acceptance } from '../../../plan/outcome.ts';
import type { GatePolicy } from '../policy/policy.ts';
import type { GateEvidence, GateRun } from './evidence.ts';

export function failuresIn({ failures, scenario, signature }: GateRun): NonNullable<GateRun['failures']> {
  return failures ?? [{ key: { scenario, signature }, exact: signature, isOfModel: true }];
}

/** Whether an accepted failure stands for one of the failures of a run. */
export function appliesTo(entry: AcceptedFailure, run: GateRun): boolean {
  return run.verdict === 'failed' && failuresIn(run).some((failure) => accepts(entry, failure));
}

/** Whether each failure of a run has an accepted failure. */
export function isAccepted(acceptedFailures: readonly AcceptedFailure[], run: GateRun): boolean {
  return (
    run.verdict === 'failed' &&
    failuresIn(run).every((failure) => acceptedFailures.some((each) => accepts(each, failure)))
  );
}

export function acceptanceIn(acceptedFailures: readonly AcceptedFailure[], run: GateRun): Acceptance {
  return run.verdict === 'failed' && !run.expected ? acceptanceOf(acceptedFailures, failuresIn(run)) : NOT_ACCEPTED;
}

export function acceptedFailuresOf(policy: GatePolicy, { acceptedFile = [] }: GateEvidence): AcceptedFailure[] {
  return [...policy.waivers, ...acceptedFile];
}

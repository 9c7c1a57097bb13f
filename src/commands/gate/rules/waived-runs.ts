/** Which runs of a gate its waivers and accepted failures cover. */
import { acceptanceOf, NOT_ACCEPTED } from '../../../campaign/known-failures/acceptance.ts';
import { type Waiver, waives } from '../../../campaign/known-failures/waivers.ts';
import type { Acceptance } from '../../../plan/outcome.ts';
import type { GatePolicy } from '../policy/policy.ts';
import type { GateEvidence, GateRun } from './evidence.ts';

export function failuresIn({ failures, scenario, signature }: GateRun): NonNullable<GateRun['failures']> {
  return failures ?? [{ key: { scenario, signature }, exact: signature, isOfModel: true }];
}

/** Whether a waiver stands for one of the failures of a run. */
export function appliesTo(waiver: Waiver, run: GateRun): boolean {
  return run.verdict === 'failed' && failuresIn(run).some((failure) => waives(waiver, failure));
}

/** Whether each failure of a run has a waiver. */
export function isWaived(waivers: readonly Waiver[], run: GateRun): boolean {
  return run.verdict === 'failed' && failuresIn(run).every((failure) => waivers.some((each) => waives(each, failure)));
}

export function acceptanceIn(waivers: readonly Waiver[], run: GateRun): Acceptance {
  return run.verdict === 'failed' && !run.expected ? acceptanceOf(waivers, failuresIn(run)) : NOT_ACCEPTED;
}

export function waiversOf({ waivers }: GatePolicy, { acceptedFailures = [] }: GateEvidence): Waiver[] {
  return [...waivers, ...acceptedFailures];
}

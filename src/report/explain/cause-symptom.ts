import { narrowSignatureAt } from '../../campaign/known-failures/failure-key.ts';
import { bareSymptomOf } from '../../campaign/known-failures/symptoms.ts';
import type { Cause } from '../../engine/chain.ts';
import type { FailedRun } from '../../engine/narrator.ts';
import { stepNameOf } from '../../plan/acts.ts';
import { mixString } from '../../sim/mix.ts';

/** A failure that only happened to meet a disk error must not be listed apart from the same one without it. */
export function withSymptom(cause: Cause | undefined, { plan, finding }: Pick<FailedRun, 'plan' | 'finding'>): Cause {
  const step = stepNameOf(finding.args);
  const named = { ...cause, ...(step.entered.length > 0 && { step }) };
  // The step of a broken rule already tells a mishandled disk error from other bugs.
  if (cause?.isDiskError && named.step === undefined) return named;
  const symptom = bareSymptomOf({ plan, property: finding.property, findings: [finding] });
  return { ...named, symptom: mixString(0, `${plan.scenario} ${narrowSignatureAt(finding)} ${symptom}`).toString(16) };
}

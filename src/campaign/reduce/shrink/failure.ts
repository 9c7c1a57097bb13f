import { systemOf } from '../../../engine/systems/known.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { type Failure, failureAt } from '../../../plan/same-failure.ts';

/** The property that a plan declares: its mutant's, or that of its literal variant; '' for others. */
function declaredProperty(plan: RunPlan): string {
  if (plan.mutant !== null) return systemOf(plan.system).mutants.find(({ id }) => id === plan.mutant)?.property ?? '';
  return plan.expectedFailure?.property ?? '';
}

/** The failure of a run that is worth keeping: the declared property's, else the reported one's; null for no failure. */
export function failureOf(result: RunResult): Failure | null {
  const declared = declaredProperty(result.plan);
  const found =
    result.findings.find(({ property }) => property === declared) ??
    result.findings.find(({ property }) => property === result.property) ??
    result.findings[0];
  return found === undefined ? null : failureAt(found);
}

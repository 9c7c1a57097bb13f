import { withoutFaultsNamed } from '../../faults/dropping.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { hasBegun, idleStep, incidentSteps, startingAsIn, withSteps } from '../controls/edits.ts';
import { type DrillBudget, failsBy, holdsIn } from './budget.ts';
import type { Variation } from './variations.ts';

/** A variation that made a procedure fail. */
export interface Failure {
  readonly variation: Variation;
  readonly property: string;
  /** The plan without the mistake, and the run with it. */
  readonly procedure: RunPlan;
  readonly result: RunResult;
}

/**
 * Takes steps and faults out of a failure, one after the other. A smaller plan counts only if it still fails with the mistake
 * and does not without it. `firedrill shrink` cannot keep that second condition, and would often find another story.
 */
export async function reduce(failure: Failure, budget: DrillBudget): Promise<Failure & { isSmallest: boolean }> {
  const { variation, property, result } = failure;
  const isFree = (name: string): boolean => name !== variation.step.id && name !== variation.needs;
  const steps = incidentSteps(failure.procedure).filter(({ id }) => isFree(id));
  const stepLists = [
    steps.filter((step) => !hasBegun(result, step) || step.phase === 'diagnose'),
    steps.filter((step) => !hasBegun(result, step)),
    ...steps.toReversed().map((step) => [step]),
  ].map((list) => list.map(({ id }) => id));
  const cuts = [
    ...stepLists.map((ids) => (plan: RunPlan) => withoutSteps(plan, ids)),
    ...failure.procedure.faults
      .filter(({ label }) => isFree(label) && label !== result.faultsFired[0])
      .map((fault) => (plan: RunPlan) => startingAsIn(withoutFaultsNamed(plan, [fault.label]), result)),
  ];
  let best = failure;
  for (const cut of cuts) {
    const procedure = cut(best.procedure);
    if (JSON.stringify(procedure) === JSON.stringify(best.procedure)) continue;
    const mistaken = budget.isBelow(1) && (await budget.one(variation.apply(procedure)).catch(ignoreOutOfTime));
    if (!mistaken) return { ...best, isSmallest: false };
    if (!failsBy(mistaken, property)) continue;
    const control = await budget.one({ ...procedure, endsOnlyAt: property }).catch(ignoreOutOfTime);
    if (!control) return { ...best, isSmallest: false };
    if (holdsIn(control, property)) best = { ...best, procedure, result: mistaken };
  }
  return { ...best, isSmallest: true };
}

/** A step that a fault waits for stays as one that does nothing. */
function withoutSteps(plan: RunPlan, ids: readonly string[]): RunPlan {
  const marks = plan.faults.flatMap(({ trigger, endsOn }) => [trigger.kind === 'on' && trigger.mark, endsOn?.mark]);
  return withSteps(plan, (step) => {
    if (!ids.includes(step.id)) return [step];
    return marks.includes(`operator:${step.id}`) ? [idleStep(step)] : [];
  });
}

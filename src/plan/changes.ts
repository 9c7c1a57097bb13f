/** The small changes of a plan that shrinking, `--without` and the search for a passing run share. */
import type { FaultPlan, OperatorStep, RunPlan } from './plan.ts';

/** The plan with this fault in the place of the one that has its label. */
export function withFault(plan: RunPlan, fault: FaultPlan): RunPlan {
  return { ...plan, faults: plan.faults.map((each) => (each.label === fault.label ? fault : each)) };
}

export function keepingSteps(plan: RunPlan, isKept: (step: OperatorStep) => boolean): RunPlan {
  if (plan.operator === null) return plan;
  return { ...plan, operator: { ...plan.operator, steps: plan.operator.steps.filter(isKept) } };
}

/** The same run, which ends at this time at the latest. */
export function endingBy(plan: RunPlan, untilUs: number): RunPlan {
  return { ...plan, limits: { ...plan.limits, virtualUsMax: Math.min(plan.limits.virtualUsMax, untilUs) } };
}

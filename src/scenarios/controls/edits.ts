/** Changes of a scenario's plan that control runs and drills have in common. */
import type { OperatorStep, RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { OPERATOR_HOST } from '../format/defaults.ts';

/** Runs plans, and returns their results in the same order. */
export type RunPlans = (plans: readonly RunPlan[]) => Promise<readonly RunResult[]>;

/** The steps that the operator takes during the incident. */
export function incidentSteps(plan: RunPlan): readonly OperatorStep[] {
  return plan.operator?.steps.filter(({ phase }) => phase !== 'prepare') ?? [];
}

/** The plan with each step of the incident replaced by the steps that `change` returns for it. */
export function withSteps(plan: RunPlan, change: (step: OperatorStep) => readonly OperatorStep[]): RunPlan {
  if (plan.operator === null) return plan;
  const steps = plan.operator.steps.flatMap((step) => (step.phase === 'prepare' ? [step] : change(step)));
  return { ...plan, operator: { ...plan.operator, steps } };
}

/** A step that only lets time pass. It keeps its id, so that the faults which wait for that step still come. */
export function idleStep({ id, phase }: Pick<OperatorStep, 'id' | 'phase'>, forUs: Us = 0): OperatorStep {
  return {
    id,
    on: OPERATOR_HOST,
    script: forUs === 0 ? 'true' : `sleep ${forUs / SECOND}`,
    phase,
    expectCode: 0,
    expectMatch: [],
    expectNoMatch: [],
    timeoutUs: forUs + SECOND,
    unchecked: true,
  };
}

/**
 * The plan with an operator who begins when the one of `result` did, whether or not an alert fires. Without this, a run
 * that lacks a fault would never reach the steps that are to be tested.
 */
export function startingAsIn(plan: RunPlan, result: RunResult): RunPlan {
  const startUs = startOf(result);
  if (plan.operator === null || startUs < 0) return plan;
  return { ...plan, operator: { ...plan.operator, onAlerts: [], reactionUs: 0, startUs } };
}

/** When the operator began the first step of the incident, or -1. A step that the run's end cut short has no record. */
export function startOf(result: RunResult): Us {
  const { plan, commands, alerts } = result;
  const [first] = incidentSteps(plan);
  if (plan.operator === null || first === undefined || !hasBegun(result, first)) return -1;
  const { onAlerts, startUs, reactionUs } = plan.operator;
  const pagedUs = alerts.find(({ id }) => onAlerts.includes(id))?.firingUs ?? 0;
  const prepared = plan.operator.steps.indexOf(first);
  return commands[prepared]?.startedUs ?? Math.max(startUs, pagedUs, commands.at(-1)?.endedUs ?? 0) + reactionUs;
}

export function hasBegun({ reached }: RunResult, { id }: Pick<OperatorStep, 'id'>): boolean {
  return reached.some(([mark]) => mark === `operator:${id}`);
}

/** How long a step of the incident took in a run: until the end of the run if that came first, and 0 if it never began. */
export function durationIn(result: RunResult, step: OperatorStep): Us {
  const record = result.commands.findLast((each) => each.step === step.id);
  if (record !== undefined) return record.endedUs - record.startedUs;
  if (!hasBegun(result, step)) return 0;
  return Math.max(0, result.virtualUs - Math.max(startOf(result), result.commands.at(-1)?.endedUs ?? 0));
}

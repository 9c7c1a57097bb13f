import type { RunPlan } from './plan.ts';

/** Whether an operator comes during the incident. One who only sets the scene has no time or alert to wait for. */
export function hasOperatorOnCall({ operator }: Pick<RunPlan, 'operator'>): boolean {
  if (operator === null) return false;
  const { steps, onAlerts, startUs, reactionUs } = operator;
  return steps.some(({ phase }) => phase !== 'prepare') || onAlerts.length > 0 || startUs + reactionUs > 0;
}

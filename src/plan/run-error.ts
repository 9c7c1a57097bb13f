/** An error that ends a run leaves no result and no bundle. Its plan and the last output are all that the user can go by. */

import type { RunPlan } from './plan.ts';
import { BEFORE_REMEDY, isUserError } from './user-error.ts';

const plans = new WeakMap<object, RunPlan>();

export const planOfError = (error: unknown): RunPlan | undefined => plans.get(Object(error));

/** Returns the same error. `lines` go into its message, before the remedy. */
export function errorOfRun<Thrown>(error: Thrown, plan: RunPlan | undefined, lines: readonly string[] = []): Thrown {
  if (plan === undefined || !isUserError(error) || plans.has(error)) return error;
  plans.set(error, plan);
  error.message = error.message.replace(new RegExp(`${BEFORE_REMEDY}|$`), (end) => ['', ...lines].join('\n  ') + end);
  return error;
}

/** Which seeds start their Linux programs from templates. */
import type { RunPlan } from '../../plan/plan.ts';
import { STARTS } from '../faults/program-faults.ts';

/** Templates hide the races of a start, so one seed in so many has real starts. */
const REAL_STARTS_EVERY = 4;

/** Seed 0 is the run without faults, which has real starts too. */
export function withStarts(plan: RunPlan, definition: object): RunPlan {
  const isReal = plan.seed === 0 || plan.seed % REAL_STARTS_EVERY === 1;
  if (isReal || Reflect.get(definition, 'templates') !== true) return plan;
  return { ...plan, settings: { ...plan.settings, [STARTS]: 'templates' } };
}

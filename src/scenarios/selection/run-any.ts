import type { RunPlan } from '../../plan/plan.ts';
import { lacksScenarioTexts } from '../../plan/publishing/scenario-texts.ts';
import { type RunOptions, type RunOutcome, runPlan as runWhole } from '../run.ts';

/** The commands run plans through this, because a published plan first needs its scripts from the project. */
export async function runPlan(plan: RunPlan, options: RunOptions): Promise<RunOutcome> {
  const whole = lacksScenarioTexts(plan) ? (await import('./withheld-texts.ts')).withPresentTexts(plan) : plan;
  return runWhole(whole, options);
}

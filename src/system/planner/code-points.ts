import { sharedBootOf } from '../../engine/shared-boot.ts';
import { CODE_MARK } from '../../faults/rare-points.ts';
import type { RunPlan } from '../../plan/plan.ts';

/** One seed in so many reports its points of code, at which later runs can branch. */
const REPORTING = 4;

/** To report the points of code takes time, and changes nothing in a run unless a fault waits for one. */
export function needsCodePoints(plan: RunPlan): boolean {
  const { seed, faults } = plan;
  // A program that starts in a shared boot cannot know which plan it will serve.
  if (sharedBootOf(plan) !== undefined) return true;
  return (
    seed % REPORTING === 0 || faults.some(({ trigger }) => trigger.kind === 'on' && trigger.mark.startsWith(CODE_MARK))
  );
}

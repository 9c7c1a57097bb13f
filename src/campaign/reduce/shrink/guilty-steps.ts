import { endingBy, keepingSteps } from '../../../plan/changes.ts';
import type { OperatorStep } from '../../../plan/plan.ts';
import { findingOf } from '../../../plan/same-failure.ts';
import { hasBegun } from '../../../scenarios/controls/edits.ts';
import type { Search } from './search.ts';

/**
 * The operator's steps that shrinking must keep, by id. Taking steps away can always produce a failure of its own: without
 * any repair nothing recovers, and without a precaution a harmless step does harm. So a step is kept if the original
 * plan does not fail alike without it. If the plan fails alike without any repair, the failure is that the repair does
 * not work, and all of the repair is kept.
 */
export async function guiltySteps(search: Search): Promise<ReadonlySet<string>> {
  const { plan, finding, result } = search.best;
  const steps = plan.operator?.steps ?? [];
  const repair = steps.filter((step) => step.phase === 'resolve' && hasBegun(result, step));
  const failsWithout = async (dropped: readonly OperatorStep[]): Promise<boolean> => {
    if (search.over !== '') return false;
    const changed = keepingSteps(plan, (step) => !dropped.includes(step));
    const outcome = await search.look(endingBy(changed, finding.atUs * 2 + 1), false);
    return outcome !== null && findingOf(outcome.result, search.failure) !== null;
  };
  if (repair.length <= 1 || (await failsWithout(repair))) return new Set(repair.map(({ id }) => id));
  const guilty = new Set<string>();
  for (const step of repair) if (!(await failsWithout([step]))) guilty.add(step.id);
  return guilty;
}

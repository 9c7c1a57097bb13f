import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { prepareSeeds } from '../../engine/systems/of-plan.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { planText } from '../../plan/read.ts';
import { planHash } from '../plan-hash.ts';
import { strategyOf } from '../strategy.ts';
import type { RangeSource } from './engine.ts';

/**
 * The plans of a range, in its order: run i is that of seed `seedFrom` + i. A function of the source alone, so that
 * every machine with this version makes the same ones. Only random plans: scenario files lie where the campaign was
 * begun, and are expanded there.
 *
 * @throws UserError for an unknown strategy
 */
export async function plansOf(source: RangeSource, count: number): Promise<readonly RunPlan[]> {
  if (source.kind === 'plans') return source.plans;
  const seeds = Array.from({ length: count }, (_, i) => source.seedFrom + i);
  const system = systemOfRandomId(source.scenario);
  if (system === undefined) throw new Error(`the plans of ${source.scenario} follow from no seed alone`);
  await prepareSeeds(system, source.seedFrom, source.seedFrom + count - 1);
  return seeds.map(strategyOf(source.strategy, { unrestricted: source.unrestricted, profile: source.profile, system }));
}

/** Identity of a plan by its canonical text, whatever the order of its keys. */
export function hashOf(plan: RunPlan): string {
  return planHash(planText(plan));
}

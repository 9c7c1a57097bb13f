import { CampaignOrder } from '../../src/campaign/order.ts';
import { deriversOf } from '../../src/campaign/search/derivers.ts';
import { Search } from '../../src/campaign/search/search.ts';
import type { Outcome } from '../../src/engine/deriver.ts';
import type { System } from '../../src/engine/system.ts';
import { planOfSeed } from '../../src/engine/systems/generators.ts';
import type { RunPlan } from '../../src/plan/plan.ts';

/** The default search of a system over a range of seeds. */
export function searchOf(system: System, from: number, to: number, derivers = deriversOf(system)): Search {
  const order = new CampaignOrder([{ scenario: 'swarm', variant: 'swarm' }], from, to);
  return new Search(order, (seed) => planOfSeed(system, seed), derivers);
}

/** All plans of a search whose runs end as `outcomeOf` says. */
export function plansOf(search: Search, outcomeOf: (index: number) => Partial<Outcome>): RunPlan[] {
  const plans: RunPlan[] = [];
  for (let slot = search.next(); slot !== undefined; slot = search.next()) {
    plans.push(search.planOf(slot));
    search.report(slot, {
      verdict: 'passed',
      reason: '',
      property: '',
      events: 100,
      reached: [],
      ...outcomeOf(slot.index),
    });
  }
  search.finish();
  return plans;
}

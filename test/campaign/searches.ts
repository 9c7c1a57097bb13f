import { CampaignOrder } from '../../src/campaign/order.ts';
import { deriversOf } from '../../src/campaign/search/derivers.ts';
import { Search } from '../../src/campaign/search/search.ts';
import type { Deriver, Lesson, RunFeedback } from '../../src/engine/deriver.ts';
import type { System } from '../../src/engine/system.ts';
import { planOfSeed } from '../../src/engine/systems/generators.ts';
import { SORTS, Targets } from '../../src/faults/search/targets.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { stream } from '../../src/sim/random.ts';

/** The default search of a system over a range of seeds. */
export function searchOf(system: System, from: number, to: number, derivers = deriversOf(system)): Search {
  const order = new CampaignOrder([{ scenario: 'swarm', variant: 'swarm' }], from, to);
  return new Search(order, (seed) => planOfSeed(system, seed), derivers);
}

/** All plans of a search whose runs end as `outcomeOf` says. */
export function plansOf(search: Search, outcomeOf: (index: number) => Partial<RunFeedback>): RunPlan[] {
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

/** One source with a table of its own. */
export function alone(source: Deriver) {
  const targets = new Targets();
  return {
    targets,
    learn: (lesson: Partial<Lesson>) =>
      source.learn!({ verdict: 'passed', reason: '', property: '', cost: 100, reached: [], ...lesson }, targets),
    derive: (name: string, seed = 1) => source.derive(name, (label) => stream(seed, label), targets),
  };
}

/** Gives the next campaign's table what the last one would have stored. */
export function handOn(last: Targets, next: Targets): void {
  for (const sort of SORTS) next.recall(sort, JSON.parse(JSON.stringify(last.memory(sort))));
}

import { describe, expect, test } from 'vitest';
import { isCertain } from '../../src/campaign/fault-arbitrary.ts';
import { drawnPlan } from '../../src/campaign/plan-arbitrary.ts';
import { choices, mutatedPlan } from '../../src/campaign/strategies/mutate.ts';
import type { FoldedRun } from '../../src/campaign/strategies/source.ts';
import { GENERATION, STRATEGIES, strategyOf } from '../../src/campaign/strategy.ts';
import { GENERATORS } from '../../src/cluster/kimberlite/drawn/generators.ts';
import { pctPlan } from '../../src/cluster/kimberlite/drawn/pct.ts';
import { stormPlan } from '../../src/cluster/kimberlite/drawn/storms.ts';
import { swarmPlan } from '../../src/cluster/kimberlite/drawn/swarm.ts';
import { uniformPlan } from '../../src/cluster/kimberlite/drawn/uniform.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { runPlan } from '../../src/scenarios/run.ts';

const seeds = (g: number, count = 64): number[] =>
  Array.from({ length: count }, (_none, index) => g * count + index + 1);
const restricted = { unrestricted: false };

/** Runs that a test makes up: what they cover depends on the plan alone, as it does for real ones. */
function folded(plans: readonly { readonly plan: RunPlan }[]): FoldedRun[] {
  return plans.map(({ plan }, index) => ({
    index,
    plan,
    events: 10_000 + (plan.seed % 1_000),
    coverage: plan.faults.map(({ kind, trigger }) => kind.length * 1_000 + trigger.kind.length + (plan.seed % 97)),
    verdict: 'passed',
    acknowledged: 300,
    faultsFired: plan.faults.length,
  }));
}

/** The plans of the first generations, each folded before the next is asked for. */
function campaign(name: string, campaignSeed: number, order: (runs: FoldedRun[]) => FoldedRun[] = (runs) => runs) {
  const strategy = strategyOf(name, campaignSeed, restricted);
  const made: string[] = [];
  for (let g = 0; g < 3; g++) {
    const plans = strategy.generation(g, seeds(g));
    made.push(...plans.map(({ plan, origin }) => `${origin} ${JSON.stringify(plan)}`));
    strategy.fold(g, order(folded(plans)));
  }
  return made;
}

describe.each(STRATEGIES)('%s', (name) => {
  test('is a function of the campaign seed and of what was folded, whatever order workers ended in', () => {
    const made = campaign(name, 7);
    expect(campaign(name, 7)).toEqual(made);
    expect(campaign(name, 7, (runs) => runs.toReversed())).toEqual(made);
  });

  test('gives plans that a plan file holds, one for each seed, and the same when asked twice', () => {
    const strategy = strategyOf(name, 3, restricted);
    strategy.fold(0, folded(strategy.generation(0, seeds(0))));
    const plans = strategy.generation(1, seeds(1));
    expect(plans).toHaveLength(64);
    expect(strategy.generation(1, seeds(1))).toEqual(plans);
    for (const { plan } of plans) {
      const reading = readPlan(JSON.parse(JSON.stringify(plan)));
      expect(reading.kind === 'mistake' ? reading.mistake : reading.plan).toEqual(plan);
    }
  });
});

describe('strategies', () => {
  test('that learn nothing are the plans of their generator', () => {
    const plans = (name: string) => strategyOf(name, 1, restricted).generation(5, [11, 12]);
    expect(plans('swarm').map(({ plan }) => plan)).toEqual([swarmPlan(11), swarmPlan(12)]);
    expect(plans('uniform').map(({ plan }) => plan)).toEqual([uniformPlan(11), uniformPlan(12)]);
    expect(plans('pct').map(({ plan }) => plan)).toEqual([pctPlan(11), pctPlan(12)]);
  });

  test('of an unknown name are refused with the names that exist', () => {
    expect(() => strategyOf('greedy', 1, restricted)).toThrow(/no strategy greedy.*portfolio/s);
  });

  test('the portfolio mixes the generators by their shares', () => {
    const strategy = strategyOf('portfolio', 1, restricted);
    strategy.fold(0, folded(strategy.generation(0, seeds(0, GENERATION))));
    const origins = strategy.generation(1, seeds(1, GENERATION)).map(({ origin }) => origin.split(' ')[0]!);
    const share = (origin: string): number => origins.filter((each) => each === origin).length / GENERATION;
    for (const each of GENERATORS) expect(Math.abs(share(each.name) - each.share / 20)).toBeLessThan(0.08);
    expect(origins).not.toContain('uniform');
  });
});

describe('guided search', () => {
  test('mutates about half of a generation, most often the plans that showed the most for their events', () => {
    const strategy = strategyOf('guided', 1, restricted);
    const first = strategy.generation(0, seeds(0));
    expect(first.every(({ origin }) => origin === 'swarm' || origin === 'drawn')).toBe(true);
    // Plan 5 shows a hundred new features, plan 9 one, the others nothing.
    strategy.fold(
      0,
      folded(first).map((run) => ({
        ...run,
        events: 10_000,
        coverage: run.index === 5 ? seeds(0, 100) : run.index === 9 ? [1_000] : [],
      })),
    );
    const second = strategy.generation(1, seeds(1, GENERATION));
    const parents = second.map(({ origin }) => /from seed (\d+) of/.exec(origin)?.[1] ?? '');
    const mutated = parents.filter((parent) => parent !== '');
    expect(mutated.length / GENERATION).toBeGreaterThan(0.4);
    expect(mutated.length / GENERATION).toBeLessThan(0.6);
    expect(new Set(mutated)).toContain(`${first[5]!.plan.seed}`);
    expect(mutated.filter((parent) => parent === `${first[5]!.plan.seed}`).length).toBeGreaterThan(
      mutated.length * 0.9,
    );
  });

  test('caps the energy of a plan: one that shows everything leaves room for the others', () => {
    const strategy = strategyOf('guided', 1, restricted);
    const first = strategy.generation(0, seeds(0));
    const runs = folded(first).map((run) => ({
      ...run,
      events: 1_000,
      coverage: run.index === 5 ? seeds(3, 1_000) : [100_000 + run.index * 2, 100_001 + run.index * 2],
    }));
    strategy.fold(0, runs);
    const parents = strategy.generation(1, seeds(1, GENERATION)).map(({ origin }) => origin);
    const greedy = parents.filter((origin) => origin.startsWith(`mutated from seed ${first[5]!.plan.seed} `)).length;
    expect(greedy).toBeLessThan(GENERATION / 8);
  });

  test('what showed nothing new has no children, and other campaigns go other ways', () => {
    const strategy = strategyOf('guided', 1, restricted);
    strategy.fold(
      0,
      folded(strategy.generation(0, seeds(0))).map((run) => ({ ...run, coverage: [] })),
    );
    expect(strategy.generation(1, seeds(1)).every(({ origin }) => !origin.startsWith('mutated'))).toBe(true);
    expect(campaign('guided', 7)).not.toEqual(campaign('guided', 8));
  });

  test('breeds only from plans that had ample acknowledged operations and most of whose faults took effect', () => {
    const parentsOf = (change: (run: FoldedRun) => FoldedRun): number => {
      const strategy = strategyOf('guided', 1, restricted);
      strategy.fold(0, folded(strategy.generation(0, seeds(0))).map(change));
      return strategy.generation(1, seeds(1)).filter(({ origin }) => origin.startsWith('mutated')).length;
    };
    expect(parentsOf((run) => run)).toBeGreaterThan(8);
    expect(parentsOf((run) => ({ ...run, acknowledged: 99 }))).toBe(0);
    expect(parentsOf((run) => ({ ...run, faultsFired: Math.floor(run.plan.faults.length / 2) }))).toBe(0);
  });

  test('children do not let most of their faults wait for trouble that none of them makes', () => {
    const uncertain = ({ faults }: RunPlan): number => faults.filter((fault) => !isCertain(fault)).length;
    const parents = seeds(0, 120).map((seed) => (seed % 2 === 0 ? stormPlan(seed) : drawnPlan(seed)));
    let changed = 0;
    for (const parent of parents) {
      const child = mutatedPlan(parent, parents[0]!, parent.seed + 1_000, choices(parent.seed, 5, 'test'));
      const mated = child.faultPhaseUs > parent.faultPhaseUs;
      const most = Math.max(uncertain(parent) + (mated ? uncertain(parents[0]!) : 0), child.faults.length / 3);
      expect(uncertain(child)).toBeLessThanOrEqual(most);
      if (JSON.stringify(child.faults) !== JSON.stringify(parent.faults)) changed++;
    }
    expect(changed).toBeGreaterThan(100);
  });

  test('mutations run and are neither refused nor out of budget', async () => {
    const strategy = strategyOf('guided', 1, restricted);
    strategy.fold(0, folded(strategy.generation(0, seeds(0))));
    const mutated = strategy.generation(1, seeds(1)).filter(({ origin }) => origin.startsWith('mutated'));
    expect(mutated.length).toBeGreaterThan(4);
    for (const { plan } of mutated.slice(0, 2)) {
      const { result } = await runPlan(plan, { recording: false });
      expect([result.verdict, result.property]).not.toContain('failed');
    }
  });
});

describe('outside the budget (--unrestricted)', () => {
  const plans = strategyOf('swarm', 1, { unrestricted: true }).generation(0, seeds(0, 12));

  test('plans say so and hold faults at more replicas than may have them', () => {
    for (const { plan } of plans) {
      expect(plan.budget).toBe('unrestricted');
      const unmasked = plan.faults.filter(({ label }) => label.startsWith('unmasked-'));
      expect(unmasked.length).toBeGreaterThan(0);
      for (const { target } of unmasked) {
        expect(target.kind === 'hosts' && target.hosts.length > plan.cluster.replicaCount / 2).toBe(true);
      }
    }
  });

  test('what fails is out of model with the broken assumption, never failed; in budget the same plan is refused', async () => {
    const results = [];
    for (const { plan } of plans.slice(0, 3)) results.push((await runPlan(plan, { recording: false })).result);
    const broken = results.filter(({ reason }) => reason === 'out-of-model');
    expect(broken.length).toBeGreaterThan(0);
    expect(results.filter(({ verdict }) => verdict === 'failed')).toEqual([]);
    for (const { verdict, pending, findings } of broken) {
      expect(verdict).toBe('inconclusive');
      expect(pending).toMatch(/^out of model: unmasked-\w+: .*R(1|5|12)/);
      expect(findings.length).toBeGreaterThan(0);
    }
    const { budget: _budget, ...inBudget } = broken[0]!.plan;
    const again = (await runPlan(inBudget, { recording: false })).result;
    expect(again.verdict).toBe('passed');
    expect(again.faultsSuppressed.some((label) => label.startsWith('unmasked-'))).toBe(true);
  });
});

// @module-tag rare

import { describe, expect, test } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { STRATEGIES } from '../../src/campaign/strategy-names.ts';
import { GENERATORS } from '../../src/cluster/kimberlite/random/generators.ts';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { runPlan } from '../../src/scenarios/run.ts';

const seeds = (length: number): number[] => Array.from({ length }, (_none, index) => index + 1);

test.each(STRATEGIES)('%s gives plans that a plan file holds, and the same when asked twice', (name) => {
  const plans = seeds(128).map(strategyOf(name, { system: systemOf('kimberlite') }));
  expect(seeds(128).map(strategyOf(name, { system: systemOf('kimberlite') }))).toEqual(plans);
  for (const plan of plans) {
    const reading = readPlan(JSON.parse(JSON.stringify(plan)));
    expect(reading.kind === 'plan' ? reading.plan : reading).toEqual(plan);
  }
});

describe('strategies', () => {
  test.each(GENERATORS)('$name is its generator, and has its share of the portfolio', ({ name, draw, share }) => {
    expect(strategyOf(name, { system: systemOf('kimberlite') })(11)).toEqual(draw(11));
    const own = seeds(256).filter(
      (seed) =>
        JSON.stringify(strategyOf('portfolio', { system: systemOf('kimberlite') })(seed)) ===
        JSON.stringify(draw(seed)),
    );
    const all = GENERATORS.reduce((sum, each) => sum + each.share, 0);
    expect(Math.abs(own.length / 256 - share / all)).toBeLessThan(0.08);
    expect(own.length > 0).toBe(share > 0);
  });

  test('of an unknown name are refused with the names that exist', () => {
    expect(() => strategyOf('greedy', { system: systemOf('kimberlite') })).toThrow(/no strategy greedy.*portfolio/s);
  });
});

describe('outside the budget (--unrestricted)', () => {
  const plans = seeds(12).map(strategyOf('swarm', { system: systemOf('kimberlite'), unrestricted: true }));

  test('plans say so and hold faults at more replicas than may have them', () => {
    for (const plan of plans) {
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
    for (const plan of plans.slice(0, 3)) results.push((await runPlan(plan, { recording: false })).result);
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

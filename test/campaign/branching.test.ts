import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { randomId } from '../../src/cluster/registry/random-id.ts';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import type { Deriver } from '../../src/engine/deriver.ts';
import { AFTER_LAST_SEED } from '../../src/faults/search/weights.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { stream } from '../../src/sim/random.ts';
import { scratch } from '../support/scratch.ts';
import { campaignIn, comparable, PretendedEngine, SPEC } from './coordinator-kit.ts';
import { plansOf, searchOf } from './searches.ts';

const addedTo = (plan: RunPlan, stem: RunPlan) => plan.faults.slice(stem.faults.length);

describe.each(['raftkv', 'kimberlite'])('branches of %s', (id) => {
  const system = systemOf(id);

  it('go to the point that few runs have met, and never start from a failure', () => {
    const counts = { rare: 0, failed: 0 };
    const lesson = (index: number) => ({
      verdict: index === 6 ? 'failed' : 'passed',
      reached: [
        ['common', 9],
        ['fault:x', 1],
        ...(index === 5 ? [['rare', 1]] : index === 6 ? [['failed', 1]] : []),
      ] as [string, number][],
    });
    const plans = plansOf(searchOf(system, 1, 160), lesson);
    const stem = plans[5]!;
    for (const plan of plans) {
      expect(readPlan(plan, system.limits).kind).toBe('plan');
      if (plan.derived === undefined) continue;
      const [first] = plan.seed === stem.seed ? addedTo(plan, stem) : [];
      if (first?.trigger.kind === 'on' && first.trigger.mark === 'rare') counts.rare++;
      if (plan.seed === 7) counts.failed++;
    }
    expect(counts.rare).toBeGreaterThan(16);
    expect(counts.failed).toBe(0);
  });

  it('take the place of no seed, and a seed has the plan that `run` gives it', () => {
    const plans = plansOf(searchOf(system, 1, 90), () => ({ reached: [['point', 1]] }));
    const seeds = Array.from({ length: 90 }, (_, at) => at + 1);
    const source = ownScenarios({ scenarios: [], broken: [] });
    const ofRun = seeds.map((seed) => source.plan(randomId(id), 'swarm', seed));
    expect(plans.filter(({ derived }) => derived === undefined)).toEqual(ofRun);
    expect(seeds.map(strategyOf('portfolio', { system }))).toEqual(ofRun);
    expect(plans[72]!.derived).toBe('branch-72');
  });
});

it('a branch runs as its stem did until its point', async () => {
  const system = systemOf('raftkv');
  const stem = system.draw(1, 3);
  const plan = system.branch!(stem, { mark: 'ack', nth: 40 }, stream(1, 'test'))!;
  const [before, after] = await Promise.all([stem, plan].map((each) => runPlan(each, { recording: true })));
  const point = before!.records.findIndex(({ text, a }) => text === 'ack' && a === 40);
  expect(point).toBeGreaterThan(0);
  expect(after!.records.slice(0, point)).toEqual(before!.records.slice(0, point));
  expect(after!.result.faultsFired).toContain(addedTo(plan, stem)[0]!.label);
});

it('a deriver without a limit ends only when it has learned from every run', () => {
  const open: RunPlan[] = [];
  const chain: Deriver = {
    kind: 'chain',
    share: AFTER_LAST_SEED,
    learn: ({ reached, plan }) => void open.push(...reached.map(plan)),
    derive: () => open.pop() ?? null,
  };
  const plans = plansOf(searchOf(systemOf('raftkv'), 1, 1, [chain]), (index) => ({
    reached: index < 3 ? [['more', 1]] : [],
  }));
  expect(plans.map(({ derived }) => derived)).toEqual([undefined, 'chain-1', 'chain-2', 'chain-3']);
});

it('a vacuous seed gets one retry, also at the end of the search, unless that would be the same plan', () => {
  const hasten = (plan: RunPlan) => ({ ...plan, faults: plan.faults.slice(plan.seed === 3 ? 1 : 0) });
  const system = { ...systemOf('raftkv'), hasten };
  const plans = plansOf(searchOf(system, 1, 3), (index) => ({ reason: index < 1 ? '' : 'vacuous' }));
  expect(plans.slice(3)).toMatchObject([{ seed: 3, derived: 'retry-3' }]);
});

it('a campaign that branches stores the same with any workers, and when it is resumed', async () => {
  const system = systemOf('kimberlite');
  const result = (plan: RunPlan) => ({ reached: [[`point-${(plan.seed + plan.faults.length) % 23}`, 2]] as const });
  const rowsOf = async (rangesMax: number, stopsAfter: readonly number[]) => {
    const campaign = campaignIn(join(scratch(), 'c.db'), { ...SPEC, strategy: 'portfolio', seedTo: 120 });
    for (const stop of [...stopsAfter, Infinity]) {
      let runs = 0;
      await campaign.run(new PretendedEngine({ rangesMax, result, delayMs: ({ firstIndex }) => firstIndex % 3 }), {
        plans: { strategy: 'portfolio', unrestricted: false },
        search: searchOf(system, 1, 120),
        onRun: () => runs++,
        isOver: () => runs >= stop,
      });
    }
    const rows = comparable(campaign.rows());
    campaign.store.close();
    return rows;
  };
  const rows = await rowsOf(1, []);
  expect(rows.filter(({ origin }) => origin === 'branch').length).toBeGreaterThan(15);
  expect(await rowsOf(30, [])).toEqual(rows);
  expect(await rowsOf(3, [75, 20])).toEqual(rows);
});

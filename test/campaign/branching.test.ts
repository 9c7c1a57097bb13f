import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { branchingOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/cluster/registry/registry.ts';
import type { RunPlan } from '../../src/plan/plan.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { stream } from '../../src/sim/random.ts';
import { scratch } from '../support/scratch.ts';
import { campaignIn, comparable, PretendedEngine, SPEC } from './coordinator-kit.ts';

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
    const branching = branchingOf('portfolio', { system }, 1)!;
    const stem = branching.plan(5);
    for (let index = 0; index < 160; index++) {
      const plan = branching.plan(index);
      branching.report(index, lesson(index));
      expect(readPlan(plan, system.limits).kind).toBe('plan');
      if (!branching.isBranch(index)) continue;
      const [first] = plan.seed === stem.seed ? addedTo(plan, stem) : [];
      if (first?.trigger.kind === 'on' && first.trigger.mark === 'rare') counts.rare++;
      if (plan.seed === 7) counts.failed++;
    }
    expect(counts.rare).toBeGreaterThan(16);
    expect(counts.failed).toBe(0);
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

it('a named generator does not branch', () => {
  expect(branchingOf('mix', { system: systemOf('raftkv') }, 1)).toBeNull();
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
        branching: branchingOf('portfolio', { system }, 1),
        onRun: () => runs++,
        isOver: () => runs >= stop,
      });
    }
    const rows = comparable(campaign.rows());
    campaign.store.close();
    return rows;
  };
  const rows = await rowsOf(1, []);
  expect(rows.filter(({ origin }) => origin === 'branch')).toHaveLength(20);
  expect(await rowsOf(30, [])).toEqual(rows);
  expect(await rowsOf(3, [50, 20])).toEqual(rows);
});

it('a later campaign branches off a rare run of an earlier one', () => {
  const system = { ...systemOf('raftkv'), learning: 'digest' };
  const [earlier, later] = [1, 1_001].map((seed) => branchingOf('portfolio', { system }, seed)!);
  for (let index = 0; index < 12; index++)
    earlier!.report(index, { verdict: 'passed', reached: [[index === 5 ? 'seen:rare' : 'seen:usual', 1]] });
  later!.recall(JSON.parse(JSON.stringify(earlier!.finish())));
  const triggers = Array.from({ length: 32 }, (_, index) => {
    const { seed, faults } = later!.plan(index);
    later!.report(index, { verdict: 'passed', reached: [['seen:usual', 1]] });
    return seed === 6 ? faults.map(({ trigger }) => trigger) : [];
  });
  expect(triggers.flat()).toContainEqual(expect.objectContaining({ mark: 'seen:rare' }));
});

import { expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import type { System } from '../../src/engine/system.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { sketched } from './members-store.ts';
import { richSystem } from './rich-stores.ts';
import { LEASE_MS } from './stores.ts';

const FAULTS = ['process.crash', 'process.pause', 'net.partition', 'net.degrade', 'action.tidy'];
const cluster = () => systemOf(sketched({ more: { faults: FAULTS, durationMs: 3_000 } }));
const run = (system: System, plan: RunPlan) => runOn(system, plan, { recording: false });

function fault(kind: string, host: number, atMs: number, forMs = 0): FaultPlan {
  const place = { trigger: { kind: 'at', atUs: atMs * 1_000 }, target: { kind: 'hosts', hosts: [host] } } as const;
  return { ...place, label: `at-${atMs}`, kind, durationUs: forMs * 1_000, params: {} };
}

it('a run counts the faults that meet an action or a catch-up, and no others', async () => {
  const system = await cluster();
  const faults = [
    fault('action.tidy', 0, 300),
    fault('process.pause', 2, 600, 400),
    fault('action.tidy', 0, 700),
    fault('process.crash', 2, 1_200),
    fault('process.crash', 1, 2_500),
  ];
  const { result } = await run(system, { ...system.draw(1), faults });
  expect(result.facts!.overlaps).toEqual([
    { activity: 'action.tidy', kind: 'process.pause', role: 'follower', count: 1 },
    { activity: 'catch-up', kind: 'process.crash', role: 'lagging', count: 1 },
  ]);
  expect(new ExerciseSum().add(result).result().lines.join('\n')).toContain('1 of 2 actions met a fault');
});

it('rounds have delays between peers and several bursts, and some restart nothing', async () => {
  const system = await cluster();
  const plans = Array.from({ length: 20 }, (_, seed) => strategyOf('activities', { system })(seed + 1));
  const countsOf = (kind: string) => plans.map(({ faults }) => faults.filter((each) => each.kind === kind).length);
  expect(plans.flatMap(({ faults }) => faults.map(({ params }) => params['links']))).toContain('peers');
  expect(Math.max(...countsOf('load.burst'))).toBeGreaterThan(1);
  expect(new Set(countsOf('process.crash').map(Boolean)).size).toBe(2);
  const { result } = await run(system, plans[0]!);
  expect(result.verdict).toBe('passed');
  expect(new ExerciseSum().add(result).result().overlaps!.pairs).toBeGreaterThan(3);
});

it('rounds add a spare while a fault lasts', async () => {
  const system = await systemOf(
    sketched({ size: 4, more: { faults: ['process.pause', 'action.add'], spares: ['n4'] } }),
  );
  const { result, subject } = await run(system, strategyOf('activities', { system })(1));
  const actions = subject.evidence.attempts.filter(({ input }) => input.op === 'action');
  expect(actions.map(({ node }) => node)).toContain('n4');
  expect(result.facts!.overlaps).toContainEqual(
    expect.objectContaining({ activity: 'action.add', kind: 'process.pause', role: 'follower' }),
  );
});

it('rounds promote only a learner, and add it first if it is a spare', async () => {
  const more = { faults: ['process.pause', 'action.add', 'action.promote'], spares: ['n4'], learners: ['n4'] };
  const system = await systemOf(sketched({ size: 4, more }));
  const seen = new Set<string>();
  for (const seed of [1, 2, 3, 4]) {
    const { subject } = await run(system, strategyOf('activities', { system })(seed));
    const actions = subject.evidence.attempts.filter(({ input }) => input.op === 'action');
    expect(actions[0]!.input.name).toBe('add');
    for (const { input, node } of actions) seen.add(`${input.name} ${node}`);
  }
  expect([...seen]).toEqual(['add n4', 'promote n4']);
});

it('a plan can slow its watchers down, and keep a lease', async () => {
  const system = await systemOf(richSystem({ kind: 'key-value', revisions: true, watch: true, leaseMs: LEASE_MS }));
  const countsWith = async (settings: RunPlan['settings']) => {
    const plan = { ...system.draw(1), faults: [fault('process.pause', 0, 300, 10)], settings: { ...settings } };
    const { result, subject } = await run(system, plan);
    expect(result.verdict).toBe('passed');
    return (op: string) => subject.evidence.attempts.filter(({ input }) => input.op === op).length;
  };
  const usual = await countsWith({});
  const varied = await countsWith({ watchSkips: 16, keepsLease: 1 });
  expect(varied('poll')).toBeLessThan(usual('poll'));
  expect(varied('renew')).toBeGreaterThan(usual('renew') + 10);
});

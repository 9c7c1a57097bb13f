/** The benchmark's store, whose leader waits for ever for a transfer of which one message was lost. */
import { expect, it } from 'vitest';
import { deriversOf } from '../../../src/campaign/search/derivers.ts';
import { strategyOf } from '../../../src/campaign/strategy.ts';
import { runHere, systemOf } from '../../../src/commands/explore/seeds.ts';
import { Targets } from '../../../src/faults/search/targets.ts';
import { defineSystem, USUAL_FAULTS } from '../../../src/library/node.ts';
import { isAtSend, triedMessagesOf } from '../../../src/plan/message-points.ts';
import type { FaultPlan, RunPlan } from '../../../src/plan/plan.ts';
import { roundsIn } from '../../../src/plan/rounds.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { explanationLines } from '../../../src/report/explanation.ts';
import { stream } from '../../../src/sim/random.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../../fixtures/linux/regressions/definition.mjs';
import { REPETITION } from '../../support/sweep.ts';
import { compiled } from './kit.ts';

const SOURCES = ['bugs', 'disk', 'machine', 'main', 'raft'].map((name) => `../regressions/store/${name}.c`);
const root = compiled({ store: ['-g', '-static', ...SOURCES], rebuilt: ['-g', '-static', ...SOURCES.toReversed()] });
const BUG = 'transfer-never-retried';

async function storeWith(bug: string, faults: readonly string[], binary = 'store') {
  const definition = definitionOf({ bug, root, faults });
  for (const name in definition.services) definition.services[name].command[0] = `./${binary}`;
  for (const name in definition.services) definition.services[name].env.PROBES = '1';
  const system = await systemOf(
    defineSystem({ ...definition, durationMs: 500, timeoutMs: 4_000, finalRestart: false }),
  );
  return { system, source: deriversOf(system).find(({ kind }) => kind === 'round')! };
}

function withRound(plan: RunPlan, params: FaultPlan['params']): RunPlan {
  return { ...plan, messageTries: {}, faults: [{ ...plan.faults[0]!, params }] };
}

it('a reset at one message of a snapshot stalls the follower, in a replay and in another build too', async () => {
  const faults = ['process.pause', 'net.reset'];
  const { system, source } = await storeWith(BUG, faults);
  const targets = new Targets();
  const runOf = async (seed: number) => {
    const plan = source.derive('round-1', (label) => stream(seed, label), targets)!;
    return (await runHere(system, withRound(plan, { away: 'pause', writes: 'many', back: 'messages' }), false)).result;
  };
  let result = await runOf(1);
  for (let seed = 2; seed <= 8 && result.verdict !== 'failed'; seed++) result = await runOf(seed);
  const { plan } = result;
  expect([result.verdict, plan.messageTries]).toEqual(['failed', undefined]);
  expect(new Set(plan.faults.filter(isAtSend).map(({ kind }) => kind))).toEqual(new Set(['net.reset-at-send']));

  const replay = await runHere(system, JSON.parse(JSON.stringify(plan)), true);
  expect(replay.result.traceHash).toBe(result.traceHash);
  const text = explanationLines(explainRun(system, replay)!).join('\n');
  expect(text).toMatch(/a message to n\d from flush < flush_peers < \w+ is (lost in|the last before) a reset/);
  const without = { ...plan, faults: plan.faults.filter((fault) => !isAtSend(fault)) };
  expect((await runHere(system, without, false)).result.verdict).toBe('passed');

  source.learn!({ ...result, derived: 'round-1', cost: 1, plan: () => plan }, targets);
  const next = source.derive('round-2', (label) => stream(1, label), targets)!;
  expect(Object.entries(next.messageTries!)).toEqual(triedMessagesOf(result));

  const other = (await storeWith(BUG, faults, 'rebuilt')).system;
  const again = (await runHere(other, { ...plan, system: other.id }, false)).result;
  expect([again.verdict, again.facts!.hitSends]).toEqual(['failed', result.facts!.hitSends]);
});

it('a held message arrives when the next leader has begun, and the sound store passes', REPETITION, async () => {
  const { system, source } = await storeWith('', USUAL_FAULTS);
  const whole = source.derive('round-1', (label) => stream(1, label), new Targets())!;
  const { result, records } = await runHere(system, withRound(whole, { who: 'leader', request: 'held' }), true);
  const [from, to] = ['fault', 'fault-end'].map((type) =>
    records.findIndex(
      ({ event }) => event?.type === type && 'fault' in event && event.fault.label.endsWith('message-1'),
    ),
  );
  expect([result.verdict, roundsIn(result, 'rounds').flat()]).toEqual([
    'passed',
    expect.arrayContaining(['request=held']),
  ]);
  expect(records.slice(from, to).filter(({ text }) => text.includes('leads in term'))).not.toEqual([]);
  expect(records[to!]!.atUs - records[from!]!.atUs).toBeLessThan(4_000_000);
  expect((await runHere(system, result.plan, false)).result.traceHash).toBe(result.traceHash);
});

it('has no strategy unless a fault of a link allows a message point', REPETITION, async () => {
  const { system } = await storeWith('', ['process.crash', 'net.partition']);
  expect(system.generators!.map(({ name }) => name)).not.toContain('messages');
});

it.each([
  ['late-votes', 'stale-vote-counted', {}],
  ['next-term', 'stale-reply-counted', {}],
  ['after-return', 'stale-snapshot-installed', { writes: 'many' }],
])('the level %s makes the line of %s matter', async (messages, bug, params) => {
  const { system } = await storeWith(bug, USUAL_FAULTS);
  const matters = async (seed: number): Promise<boolean> => {
    const plan = withRound(strategyOf('messages', { system })(seed), { ...params, messages });
    const { facts } = (await runHere(system, plan, false)).result;
    return facts!.logged?.some(({ line }) => line.includes(`probe ${bug}`)) === true;
  };
  expect((await matters(1)) || (await matters(2)) || (await matters(3))).toBe(true);
});

it('the sound store passes each level of late and lost messages', async () => {
  const { system } = await storeWith('', USUAL_FAULTS);
  const plan = strategyOf('rounds', { system })(1);
  const levels = ['broken', 'late-votes', 'next-term', 'forgotten', 'after-return'];
  const faults = levels.map((messages, at) => ({ ...plan.faults[at]!, params: { messages } }));
  const { result } = await runHere(system, { ...plan, faults }, false);
  expect(result.verdict).toBe('passed');
  expect(roundsIn(result, 'rounds').flat()).toEqual(expect.arrayContaining(levels.map((each) => `messages=${each}`)));
});

/** The benchmark's store, whose leader waits for ever for a transfer of which one message was lost. */
import { expect, it } from 'vitest';
import { deriversOf } from '../../src/campaign/search/derivers.ts';
import { runHere, systemOf } from '../../src/commands/explore/seeds.ts';
import { Targets } from '../../src/faults/search/targets.ts';
import { defineSystem, USUAL_FAULTS } from '../../src/library/node.ts';
import { isAtSend, triedMessagesOf } from '../../src/plan/message-points.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { roundsIn } from '../../src/plan/rounds.ts';
import { explainRun } from '../../src/report/explain/explain.ts';
import { explanationLines } from '../../src/report/explanation.ts';
import { stream } from '../../src/sim/random.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../fixtures/linux/regressions/definition.mjs';
import { REPETITION } from '../support/sweep.ts';
import { compiled } from './kit.ts';

const SOURCES = ['bugs', 'disk', 'machine', 'main', 'raft'].map((name) => `../regressions/store/${name}.c`);
const root = compiled({ store: ['-g', '-static', ...SOURCES], rebuilt: ['-g', '-static', ...SOURCES.toReversed()] });
const BUG = 'transfer-never-retried';

async function storeWith(bug: string, faults: readonly string[], binary = 'store') {
  const definition = definitionOf({ bug, root, faults });
  for (const name in definition.services) definition.services[name].command[0] = `./${binary}`;
  const system = await systemOf(
    defineSystem({ ...definition, durationMs: 500, timeoutMs: 4_000, finalRestart: false }),
  );
  return { system, source: deriversOf(system).find(({ kind }) => kind === 'message')! };
}

function withRound(plan: RunPlan, params: FaultPlan['params']): RunPlan {
  return { ...plan, faults: [{ ...plan.faults[0]!, params }] };
}

it('a reset at one message of a snapshot stalls the follower, in a replay and in another build too', async () => {
  const faults = ['process.pause', 'net.reset'];
  const { system, source } = await storeWith(BUG, faults);
  const targets = new Targets();
  const runOf = async (seed: number) => {
    const plan = source.derive('message-1', (label) => stream(seed, label), targets)!;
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

  source.learn!({ ...result, derived: 'message-1', cost: 1, plan: () => plan }, targets);
  const next = source.derive('message-2', (label) => stream(1, label), targets)!;
  expect(Object.entries(next.messageTries!)).toEqual(triedMessagesOf(result));

  const other = (await storeWith(BUG, faults, 'rebuilt')).system;
  const again = (await runHere(other, { ...plan, system: other.id }, false)).result;
  expect([again.verdict, again.facts!.hitSends]).toEqual(['failed', result.facts!.hitSends]);
});

it('a held message arrives when the next leader has begun, and the sound store passes', REPETITION, async () => {
  const { system, source } = await storeWith('', USUAL_FAULTS);
  const whole = source.derive('message-1', (label) => stream(1, label), new Targets())!;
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

it('has no source unless a fault of a link allows a message point', REPETITION, async () => {
  expect((await storeWith('', ['process.crash', 'net.partition'])).source).toBeUndefined();
});

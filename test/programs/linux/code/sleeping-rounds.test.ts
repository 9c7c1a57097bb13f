import { expect, it } from 'vitest';
import { deriversOf } from '../../../../src/campaign/search/derivers.ts';
import { runHere, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { validateFault } from '../../../../src/faults/kinds.ts';
import { Targets } from '../../../../src/faults/search/targets.ts';
import { defineSystem, USUAL_FAULTS } from '../../../../src/library/node.ts';
import { sleepsOf } from '../../../../src/plan/sleeps.ts';
import { stream } from '../../../../src/sim/random.ts';
// @ts-expect-error The fixture has no types.
import { definitionOf } from '../../../fixtures/linux/regressions/definition.mjs';
import { REPETITION } from '../../../support/sweep.ts';
import { compiled } from '../kit.ts';

const SOURCES = ['bugs', 'disk', 'machine', 'main', 'raft'].map((name) => `../regressions/store/${name}.c`);
const root = compiled({ store: ['-g', 'janitor.c', ...SOURCES] });
const draw = (label: string) => stream(1, label);

async function storeWith(faults: string[] = [], more = {}) {
  const definition = definitionOf({ root, faults: [...USUAL_FAULTS, ...faults] });
  for (const name in definition.services) definition.services[name].command[0] = './store';
  const system = await systemOf(
    defineSystem({ ...definition, durationMs: 500, faultMsMax: 6_000, finalRestart: false, ...more }),
  );
  return { system, source: deriversOf(system).find(({ kind }) => kind === 'sleep')! };
}

it('a thread of the leader sleeps until its successor has begun, and the search counts its place', async () => {
  const { system, source } = await storeWith(['thread.sleep']);
  const targets = new Targets();
  const whole = source.derive('sleep-1', draw, targets)!;
  const events = new Set(whole.faults.flatMap(({ params }) => params['sleepsThrough'] ?? []));
  expect([...events].sort()).toEqual(['catch-up', 'election', 'next-term', 'snapshot']);
  expect(Math.max(...whole.faults.map(({ durationUs }) => durationUs))).toBe(6_000_000);
  const round = whole.faults.find(
    ({ params }) => params['sleepsThrough'] === 'election' && params['who'] === 'leader',
  )!;
  const killing = { ...round, params: { ...round.params, away: 'kill' } };
  expect(validateFault(killing, system.faults)).toContain('cannot be combined with away: kill');

  const faults = whole.faults.filter(({ label }) => label.startsWith(round.label));
  const { result, records } = await runHere(system, { ...whole, faults }, true);
  const [from, to] = ['sleep', 'wake'].map((type) => records.findIndex(({ event }) => event?.type === type));
  const elected = records.slice(from, to).filter(({ text }) => text.includes('leads in term'));
  expect([result.verdict, to! > from!]).toEqual(['passed', true]);
  expect(elected.filter(({ host }) => host !== records[from!]!.host)).not.toEqual([]);
  expect((await runHere(system, result.plan, false)).result.traceHash).toBe(result.traceHash);

  expect(sleepsOf(result)).toEqual([[expect.stringMatching(/^leader janitor lock \d$/), 1]]);
  source.learn!({ ...result, derived: 'sleep-1', cost: 1, plan: () => result.plan }, targets);
  expect(Object.entries(source.derive('sleep-2', draw, targets)!.sleepTries!)).toEqual(sleepsOf(result));
  const shard = { index: 1, count: 2 };
  expect(source.derive('sleep-3', draw, new Targets(shard))!.sleepShard).toEqual(shard);
});

it('a thread sleeps while its node installs a snapshot, and the node then restarts', async () => {
  const { system, source } = await storeWith(['thread.sleep']);
  const whole = source.derive('sleep-1', draw, new Targets())!;
  const round = whole.faults.find(({ params }) => params['sleepsThrough'] === 'catch-up')!;
  const faults = whole.faults.filter(({ label }) => label.startsWith(round.label));
  const { result, records } = await runHere(system, { ...whole, faults }, true);
  const [from, to] = ['sleep', 'wake'].map((type) => records.findIndex(({ event }) => event?.type === type));
  const hostsOf = (part: typeof records, words: string) =>
    part.filter(({ text }) => text.includes(words)).map(({ host }) => host);
  expect(result.verdict).toBe('passed');
  expect(hostsOf(records.slice(from, to), 'installed a snapshot')).toContain(records[from!]!.host);
  expect(hostsOf(records.slice(to), 'recovered term')).toContain(records[from!]!.host);
});

it('the threads of two nodes, which can have no rounds, sleep many times in one run, while all clients work', async () => {
  // The store needs three processes, so the third one is declared to be no node.
  const twoNodes = { nodes: ['n1', 'n2'], state: undefined, promises: undefined };
  const { system, source } = await storeWith(['thread.sleep'], twoNodes);
  const plan = source.derive('sleep-1', draw, new Targets())!;
  const { result } = await runHere(system, plan, false);
  expect([result.verdict, plan.settings!['clients']]).toEqual(['passed', 3]);
  expect(sleepsOf(result).reduce((sum, [, count]) => sum + count, 0)).toBeGreaterThanOrEqual(16);
  expect((await runHere(system, result.plan, false)).result.traceHash).toBe(result.traceHash);
});

it('the fault adds a source, and changes no seed of a cluster', REPETITION, async () => {
  const [without, allowed] = [await storeWith(), await storeWith(['thread.sleep'])];
  expect(without.source).toBeUndefined();
  for (let seed = 1; seed <= 40; seed++)
    expect(allowed.system.draw(seed).faults).toEqual(without.system.draw(seed).faults);
  const { result } = await runHere(allowed.system, allowed.source.derive('sleep-1', draw, new Targets())!, false);
  const sleeps = sleepsOf(result).reduce((sum, [, count]) => sum + count, 0);
  expect(result.verdict).toBe('passed');
  expect(sleeps).toBeGreaterThanOrEqual(6);
});

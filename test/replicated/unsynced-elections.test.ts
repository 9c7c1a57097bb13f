import { expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';
import { LogRules } from '../../src/replicated/rules/rules.ts';
import { STOOD, VOTED } from '../../src/replicated/rules/unsynced-elections.ts';
import { program } from '../programs/node/programs.ts';

const FIRST = { role: 'follower', term: 1, vote: null, op_number: 5, synced_number: 5, voters: ['a', 'b', 'c'] };
const UNSYNCED = { synced_number: 4 };
const SYNCED = { synced_number: 5 };
const STANDS = { role: 'candidate', term: 2, vote: 'a' };
const VOTES = { term: 2, vote: 'a' };
const LEADS = { role: 'leader' };

/** Each step changes some fields of a node. All nodes begin in the state `FIRST`. */
function noticed(steps: (readonly [string, object])[], { isPolled = false, consensus = 'raft' } = {}) {
  const [texts, states] = [[] as string[], {}];
  const rules = new LogRules(consensus, undefined, (text) => texts.push(text));
  for (const [atUs, [node, change]] of [...FIRST.voters.map((name) => [name, FIRST]), ...steps].entries()) {
    states[node] = { ...states[node], ...change };
    rules.take({ node, life: 1, atUs, askedUs: isPolled ? atUs : undefined, state: states[node] }, () => true);
  }
  return texts;
}

// biome-ignore format: a run on each line
it.each([
  ['a candidate asks before its sync', [['a', { ...STANDS, ...UNSYNCED }], ['b', VOTES]], [STOOD]],
  ['a voter answers before its sync', [['a', STANDS], ['b', { ...VOTES, ...UNSYNCED }], ['a', LEADS]], [VOTED]],
  ['a candidate syncs before it asks', [['a', { ...STANDS, ...UNSYNCED }], ['a', SYNCED], ['b', VOTES], ['a', LEADS]], []],
  ['a voter syncs before it answers', [['a', STANDS], ['b', { ...VOTES, ...UNSYNCED }], ['b', SYNCED], ['a', LEADS]], []],
  ['another voter has answered', [['a', STANDS], ['b', { ...VOTES, ...UNSYNCED }], ['c', VOTES], ['a', LEADS]], []],
  ['another voter may have answered', [['a', STANDS], ['b', { ...VOTES, ...UNSYNCED }], ['c', { term: 3 }], ['a', LEADS]], []],
  ['a late vote reaches a leader with new entries', [['a', STANDS], ['b', VOTES], ['a', { ...LEADS, op_number: 6 }], ['c', VOTES]], []],
])('%s', (_, steps, texts) => {
  expect(noticed(steps)).toEqual(texts);
  expect([...noticed(steps, { isPolled: true }), ...noticed(steps, { consensus: 'other' })]).toEqual([]);
});

it('a run lists such an election, and passes', async () => {
  const node = (...states: object[]) =>
    program(`import { appendFileSync } from 'node:fs';
      const states = ${JSON.stringify([FIRST, ...states])};
      setInterval(() => states.length > 0 && appendFileSync(process.env.FIREDRILL_STATE, JSON.stringify(states.shift()) + '\\n'), 100);`);
  const services = {
    a: node({ ...STANDS, ...UNSYNCED }, {}, {}, SYNCED, LEADS),
    b: node({}, {}, VOTES),
    c: node({}, {}, { term: 2 }),
  };
  const definition = { services, state: 'hook', faults: [], durationMs: 1_000, finalRestart: false };
  const { result } = await runSeed(await systemOf(defineSystem(definition)), 1, false);
  expect(result.findings).toEqual([]);
  expect(result.facts!.logged).toEqual([{ kind: 'observation', line: STOOD, count: 1 }]);
});

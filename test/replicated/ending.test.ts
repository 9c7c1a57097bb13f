// @module-tag always

import { describe, expect, it } from 'vitest';
import { accepts, failuresOf } from '../../src/campaign/known-failures/failure-key.ts';
import type { System } from '../../src/engine/system.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';
import { endOf, type Moment, PASSED_ON, resultOfSketch, SILENCE, type Sketch } from './members-store.ts';
import { type Json, LEASE_MS, REFUSED } from './stores.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const KEYS = { kind: 'key-value', cas: false } as const;
const WATCHED = { kind: 'log', watch: true } as const;

/** After the last restart these nodes refuse everything for a while, and then give `wrong` answers to some operations. */
const slow =
  (nodes: string, forMs: number, wrong: Record<string, unknown> = {}) =>
  ({ op }: Json, { node, hasRestarted, upMs }: Moment) => {
    if (!hasRestarted || !nodes.includes(node)) return undefined;
    return upMs < forMs ? REFUSED : wrong[op];
  };
const always =
  (nodes: string, wrong: Record<string, unknown>) =>
  ({ op }: Json, { node }: Moment) =>
    nodes.includes(node) ? wrong[op] : undefined;
const leaderOnly = ({ op }: Json, { node }: Moment) => (node === 'n1' || op === 'unwatch' ? undefined : REFUSED);

function check(cases: [name: string, expected: string, sketch: Sketch][]): void {
  it.each(cases)('%s: %s', async (_, expected, sketch) => {
    for (const seed of [1, 2, 3]) expect(await endOf(sketch, seed)).toBe(expected);
  });
}

describe('each member owes its data', () => {
  check([
    ['a slow start alone', '3 of 3', { answer: slow('n2 n3', 15_000) }],
    ['a slow node has lost its log', 'lost', { answer: slow('n3', 3_000, { read: [] }) }],
    ['all followers have', 'lost', { answer: slow('n2 n3', 15_000, { read: [] }) }],
    ['one of two nodes has', 'lost', { size: 2, answer: slow('n2', 15_000, { read: [] }) }],
    ['a learner has', 'lost', { answer: slow('n3', 9_000, { read: [] }), more: { learners: ['n3'] } }],
    ['a passive node has', 'lost', { answer: slow('n3', 9_000, { read: [] }), more: { passive: ['n3'] } }],
    ['a slow node has lost its keys', 'not linearizable', { workload: KEYS, answer: slow('n3', 9_000, { get: null }) }],
    ['or its dump', 'replicas differ', { workload: { ...KEYS, dump: true }, answer: slow('n3', 9_000, { dump: {} }) }],
    ['no follower serves again', 'node-does-not-answer', { answer: slow('n2 n3', Infinity) }],
    ['a node takes writes, but no reads', 'node-does-not-answer', { answer: slow('n3', 0, { read: REFUSED }) }],
    ['no node serves reads', 'no-final-read', { answer: slow('n1 n2 n3', 0, { read: REFUSED }) }],
    [
      'requests fail now and then',
      '3 of 3',
      {
        workload: { ...KEYS, allow: ['unexplained refusal'] },
        answer: () => (Math.random() < 0.2 ? REFUSED : undefined),
      },
    ],
    [
      'a learner is silent',
      'node-does-not-answer',
      { answer: always('n3', { read: SILENCE }), more: { learners: ['n3'] } },
    ],
    [
      'a learner stops serving',
      'node-does-not-answer',
      {
        answer: (_, { node, store }) => (node === 'n3' && store.log.length > 40 ? REFUSED : undefined),
        more: { learners: ['n3'], durationMs: 6_000 },
      },
    ],
    ['a witness', '2 of 3, n3 passive', { answer: always('n3', { read: SILENCE }), more: { passive: ['n3'] } }],
    [
      'a learner refuses',
      '2 of 3, n3 learner',
      { answer: always('n3', { read: REFUSED }), more: { learners: ['n3'] } },
    ],
  ]);

  it('also that of the writes after the last restart', async () => {
    const copies = new WeakMap<object, Map<string, string>>();
    const answer = ({ op, key }: Json, { node, hasRestarted, store }: Moment) => {
      if (hasRestarted && !copies.has(store)) copies.set(store, new Map(store.keys));
      return hasRestarted && node === 'n3' && op === 'get' ? (copies.get(store)!.get(key) ?? null) : undefined;
    };
    for (const seed of [1, 2, 3]) expect(await endOf({ workload: KEYS, answer }, seed)).toBe('not linearizable');
  });

  it.each([
    [[], 'across a restart'],
    [['host.power-loss'], 'across a power loss'],
  ])('with the faults %j, the last restart loses data %s', async (faults, circumstance) => {
    const answer = slow('n1 n2 n3', 0, { read: [] });
    const result = await resultOfSketch({ answer, more: { faults } });
    expect(result.findings[0]!.args).toMatchObject({ circumstance });
    // Earlier versions called both a power loss, and users have stored that.
    const failure = failuresOf({ id: 'store', hosts: () => [] } as unknown as System, result)[0]!;
    const { scenario, signature } = failure.key;
    expect(accepts({ scenario, signature, circumstance: 'across a power loss' }, failure)).toBe(true);
    expect(accepts({ scenario, signature: `${signature}: across a power loss` }, failure)).toBe(true);
  });
});

describe('where only the leader serves', () => {
  const onlyFirst = '1 of 3, n2 leader-only, n3 leader-only';
  check([
    ['the followers refuse', onlyFirst, { answer: leaderOnly }],
    ['also watches', onlyFirst, { workload: WATCHED, answer: leaderOnly }],
    ['they pass writes on', onlyFirst, { answer: always('n2 n3', { read: REFUSED }) }],
    [
      'they have dumps',
      '3 of 3',
      { workload: { kind: 'log', dump: true }, answer: always('n2 n3', { read: REFUSED }) },
    ],
    [
      'one is silent',
      'node-does-not-answer',
      { answer: (...call) => slow('n3', 0, { read: SILENCE })(...call) ?? leaderOnly(...call) },
    ],
    [
      'another node leads after the restart',
      '1 of 3, n1 leader-only, n3 leader-only',
      { answer: (_, { node, hasRestarted }) => (node === (hasRestarted ? 'n2' : 'n1') ? undefined : REFUSED) },
    ],
    [
      'one stays at commit 0 after the restart',
      'nodes converge',
      {
        answer: leaderOnly,
        state: ({ node, hasRestarted, store }) => ({
          commit_number: node === 'n3' && hasRestarted ? 0 : store.log.length,
        }),
      },
    ],
    [
      'one stays a candidate',
      'nodes converge',
      { answer: leaderOnly, state: ({ node, hasRestarted }) => node === 'n3' && hasRestarted && { role: 'candidate' } },
    ],
  ]);
});

describe('each member owes the end of its watch', () => {
  const mute = always('n2 n3', { poll: [] });
  const watched = (answer: NonNullable<Sketch['answer']>): Sketch => ({ workload: WATCHED, answer });
  check([
    ['a slow start alone', '3 of 3', watched(slow('n3', 9_000))],
    ['followers are mute', 'lost in a watch', watched(mute)],
    [
      'only before the restart',
      'lost in a watch',
      watched((input, at) => (at.hasRestarted ? undefined : mute(input, at))),
    ],
    ['only after a slow start', 'lost in a watch', watched(slow('n3', 9_000, { poll: [] }))],
    [
      'only the first watch is',
      'lost in a watch',
      watched(({ op, watcher }) => (op === 'poll' && /^w[12]$/.test(watcher) ? [] : undefined)),
    ],
    [
      'appends return no offsets',
      'lost in a watch',
      watched((input, at) => {
        if (input.op !== 'append') return mute(input, at);
        at.store.perform(input, at.node);
        return null;
      }),
    ],
    [
      'followers stop accepting watches',
      'node-does-not-answer',
      watched(slow('n2 n3', 0, { watch: REFUSED, poll: REFUSED })),
    ],
    [
      'they never have',
      '3 of 3, n2 watch leader-only, n3 watch leader-only',
      watched(always('n2 n3', { watch: REFUSED })),
    ],
  ]);
});

it('a lease must have ended on each member', async () => {
  const workload = { ...KEYS, leaseMs: LEASE_MS };
  const answer = ({ op, key }: Json, { node, hasRestarted, store }: Moment) =>
    op === 'get' && node === 'n3' && hasRestarted ? store.keys.get(key) : undefined;
  const ends = new Set<string>();
  for (let seed = 1; seed <= 12; seed++) {
    let hasLease = false;
    const noting = (input: Json, moment: Moment) => {
      hasLease = moment.store.leases.size > 0;
      return answer(input, moment);
    };
    const end = await endOf({ workload, answer: noting }, seed);
    expect(end).toBe(hasLease ? 'ended lease is back' : '3 of 3');
    ends.add(end);
  }
  expect(ends.size).toBe(2);
});

describe('later commits do not hide the loss of committed offsets', () => {
  const wiped = new WeakSet<object>();
  const forgetful: Sketch = {
    workload: { kind: 'log', commit: true },
    size: 1,
    answer(_, { hasRestarted, store }) {
      if (!hasRestarted || wiped.has(store)) return;
      wiped.add(store);
      store.commits.clear();
    },
    more: { durationMs: 8_000 },
  };
  check([['at the last restart', 'lost commit', forgetful]]);

  it('in the middle of the work', async () => {
    const more = { durationMs: 12_000, strikes: [{ fault: 'process.crash', host: 'n1', atMs: 4_000 }] };
    const ends: string[] = [];
    for (let seed = 1; seed <= 4; seed++) ends.push(await endOf({ ...forgetful, more }, seed));
    expect(ends).toContain('lost commit');
  });
});

it('the summary counts the members that were read back, and names the others', async () => {
  const whole = await resultOfSketch({});
  const partial = await resultOfSketch({ answer: leaderOnly });
  expect(new ExerciseSum().add(partial).add(whole).add(whole).result().lines.slice(-2)).toEqual([
    'Members: read back from 3 of 3 members in 2 runs; read back from 1 of 3 members in 1 run',
    '  not read back, because the node refused while one other node served: n2 in 1 run, n3 in 1 run',
  ]);
});

it('a node for which another one answers is not counted as read back', async () => {
  const answer = (_: Json, { node }: Moment) => (node === 'n1' ? undefined : PASSED_ON);
  expect(await endOf({ answer })).toBe('1 of 3, n2 not-asked, n3 not-asked');
});

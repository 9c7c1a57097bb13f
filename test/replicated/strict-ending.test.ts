import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { KEEPS_LEASE } from '../../src/system/planner/strategy.ts';
import { endOf, type Moment, resultOfSketch, resultWith, SILENCE, type Sketch, sketched } from './members-store.ts';
import { type Json, LEASE_MS, REFUSED } from './stores.ts';

const STALLED = 'operation-makes-no-progress';
const KEYS = { kind: 'key-value', cas: false, delete: true } as const;

/** From the last restart on, these nodes give this answer to one operation. */
const afterRestart =
  (nodes: string, op: string, answer: unknown = REFUSED) =>
  (input: Json, { node, hasRestarted }: Moment) =>
    hasRestarted && nodes.includes(node) && input.op === op ? answer : undefined;

function check(cases: [name: string, expected: string, sketch: Sketch][]): void {
  it.each(cases)('%s: %s', async (_, expected, sketch) => {
    for (const seed of [1, 2]) expect(await endOf(sketch, seed)).toBe(expected);
  });
}

describe('what has worked must work after the last restart', () => {
  const committing = { kind: 'log', commit: true } as const;
  check([
    ['both followers reject appends', 'node rejects writes', { answer: afterRestart('n2 n3', 'append') }],
    ['one ignores them', 'node rejects writes', { answer: afterRestart('n3', 'append', SILENCE) }],
    ['one of two nodes', 'node rejects writes', { size: 2, answer: afterRestart('n2', 'append') }],
    ['a learner', 'node rejects writes', { answer: afterRestart('n3', 'append'), more: { learners: ['n3'] } }],
    [
      'a follower rejects commits',
      'node rejects writes',
      { workload: committing, answer: afterRestart('n2', 'commit') },
    ],
    [
      'no node takes a commit',
      'operation-makes-no-progress',
      { workload: committing, answer: afterRestart('n1 n2 n3', 'commit') },
    ],
    ['nor a delete', 'operation-makes-no-progress', { workload: KEYS, answer: afterRestart('n1 n2 n3', 'delete') }],
    ['a follower drops what it acknowledges', 'lost', { answer: afterRestart('n3', 'append', null) }],
    [
      'no consumer can resume in the middle',
      'no-final-read',
      {
        answer: ({ op, from }, { hasRestarted, store }) =>
          op === 'read' && hasRestarted && from > 0 && from < store.log.length - 9 ? REFUSED : undefined,
      },
    ],
    [
      'followers have never taken writes',
      '3 of 3',
      { answer: ({ op }, { node }) => (op === 'append' && node !== 'n1' ? REFUSED : undefined) },
    ],
    [
      'the workload allows it',
      '3 of 3',
      { workload: { kind: 'log', allow: ['node rejects writes'] }, answer: afterRestart('n2 n3', 'append') },
    ],
  ]);

  it('in each partition', async () => {
    const answer = ({ op, partition, from }: Json, { hasRestarted, store }: Moment) => {
      if (op === 'read') return store.log.slice(from).filter(({ offset }) => owners.get(offset) === partition);
      if (hasRestarted && partition === 2) return REFUSED;
      return void owners.set(store.log.length, partition);
    };
    const owners = new Map<number, number>();
    const { findings } = await resultOfSketch({ workload: { kind: 'log', partitions: 3 }, answer });
    expect(findings[0]!.args['pending']).toBe('no node acknowledges the operation append in partition 2');
  });

  it.each([
    ['put', 'not linearizable'],
    ['delete', 'deleted key is back'],
  ])('a %s that is only acknowledged is read before the next write', async (op, expected) => {
    const { findings } = await resultWith({ workload: KEYS, answer: afterRestart('n2', op, null) }, { clients: 1 }, 2);
    expect(findings.map(({ site }) => site)).toEqual([expected]);
  });

  it('and a trim must take no more than it is asked to', async () => {
    const lost = new WeakMap<object, number>();
    const answer = ({ op, from }: Json, { hasRestarted, store }: Moment) => {
      if (op === 'trim' && hasRestarted) lost.set(store, store.log.length - 4);
      return op === 'read' ? store.log.slice(from).filter(({ offset }) => offset !== lost.get(store)) : undefined;
    };
    const system = await systemOf(sketched({ workload: { kind: 'log', trim: true }, answer }));
    expect(system.firstRun!.hasFailed).toBe(true);
  });

  it.each([
    ['it catches up', Infinity],
    ['', 9_000],
  ])('and so must a property that holds eventually: %j', async (site, needsMs) => {
    const isReady = ({ hasRestarted, upMs }: Moment) => !hasRestarted || upMs >= needsMs;
    const holds = (nodes: Map<string, Json>) => nodes.has('n2') && isReady(nodes.get('n2').lastTick());
    const { findings } = await resultOfSketch({
      more: { properties: { 'it catches up': { when: 'eventually', holds } } },
    });
    expect(findings[0]?.site ?? '').toBe(site);
  });

  it('for a key whose write has failed', async () => {
    const answer = ({ op, key }: Json, { upMs, hasRestarted }: Moment) =>
      op === 'put' && key === 'k2' && (upMs > 1_000 || hasRestarted) ? REFUSED : undefined;
    const { findings } = await resultOfSketch({ workload: { kind: 'key-value', cas: false }, answer });
    expect(findings[0]).toMatchObject({ site: STALLED, args: { last: expect.stringContaining('k2') } });
  });

  it.each([
    ['large values', (hasRestarted: boolean) => hasRestarted, [STALLED]],
    ['large values that were never taken', () => true, [STALLED]],
  ])('for %s', async (_, hasLimit, sites) => {
    const answer = ({ value = '' }: Json, { hasRestarted }: Moment) =>
      value.length > 50 && hasLimit(hasRestarted) ? REFUSED : undefined;
    const { findings } = await resultWith({ answer }, { valueBytes: 200 });
    expect(findings.map(({ site }) => site)).toEqual(sites);
  });

  it('through followers that have served only in the run without faults', async () => {
    const stores = new Set<Moment['store']>();
    const answer = ({ op }: Json, { node, store }: Moment) =>
      stores.add(store).size > 1 && op === 'append' && node !== 'n1' ? REFUSED : undefined;
    expect(await endOf({ answer })).toBe('node rejects writes');
  });

  it('as must reads that followers have served only in the run without faults', async () => {
    const stores = new Set<Moment['store']>();
    const answer = ({ op }: Json, { node, store, hasRestarted }: Moment) =>
      stores.add(store).size > 1 && op === 'read' && node !== 'n1' && !hasRestarted ? REFUSED : undefined;
    expect(await endOf({ answer })).toBe('node-does-not-answer');
  });

  it('and the failure has the line that allows it', async () => {
    const { findings } = await resultOfSketch({ answer: afterRestart('n3', 'append') });
    expect(findings[0]!.args).toMatchObject({
      on: 'n3',
      hint: expect.stringContaining("allow: ['node rejects writes']"),
    });
  });
});

describe('each lease must end', () => {
  const workload = { kind: 'key-value', cas: false, leaseMs: LEASE_MS } as const;
  const forEver = ({ key, value }: Json, { store }: Moment) =>
    Boolean(store.keys.set(key, value) && store.leases.set(key, Infinity));

  it.each([
    ['one that got no answer', (input: Json, now: Moment) => input.key === 'lease2' && forEver(input, now) && SILENCE],
    ['one of the last checks', (input: Json, now: Moment) => now.hasRestarted && forEver(input, now)],
  ])('also %s', async (_, grant) => {
    const answer = (input: Json, now: Moment) => {
      if (input.op === 'renew' && now.store.leases.get(input.key) === Infinity) return true;
      return (input.op === 'lease' && grant(input, now)) || undefined;
    };
    const { findings } = await resultWith({ workload, answer }, { [KEEPS_LEASE]: 1 });
    expect(findings[0]!.site).toBe('lease never ends');
  });
});

describe('dumps are compared with the history', () => {
  const dumping = (entries: (moment: Moment) => Moment['store']['log']): Sketch => ({
    workload: { kind: 'log', dump: true },
    answer: ({ op }, moment) =>
      op === 'dump' ? Object.fromEntries(entries(moment).map(({ offset, value }) => [offset, value])) : undefined,
  });
  check([
    ['all are right', '3 of 3', dumping(({ store }) => store.log)],
    ['all lack an entry', 'lost in a dump', dumping(({ store }) => store.log.slice(1))],
    ['all lag for a while', '3 of 3', dumping(({ store, upMs }) => store.log.slice(0, upMs < 5_000 ? 3 : undefined))],
    [
      'all are empty after the restart',
      'lost in a dump',
      dumping(({ store, hasRestarted }) => (hasRestarted ? [] : store.log)),
    ],
  ]);
});

describe('a process serves no less than before', () => {
  const catchingUp = ({ op, from }: Json, { hasRestarted, upMs, store }: Moment) =>
    op === 'read' && hasRestarted && upMs < 4_000 ? store.log.slice(from, 1) : undefined;
  const more = { strikes: [{ fault: 'process.crash', host: 'n3', atMs: 1_000, forMs: 10 }], durationMs: 6_000 };
  check([
    ['a new process may', '3 of 3', { answer: catchingUp, more }],
    [
      'unless reads are linearizable',
      'stale read',
      { workload: { kind: 'log', linearizable: true }, answer: catchingUp, more },
    ],
    ['which they can be', '3 of 3', { workload: { kind: 'log', linearizable: true, commit: true }, more }],
  ]);
});

describe('a watch that falls silent in a fault', () => {
  const strikes = [{ fault: 'process.pause', host: 'n3', atMs: 1_000, forMs: 10 }];
  function silentAfterASecond() {
    const early = new Set<string>();
    return ({ op, watcher }: Json, { node, upMs, hasRestarted }: Moment) => {
      if (op === 'watch' && upMs < 900 && !hasRestarted) early.add(watcher);
      return op === 'poll' && node === 'n3' && upMs > 1_000 && early.has(watcher) ? [] : undefined;
    };
  }

  it.each([
    [[], 'lost in a watch'],
    [['watch stalls'], '3 of 3'],
  ] as const)('with the allowances %j gives: %s', async (allow, expected) => {
    const workload = { kind: 'log', watch: true, allow } as const;
    expect(await endOf({ workload, answer: silentAfterASecond(), more: { strikes } })).toBe(expected);
  });
});

it('a stale read is found although appends return no offsets', async () => {
  const answer = ({ op, value, from }: Json, { store, upMs }: Moment) => {
    if (op === 'read') return store.log.slice(from, upMs < 2_000 ? -1 : undefined);
    return op === 'append' ? store.log.push({ offset: store.log.length, value }) && null : undefined;
  };
  const more = { finalRestart: false };
  const early = (input: Json, moment: Moment) =>
    moment.store.log.length > 3 || input.op === 'append' ? answer(input, moment) : undefined;
  expect(await endOf({ workload: { kind: 'log', linearizable: true }, answer: early, more })).toBe('stale read');
});

import { expect, it } from 'vitest';
import { type Change, Raft, TICK_MS } from '../../examples/log/raft.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineProtocol, explore, type Host, message, type NodeState, replay } from '../../src/library/firedrill.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { traceRun } from '../../src/report/recording/trace-of-run.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { sweep } from '../support/sweep.ts';
import { endings } from './runs.ts';
import { adapter, type Json, keyValue, REFUSED, storeSystem } from './stores.ts';

/** The Raft of the example as a state machine, on a disk that never fails. */
function raftSystem(checksQuorum: boolean, more: object = {}, size = 3) {
  const disks = new WeakMap<Host, { saved: Change[]; seen: Set<number> }>();
  const ids = Array.from({ length: size }, (_, id) => `${id}`);
  const node = (host: Host) => {
    if (!disks.has(host)) disks.set(host, { saved: [], seen: new Set() });
    const { saved, seen } = disks.get(host)!;
    const raft = new Raft({
      name: `${host.id}`,
      peers: ids.filter((id) => id !== `${host.id}`),
      saved,
      checksQuorum,
      save: (change) => saved.push(change),
      send: (to, packet) => host.send(Number(to), message('raft', packet)),
      apply: keyValue(),
    });
    let hasLeft = false;
    const onTimer = (): void => {
      if (!hasLeft) raft.tick();
      host.setTimer(0, TICK_MS * 900, TICK_MS * 1_100, 0);
    };
    const onMessage = (from: number, { kind, body }: Json): void => {
      const answer = (output: unknown) => host.send(from, message('answer', { id: body.id, output }));
      if (hasLeft) return;
      if (kind === 'raft') raft.receive(`${from}`, body);
      else if (['remove', 'hang'].includes(body.input.name)) answer((hasLeft = true));
      else if (body.input.op === 'action') answer(body.input.name === 'snapshot' || REFUSED);
      else if (seen.size < seen.add(body.id).size && !raft.propose(body.input, answer)) answer(REFUSED);
    };
    return { raft, onStart: onTimer, onTimer, onMessage };
  };
  return defineProtocol({
    services: Object.fromEntries(ids.map((id) => [`n${id}`, node])),
    workload: { kind: 'key-value', adapter },
    state: ({ raft: { role, term, commit, log } }) => ({ role, term, commit_number: commit, op_number: log.length }),
    durationMs: 4_000,
    timeoutMs: 30_000,
    ...more,
  });
}

it.each([3, 5])('a correct Raft of %d nodes passes with only a quorum healed', { timeout: 900_000 }, async (size) => {
  expect(await endings(raftSystem(true, { healQuorum: true }, size), sweep(4, 300))).toEqual(['passed']);
});

it('a leader that cannot hear stalls the cluster, which only the healed quorum shows', async () => {
  const stall = 'quorum-makes-no-progress';
  expect(await endings(raftSystem(false, { healQuorum: true }), 40, stall)).toContain(stall);
  expect(await endings(raftSystem(false), sweep(4, 100))).toEqual(['passed']);
});

it.each([
  [[0], true],
  [[0, 1], false],
])('an outage of the hosts %j outlasts the healing of a quorum: %s', async (hosts, stays) => {
  const system = await systemOf(raftSystem(true, { healQuorum: true, faults: [] }));
  const { plan } = (await runSeed(system, 1, false)).result;
  const outage: FaultPlan = {
    label: 'outage',
    kind: 'host.down',
    trigger: { kind: 'at', atUs: 3e6 },
    target: { kind: 'hosts', hosts },
    durationUs: 4e6,
    params: {},
  };
  const { result, records } = await runOn(system, { ...plan, faults: [outage, ...plan.faults] }, { recording: true });
  expect(records.find(({ text }) => text.startsWith('outage (host.down) ends'))!.atUs > 7e6).toBe(stays);
  expect(result).toMatchObject({ verdict: 'passed', faultsFired: stays ? ['outage'] : ['outage', 'lasting-1'] });
});

it.each([
  ['leader', ['follower', 'follower']],
  ['follower', ['follower', 'leader']],
  ['majority', ['follower']],
])('a fault hits the %s', async (host, roles) => {
  let left: unknown;
  const holds = (_: unknown, { nodes, nowUs }: Json): boolean => {
    if (nowUs > 3e6 && nowUs < 3.2e6) left = [...nodes.values()].map(({ role }) => role).sort();
    return true;
  };
  const strikes = [{ fault: 'host.down', host, atMs: 3_000 }];
  await replay(raftSystem(true, { faults: [], strikes, properties: { looks: { when: 'always', holds } } }), 1);
  expect(left).toEqual(roles);
});

it.each([
  ['election', 0, 'leader-elected'],
  ['acknowledgement', 2_100, 'write-acknowledged'],
])('a fault hits at the next %s', async (after, atMs, mark) => {
  const strikes = [{ fault: 'process.crash', host: 'leader', atMs, after }];
  const { records } = await runSeed(await systemOf(raftSystem(true, { faults: [], strikes })), 1, true);
  const { atUs, host } = records.find((each) => each.text === mark && each.atUs >= atMs * 1_000)!;
  expect(records.find(({ text }) => text === 'fault:process.crash')).toMatchObject({ atUs, host });
});

it('the views get the role, term and commit number of each node, and watching changes no hash', async () => {
  const { result } = await runSeed(await systemOf(raftSystem(true, { faults: [] })), 1, false);
  const traced = await traceRun(result.plan, runPlan);
  const leader = traced.trace.states.findLast(({ isPrimary }) => isPrimary);
  expect(traced.result.traceHash).toBe(result.traceHash);
  expect(traced.trace).toMatchObject({ servers: 'replicas', heads: { view: 'term', op: 'op', commit: 'commit' } });
  expect(leader?.view).toBeGreaterThan(1);
  expect(leader?.commit).toBeGreaterThanOrEqual(result.acknowledged);
});

it('actions are part of the plan, and one that never succeeds proves nothing', async () => {
  await explore(raftSystem(true, { faults: ['action.snapshot'] }), { seeds: 2 });
  await expect(explore(raftSystem(true, { faults: ['action.no-such'] }), { seeds: 2 })).rejects.toThrow(
    'action no-such succeeds',
  );
});

it('a node that was removed need not catch up', async () => {
  const after = (fault: string, ...hosts: string[]) => {
    const strikes = hosts.map((host, at) => ({ fault, host, atMs: 2_000 + 500 * at }));
    return raftSystem(true, { faults: [], strikes, timeoutMs: 5_000 });
  };
  expect(await endings(after('action.hang', 'follower'), 1)).toEqual(['nodes converge']);
  const { result } = await runSeed(await systemOf(after('action.remove', 'follower')), 1, false);
  expect(result).toMatchObject({ verdict: 'passed', faultsFired: ['s1'] });
});

it('the search removes a member under load, runs the other actions on it and hits the leader', async () => {
  const system = await systemOf(raftSystem(true, { faults: ['action.remove', 'action.snapshot', 'process.crash'] }));
  const { draw } = system.generators!.find(({ name }) => name === 'activities')!;
  const plans = Array.from({ length: 400 }, (_, at) => draw(at + 1));
  let removals = 0;
  const isAboutRemoval = ({ faults }) =>
    faults[0].kind === 'action.remove' &&
    faults[2].kind === 'process.crash' &&
    faults[2].target.role === 'in-line' &&
    faults[2].target.index === 0;
  for (const plan of plans.filter(isAboutRemoval).slice(0, sweep(2, 10))) {
    const { result } = await runOn(system, { ...plan, faults: plan.faults.slice(0, 3) }, { recording: false });
    // The crash may leave the removal without an answer, and no other action begins while that one waits.
    const isRemoved = new Map(result.reached).has('seen:action remove succeeds');
    const due = ['setting-1-action.remove', ...(isRemoved ? ['3-process.crash', 'setting-2-action.snapshot'] : [])];
    expect([result.verdict, result.faultsFired]).toEqual(['passed', expect.arrayContaining(due)]);
    removals += Number(isRemoved);
  }
  expect(removals).toBeGreaterThan(0);
});

/** Two nodes whose state is a function of their number, and of how long their process has lived. */
function ticking(state: (id: number, ticks: number) => NodeState, more: object = {}) {
  const node = (host: Host) => ({
    id: host.id,
    ticks: 0,
    onStart: () => host.setTimer(0, 100_000, 100_000, 0),
    onTimer() {
      if (++this.ticks < 5) this.onStart();
    },
  });
  return defineProtocol({
    services: { a: node, b: node },
    state: ({ id, ticks }) => state(id, ticks),
    faults: ['process.crash'],
    ...more,
  });
}

it.each<[string, Parameters<typeof ticking>[0]]>([
  ['commit_number <= op_number', (_, ticks) => ({ commit_number: Math.min(ticks, 4), op_number: 3 })],
  ['commit_number never falls', (_, ticks) => ({ commit_number: ticks % 3 })],
  ['commit_number never falls', (_, ticks) => ({ term: 1, ...(ticks !== 3 && { commit_number: ticks < 3 ? 9 : 3 }) })],
  ['term never falls', (_, ticks) => ({ term: ticks % 3 })],
  [
    'one leader in a term',
    (id, ticks) => ({ term: 1, role: (id === 0 ? ticks === 1 : ticks > 3) ? 'leader' : 'follower' }),
  ],
  ['nodes converge', (id) => ({ commit_number: id })],
  ['nodes converge', () => ({ role: 'candidate' })],
])('the ready property "%s" can fail, and can be switched off', async (name, state) => {
  expect(await endings(ticking(state), 1)).toEqual([name]);
  expect(await endings(ticking(state, { properties: { [name]: false } }), 1)).toEqual(['passed']);
});

it.each<[string, (ticks: number) => unknown]>([
  ['malformed answer', (ticks) => ticks === 2 && { commit_number: 2 ** 64 }],
  ['passed', (ticks) => ticks === 2 && { commit_number: Number.NaN }],
  ['passed', (ticks) => ticks === 2 && JSON.parse('shutting down')],
  ['nodes converge', (ticks) => ticks > 2 && { commit_number: 'many' }],
])('a state of the wrong shape after good ones ends a run as "%s"', async (ending, wrong) => {
  const system = ticking((_, ticks) => (wrong(ticks) || { commit_number: 0 }) as Json);
  expect(await endings(system, 1)).toEqual([ending]);
  if (ending === 'passed') expect((await replay(system, 1)).caveats).toEqual([expect.stringContaining('wrong shape')]);
});

it('a role that turns up only after a fault makes that run inconclusive', async () => {
  const node = (host: Host) => ({ life: host.incarnation, onStart: () => host.setTimer(0, 1, 1, 0), onTimer() {} });
  const state = ({ life }) => ({ role: life > 1 ? 'snapshotting' : 'leader' }) as Json;
  const system = defineProtocol({ services: { node }, state, faults: ['process.crash'], finalRestart: false });
  expect(await endings(system, 10, 'inconclusive')).toContain('inconclusive');
});

it('two nodes may lead with the same number of a ballot, but not with the same ballot', async () => {
  const leading = (second: string) =>
    ticking((id, ticks) => ({
      ballot: { number: 1, node: ticks > 3 ? second : 'a' },
      role: (id === 0 ? ticks === 1 : ticks > 3) ? 'leader' : 'follower',
    }));
  expect(await endings(leading('b'), 1)).toEqual(['passed']);
  expect(await endings(leading('a'), 1)).toEqual(['one leader in a term']);
});

it.each([
  [ticking(() => ({ ballot: [1, 2] }) as Json), /ballot: .*expected object.*ballot: \{ number, node \}/s],
  [ticking(() => ({ term: 2, ballot: { number: 1, node: 1 } })), /ballot takes the place of term/],
  [ticking(() => ({ term: '1' }) as Json), /state of [ab] .*term: .*expected number.*the state was \{ term: '1' \}/],
  [ticking(() => ({ commit: 1 }) as Json), /Unrecognized key: "commit"/],
  [ticking(() => (undefined as Json).term), /TypeError.* at cluster.test.ts:\d+/],
  [ticking((async () => ({ term: 1 })) as Json), /returns a promise/],
  [
    storeSystem({ kind: 'set' }, '', { workload: { kind: 'set', adapter: () => JSON.parse('') } }),
    /adapter throws Syntax/,
  ],
  [ticking(() => null as Json), /a was never read/],
  [ticking(() => ({}), { healQuorum: true }), /healQuorum needs a `workload`/],
  [storeSystem({ kind: 'transactions' } as Json), /workload.isolation/],
  [
    storeSystem({ kind: 'log' }, '', { strikes: [{ fault: 'host.down', host: 'leader', atMs: 1 }] }),
    /leader needs `state`/,
  ],
  [storeSystem({ kind: 'set' }, '', { workload: { kind: 'register', adapter } }), /returned \d+ for (get|cas) k1/],
  [storeSystem({ kind: 'set' }, '', { workload: { kind: 'set', adapter: () => ({}) } }), /no function perform/],
  [storeSystem({ kind: 'set' }, '', { services: { mute: () => ({}) } }), /no successful add.*no answer/],
])('mistake %# is bad input', async (system, text) => {
  await expect(replay(system, 1)).rejects.toMatchObject({ code: 'bad-input', message: expect.stringMatching(text) });
});

it('time and randomness follow the simulation inside handlers, and only there', async () => {
  let seen: number[] = [];
  const node = (host: Host) => ({
    onStart: () => host.setTimer(0, 2e6, 2e6, 0),
    onTimer: () => void (seen = [Math.random(), Date.now(), performance.now()]),
  });
  const system = defineProtocol({ services: { node }, faults: [] });
  const of = (seed: number) => replay(system, seed).then(() => seen);
  const [first, again, other] = [await of(1), await of(1), await of(2)];
  expect(again).toEqual([first[0], Date.parse('2026-02-06T10:00:02Z'), 2_000]);
  expect(other[0]).not.toBe(first[0]);
  expect(Date.now()).not.toBe(first[1]);
});

it('`state` sees the clock of its node', async () => {
  const state = () => ({ commit_number: Date.now(), op_number: Date.parse('2026-02-06T11:00:00Z') });
  expect(await endings(ticking(state, { faults: [], properties: { 'nodes converge': false } }), 1)).toEqual(['passed']);
});

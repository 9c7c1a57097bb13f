/** The short explanation of each kind of symptom, from traces whose records have events and no words. */
import { expect, it } from 'vitest';
import { checkFaults } from '../../../src/commands/investigate/causes/needed-faults.ts';
import { labelKey } from '../../../src/faults/strike.ts';
import { PLAIN, ROUND } from '../../../src/plan/rounds.ts';
import { ROUND_KIND } from '../../../src/replicated/faults/round.ts';
import { allFaultMoments } from '../../../src/report/explain/fault-moments.ts';
import { RECORD } from '../../../src/sim/trace.ts';
import {
  at,
  contradiction,
  explained,
  fault,
  leads,
  N1,
  N2,
  N3,
  N4,
  outcome,
  prints,
  type Row,
  restarts,
  sends,
  state,
  system,
  writes,
} from './traces.ts';

it('a lost write has its disks, and the reply before the sync in the function that orders them', () => {
  const rows: Row[] = [
    ...leads(100, N1, 1),
    fault(200, N3, 'clock.step'),
    writes(1_002, N2, 'v101', [at('write_all', 9), at('turn', 21)]),
    sends(1_003, N2, N1, 40, [at('flush', 5), at('turn', 22)]),
    [1_004, N2, { type: 'sync-begin', path: '/data/wal', stack: [at('turn', 23)] }],
    ...restarts(1_011, N2),
    ...contradiction(N1),
  ];
  expect(explained('INV-WORKLOAD', 'lost', { problem: 'v101 is gone' }, rows)).toMatchSnapshot();
});

it('a lost write of a Node program has the call that wrote it', () => {
  const call: Row = [1_002, N1, { type: 'file-call', call: 'appendFile', file: 'data/log', quoted: ' v101' }];
  const text = explained('INV-WORKLOAD', 'lost', { problem: 'v101 is gone' }, [
    call,
    ...restarts(2_000, N1),
    ...contradiction(),
  ]);
  expect(text).toMatch(/durable on 0 of 4 disks.*n1: writes v101 to log {2}store {2}<- not durable.*n1: power loss/s);
});

it('a write that a voter never stored has the tail that this voter wrote alone', () => {
  const rows = [
    ...leads(50, N2, 1),
    writes(100, N2, 'v100'),
    outcome(600, 'v100', false),
    ...leads(900, N1, 2),
    sends(1_003, N2, N1),
    ...restarts(2_000, N2),
    ...contradiction(N1),
  ];
  expect(explained('INV-WORKLOAD', 'not linearizable', { problem: 'v101 is gone' }, rows)).toMatchSnapshot();
});

it('a leader without an acknowledged value has the vote that elected it', () => {
  const rows = [
    ...leads(100, N1, 1),
    prints(1_990, N3, 'INFO voted for n2 in term 2'),
    ...leads(2_000, N2, 2),
    ...contradiction(N1, N3),
  ];
  expect(explained('INV-WORKLOAD', 'not linearizable', { problem: 'v101 is gone' }, rows)).toMatchSnapshot();
});

it('a stale read has what its node knew, and a sleeping thread its line', () => {
  const rows: Row[] = [
    ...leads(100, N2, 1),
    fault(200, N2, 'net.partition'),
    [300, N2, { type: 'sleep', operation: 'lock', stack: [at('renew', 70)] }],
    ...leads(900, N1, 2),
    ...contradiction(N1, N3),
  ];
  expect(explained('INV-WORKLOAD', 'not linearizable', { problem: 'v100 is stale' }, rows)).toMatchSnapshot();
});

it('replicas that differ have the recovery of one of them, and not that of a bystander', () => {
  const rows: Row[] = [
    ...restarts(500, N2),
    prints(560, N2, 'INFO restored the snapshot at 20'),
    ...restarts(600, N3),
    [900, -1, { type: 'course', atUs: 900_000, words: 'the dumps differ' }],
  ];
  expect(explained('INV-WORKLOAD', 'replicas differ', { problem: 'k1 differs on n1 and n2' }, rows)).toMatchSnapshot();
});

it('two leaders have the change of members, and the nodes that each has heard', () => {
  const voters = ['n1', 'n2', 'n3', 'n4'];
  const rows: Row[] = [
    ...leads(100, N1, 1, { voters: voters.slice(0, 3) }),
    state(500, N1, 'leader', 1, 6, { voters }),
    [1_990, N1, { type: 'packet', from: N2 }],
    ...leads(2_000, N1, 2, { voters }),
    [2_090, N3, { type: 'packet', from: N4 }],
    prints(2_090, N3, 'term 2: got 2 votes'),
    ...leads(2_100, N3, 2, { voters }),
  ];
  expect(explained('INV-ALWAYS', 'one leader in a term', { on: 'n3', term: 2 }, rows)).toMatchSnapshot();
});

it('two leaders with one ballot are shown with it, and get no hint at ballots', () => {
  const election = { type: 'election', term: 2, ballot: '(2, n1)', voters: [N1, N2, N3] } as const;
  const rows: Row[] = [
    [2_000, N1, election],
    [2_050, N2, { ...election, ballot: '(2, n2)' }],
    [2_100, N3, election],
  ];
  const text = explained('INV-ALWAYS', 'one leader in a term', { on: 'n3', ballot: '(2, n1)' }, rows);
  expect(text).toMatch(/^n1 and n3 both led in ballot \(2, n1\)\.\nNo node stopped.*n3: leads in ballot \(2, n1\)/s);
});

it('a node that stays behind has what the leader still sends', () => {
  const rows = [
    ...leads(100, N1, 1),
    state(200, N2, 'follower', 1, 5),
    ...restarts(300, N2),
    state(400, N2, 'follower', 1, 5),
    sends(5_000, N1, N2),
    sends(5_000, N1, N3, 900),
    sends(5_001, N2, N1),
    prints(450, N2, 'ERROR the connection to n1 was reset'),
    state(9_000, N1, 'leader', 1, 30),
    [9_000, N1, { ...fault(0, N1, 'load.quiet')[2], type: 'fault-end' }] satisfies Row,
  ];
  expect(explained('INV-RECOVERS', 'nodes converge', { pending: 'n2 lags' }, rows)).toMatchSnapshot();
});

const lagAfter = (...rows: Row[]): string =>
  explained('INV-RECOVERS', 'nodes converge', { pending: 'n2 lags' }, [
    ...leads(100, N1, 1),
    state(200, N2, 'follower', 1, 5),
    ...rows,
    state(9_000, N1, 'leader', 1, 30),
  ]);

it.each([
  'E | transport: failed to send snapshot to 2',
  '[ERROR] raft: failed to install snapshot: id=7',
  'WARN state transfer to n2 aborted',
])('a node that stays behind has the transfer that was not repeated after "%s"', (line) => {
  const failed = prints(1_000, N1, line);
  expect(lagAfter(failed)).toMatch(/n1 logged a failed transfer of a snapshot, and no new attempt in the 8 s since/);
  expect(lagAfter(failed, prints(2_000, N1, 'INFO sending a snapshot to n3'))).toContain('no new attempt');
  expect(lagAfter(failed, prints(2_000, N1, 'INFO sending a snapshot to n2'))).not.toContain('no new attempt');
  expect(lagAfter(failed, prints(8_000, N1, line))).not.toContain('no new attempt');
});

it('a leader that is ahead of all other voters is the one that differs', () => {
  const traffic = [sends(5_000, N1, N2), sends(5_000, N1, N3)];
  const alone = lagAfter(state(300, N3, 'follower', 1, 5), ...traffic);
  expect(alone).toContain('n3 last reported commit 5 too, so of the voters only n1 differs.');
  expect(alone).not.toContain('sent back');
  expect(lagAfter(state(300, N3, 'follower', 1, 30), ...traffic)).toContain('sent back');
});

it('a wrong answer of a follower in the newest term has the age of that election only if the follower lags', () => {
  const answeredAt = (commit: number): string =>
    explained('INV-WORKLOAD', 'not linearizable', { problem: 'v100 is stale' }, [
      ...leads(900, N1, 2),
      state(1_500, N2, 'follower', 2, commit),
      ...contradiction(N1, N3),
    ]);
  expect(answeredAt(4)).toContain('n2 answered as follower of term 2, 2.1 s after n1 was seen to lead in term 2.');
  expect(answeredAt(5)).not.toContain('answered as');
});

it('a wrong answer in a term without a known leader has the peer that the follower may have asked', () => {
  const text = explained('INV-WORKLOAD', 'not linearizable', { problem: 'v100 is stale' }, [
    ...leads(900, N1, 2),
    state(1_500, N2, 'follower', 4, 5),
    [2_999, N2, { type: 'packet', from: N3 }],
    ...contradiction(N1, N3),
  ]);
  expect(text).toContain('n2 answered as follower of term 4, whose leader no state had shown.');
  expect(text).toContain('Between request and answer, n2 got packets from n3.');
});

it('a node that stays behind and logs nothing has its last write', () => {
  const part: Row = [900, N2, { type: 'write', path: '/data/snap.part', values: [], stack: [at('on_chunk', 7)] }];
  expect(lagAfter(part)).toContain('n2: writes snap.part, in on_chunk  store.c:7  <- its last write');
});

/** n2 writes v100 as a leader that is cut off, and later gives a wrong answer. */
const afterTail = (problem: string, ...rows: Row[]): string =>
  explained('INV-WORKLOAD', 'not linearizable', { problem }, [
    ...leads(50, N2, 1),
    fault(90, N2, 'net.partition'),
    writes(100, N2, 'v100'),
    outcome(600, 'v100', false),
    ...leads(900, N1, 2),
    state(1_500, N2, 'follower', 1, 5),
    ...rows,
    ...contradiction(N1, N3),
  ]);
const snapshot = (ms: number, value: string): Row => [ms, N2, { type: 'write', path: '/data/snap', values: [value] }];

it("a former leader's tail that outlives a snapshot has that snapshot", () => {
  const sent = prints(1_990, N1, 'INFO sending a snapshot to n2');
  expect(afterTail('v101 is gone', sent, snapshot(2_000, 'v101'), snapshot(2_100, 'v100'))).toMatchSnapshot();
});

it('a tail that is read has the commit number that rose without newer entries', () => {
  const rows = [state(2_000, N2, 'follower', 2, 6), writes(2_500, N2, 'v101')];
  expect(afterTail('get returned v100', ...rows)).toContain('raised its commit number before any newer value was seen');
});

it.each<[string, string, Row[]]>([
  ['was replaced', 'v101 is gone', [snapshot(2_000, 'v101')]],
  ['reached another node', 'get returned v100', [writes(101, N1, 'v1007'), snapshot(2_000, 'v101')]],
  ['is on a node that has not rejoined', 'get returned v100', []],
])('a tail that %s is not mentioned', (_how, problem, rows) => {
  expect(afterTail(problem, ...rows)).not.toContain('alone');
});

it('an outage has the threads at a lock, and neither idle threads nor all of many faults', () => {
  const waiters = [
    { stack: [at('apply', 40)], isAtLock: true },
    { stack: [at('main', 1)], isAtLock: false },
  ];
  const rows: Row[] = [
    ...leads(100, N1, 1),
    outcome(200, 'v100', true),
    ...Array.from({ length: 20 }, (_, nth) => restarts(300 + 100 * nth, N2)).flat(),
    prints(5_000, N1, `WARN the queue is full: ${'entry '.repeat(30)}`),
    outcome(8_000, 'v101', false),
    [9_000, N1, { type: 'waits', waiters }],
  ];
  expect(explained('INV-RECOVERS', 'no-progress', { waitedUs: 6e6 }, rows)).toMatchSnapshot();
});

it('a failed start blames the disk error on its file, also shows its last one, and none of other nodes', () => {
  const error = { type: 'failure', call: 'fsync', errno: 'EIO', stack: [at('close_file', 8), at('save', 30)] };
  const rows: Row[] = [
    sends(10, N1, N2),
    [100, N1, { ...error, path: '/data/tmp/state.db' }],
    [101, N1, { type: 'rename', path: '/data/tmp', to: '/data/7', stack: [at('save', 31)] }],
    [105, N1, { ...error, path: '/data/metrics' }],
    [106, N2, { ...error, path: '/data/tmp/state.db' }],
    ...restarts(112, N1),
    [163, N1, { type: 'lookup', path: '/data/7/state.db' }],
    [164, N1, { type: 'exit' }],
  ];
  const args = { on: 'n1', lastWords: 'panic: bad page', crashStack: 'logger.Panicf\ncheck_page\nmain' };
  expect(explained('INV-RECOVERS', 'service-stays-down', args, rows)).toMatchSnapshot();
});

it('a round is blamed as a round, and not as a burst of writes', () => {
  const [, host, event] = fault(0, N2, ROUND, PLAIN);
  const records = [{ atUs: 0, kind: RECORD.fault, host, c: 0, event }];
  const run = { plan: { faults: [] }, records, finding: { atUs: 1 }, nameOf: () => 'n2' };
  expect(allFaultMoments(run as never, [ROUND_KIND])).toMatchObject([{ cause: 'the cluster.round fault on n2' }]);
});

it('a node that stays behind has the fall of its commit number, and its last disk error', () => {
  const error: Row = [360, N2, { type: 'failure', call: 'write', errno: 'ENOSPC', path: '/data/meta' }];
  expect(lagAfter(...restarts(300, N2), error, state(400, N2, 'follower', 0, 0))).toMatch(
    /ENOSPC.*falls from commit 5 to 0/s,
  );
});

it('a crash after a power loss has the write that an earlier kill had left without a sync', () => {
  const after = (...rows: Row[]): string =>
    explained('INV-NO-EXCEPTION', 'panic', { on: 'n1', error: 'is the wal lost?' }, [
      writes(100, N1, 'v100'),
      [101, N1, { type: 'stop', cause: 'crash' }],
      fault(101, N1, 'process.crash'),
      [150, N1, { type: 'start' }],
      [150, N1, { type: 'restart' }],
      ...rows,
      ...restarts(300, N1),
      [300, N1, { type: 'loss', undone: { change: 'write', path: '/data/wal' } }],
      [351, N1, { type: 'lookup', path: '/data/wal' }],
      sends(360, N1, N2),
      [400, N1, { type: 'exit' }],
    ]);
  expect(after()).toMatch(/lost\?\nA change to wal had no finished fsync.*writes wal.*killed.*page cache.*power loss/s);
  expect(after([200, N1, { type: 'sync-end', path: '/data/wal' }])).not.toContain('page cache');
});

it.each([
  ['only beside a needless one is not blamed', 'abc', ['bc', 'c'], 'c'],
  ['is tested without those that never began', 'a', [], 'a'],
])('a round that is needed %s', async (_what, fired, failing: string[], blamed) => {
  const faults = [...'abc'].map((label) => ({ label, kind: ROUND, durationUs: 0, params: PLAIN }));
  const records = faults.slice(0, fired.length).map((each, atUs) => {
    const event = { type: 'fault', hosts: [N1], fault: each };
    return { atUs, kind: RECORD.fault, host: N1, c: labelKey(each as never), text: '', event };
  });
  const finding = { property: 'INV-ALWAYS', site: 'a check', args: {}, atUs: 9 };
  const run = async (plan: { faults: typeof faults }) => {
    const faultsFired = plan.faults.map(({ label }) => label);
    const findings = failing.includes(faultsFired.join('')) ? [finding] : [];
    const verdict = findings.length > 0 ? 'failed' : 'passed';
    return { records, result: { plan, faultsFired, findings, verdict, commands: [] } };
  };
  const recorded = await run({ faults, alerts: null, operator: null } as never);
  const own = { ...system, narrator: undefined, faults: [ROUND_KIND] };
  const check = await checkFaults(own as never, recorded as never, finding, run as never, false);
  expect([[...check.needed!], check.faults!.map(({ label }) => label)]).toEqual([[blamed], [blamed]]);
});

it.each(['', 'WARN ', '|7|db|INFO|'])('the first new line after a fault is whole, with the level "%s"', (level) => {
  const cause = `the database in the folder of the first shard stays shut, as record 27 has ${'a long '.repeat(9)}gap`;
  const text = explained('INV-NO-EXCEPTION', 'fatal-exit: db', { on: 'n1', error: 'giving up' }, [
    prints(1, N1, 'starting as process 7'),
    ...restarts(300, N1),
    ...['starting as process 8', level + cause, 'giving up'].map((line) => prints(351, N1, line)),
    [352, N1, { type: 'exit' }],
  ]);
  expect(text).toContain(cause);
  expect(text).not.toContain('starting as');
});

it('a node that stays behind has its first new line', () => {
  const said = prints(400, N2, 'the flusher has ended');
  expect(lagAfter(fault(300, N2, 'disk.no-space'), said)).toContain('n2: "the flusher has ended"');
});

it("the stack of a child that has crashed does not stand under its parent's assertion", () => {
  const args = { on: 'n1', error: 'Assertion failed', crashStack: 'write_snapshot', reporterStack: 'poll_snapshot' };
  expect(explained('INV-NO-EXCEPTION', 'crash', args, [[100, N1, { type: 'exit' }]])).toContain(
    'It failed in poll_snapshot.\nJust before, another of its processes had crashed in write_snapshot.',
  );
});

const crashAfter = (...rows: Row[]): string =>
  explained('INV-NO-EXCEPTION', 'panic', { on: 'n2', error: 'conflict' }, [...rows, [9_000, N2, { type: 'exit' }]]);

it('a leader with a log of an older term is shown with its voter, although later elections were sound', () => {
  const text = crashAfter(
    ...leads(100, N2, 1, { op: 9 }),
    ...leads(900, N1, 2, { op: 6 }),
    state(950, N1, 'leader', 2, 6, { op: 6 }),
    state(960, N3, 'follower', 2, 6, { op: 6 }),
    prints(1_990, N3, 'INFO voted for n2 in term 3'),
    ...leads(2_000, N2, 3, { op: 10 }),
    ...[4, 5, 6].flatMap((term) => leads(1_000 * term, N3, term, { op: 10 + term })),
  );
  expect(text).toMatch(
    /n3: "voted for n2 in term 3" {2}<- last seen at 6 in term 2\n.*n2: leads in term 3 .*<- a log of term 1/,
  );
});

it('a crash has the tail that its node has put into a snapshot before any newer value came', () => {
  const rows = [...leads(50, N2, 1), writes(100, N2, 'v100'), outcome(600, 'v100', false), ...leads(900, N1, 2)];
  expect(crashAfter(...rows, snapshot(8_000, 'v100'))).toMatch(
    /It put v100 into a snapshot.*writes v100 to wal {2}<- on this node alone.*writes v100 to snap {2}<- as if committed/s,
  );
  expect(crashAfter(...rows)).not.toContain('alone');
});

it('a snapshot with a value that is new to its node is a step with its function, and any other is not', () => {
  const stored = (value: string): Row => writes(8_000, N2, value, [at('put', 3), at('handle_snapshot', 9)]);
  const rows = [
    writes(100, N2, 'v100'),
    writes(200, N1, 'v101'),
    outcome(210, 'v100', true),
    outcome(220, 'v101', true),
  ];
  expect(crashAfter(...rows, stored('v101'))).toContain(
    'n2: writes a snapshot, in handle_snapshot  store.c:9  <- its first write of v101',
  );
  expect(crashAfter(...rows, stored('v100'))).not.toContain('snapshot');
});

it('the first new line is neither about a peer nor one that the cluster has got over before', () => {
  const text = lagAfter(
    fault(110, N3, 'process.pause'),
    prints(120, N3, 'INFO the log was rotated'),
    fault(150, N2, 'disk.no-space'),
    ...['connection closed by peer', 'INFO the log was rotated', 'the flusher has ended'].map((line) =>
      prints(400, N2, line),
    ),
  );
  expect(text.match(/".*"/g)).toEqual(['"the flusher has ended"']);
});

it('a duplicate has the node that first wrote it twice, with a function whose name overfills the line', () => {
  const text = explained('INV-WORKLOAD', 'duplicated', { problem: 'k1 holds a value twice' }, [
    ...contradiction(N1, N3).filter(([, , { isWrite }]) => !isWrite),
    writes(1_500, N3, 'v101', [at('appendAndCheckTheEntryOfTheLeader', 7)]),
    [3_000, -1, { type: 'duplicate', value: 'v101' }],
  ]);
  expect(text).toMatch(
    /n1: writes v101 to wal\n.*n3: writes v101 to wal, in append\w+ {2}store.c:7 {2}<- a second time/s,
  );
});

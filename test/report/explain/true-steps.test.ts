/** Steps that were once false or missing. `explained` checks each step against the events. */
import { expect, it } from 'vitest';
import { recipeOf } from '../../../src/replicated/explain/listings/standard-tools.ts';
import { messageIn } from '../../../src/replicated/explain/printed.ts';
import { unfoundedSteps } from '../../support/true-steps.ts';
import {
  at,
  CLIENT,
  contradiction,
  explained,
  explanationOf,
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
  writes,
} from './traces.ts';

const ALL = ['n1', 'n2', 'n3'];
const LOST = ['INV-WORKLOAD', 'lost', { problem: 'v101 is gone' }] as const;
const loses = (ms: number, host: number, path: string): Row => [
  ms,
  host,
  { type: 'loss', undone: { change: 'write', path } },
];
const maps = (host: number): Row => [1, host, { type: 'mapping', file: '/data/log' }];
const answer = (ms: number, op: string, node: string, error?: string): Row => [
  ms,
  CLIENT,
  {
    type: 'outcome',
    op,
    node,
    isOk: !error,
    callUs: ms * 1_000,
    label: [`${op} on ${node}`, 'unknown outcome'],
    text: `has an unknown outcome: ${error}`,
  },
];

it.each([
  ['another node', { host: N2 }],
  ['another time', { atUs: 2_000 }],
  ['another value', { text: 'writes v102 to wal' }],
  ['another kind of event', { text: 'sends to n2' }],
  ['a meaning that no event has', { text: 'receives a snapshot' }],
])('the check of steps rejects %s', (_what, change) => {
  const run = { records: [{ atUs: 1_000, host: N1, event: writes(1, N1, 'v101')[2] }], nameOf: String };
  const step = { atUs: 1_000, host: N1, text: 'writes v101 to wal' };
  const counts = [step, { ...step, ...change }].map(
    (each) => unfoundedSteps({ steps: [each] } as never, run as never).length,
  );
  expect(counts).toEqual([0, 1]);
});

it('two leaders get the hint at ballots only if no node has restarted, and a fallen term is a step', () => {
  const args = { on: 'n2', term: 1, hint: 'for Paxos' };
  const after = (...rows: Row[]) =>
    explanationOf('INV-ALWAYS', 'one leader in a term', args, [
      ...leads(100, N1, 1),
      state(110, N2, 'follower', 1, 5),
      ...rows,
      ...leads(2_000, N2, 1),
    ]);
  expect(after().brief!.facts[0]).toContain('Paxos');
  expect(JSON.stringify(after(...restarts(500, N3)))).not.toContain('Paxos');
  const { steps } = after(...restarts(500, N2), state(600, N2, 'follower', 0, 0));
  expect(steps).toContainEqual(
    expect.objectContaining({ text: 'reports term 0 after a restart', mark: 'term 1 before' }),
  );
});

it('a wrong state after a power loss has the lost files that its node has read, also in its first report', () => {
  const lost = [loses(500, N2, '/data/metrics'), loses(500, N2, '/data/entries'), loses(500, N3, '/data/other')];
  const rows: Row[] = [
    ...restarts(500, N2),
    ...lost,
    [560, N2, { type: 'lookup', path: '/data/entries' }],
    state(600, N2, 'follower', 1, 5),
  ];
  for (const earlier of [[], [state(100, N2, 'follower', 1, 5)]]) {
    const text = explained('INV-ALWAYS', 'commit_number <= op_number', { on: 'n2' }, [...earlier, ...rows]);
    expect(text.match(/n\d: (loses .*|power loss)/g)).toEqual(['n2: power loss', 'n2: loses a write to entries']);
  }
});

it('a rename that a power loss has undone is followed by that step', () => {
  const rename = { path: '/data/7.snap', to: '/data/db' };
  const text = explained('INV-WORKLOAD', 'replicas differ', { problem: 'k1 differs on n1 and n2' }, [
    [400, N1, { type: 'rename', ...rename }],
    ...restarts(500, N1),
    [500, N1, { type: 'loss', undone: { change: 'rename', ...rename } }],
    [560, N1, { type: 'lookup', path: '/data/db' }],
    [900, -1, { type: 'course', atUs: 900_000, words: 'the dumps differ' }],
  ]);
  expect(text).toMatch(/renames 7.snap to db.*power loss;.*n1: the power loss undoes the rename of 7.snap to db/s);
});

it('nothing is called unwritten on a node that has mapped a file', () => {
  const rows = [
    ...leads(100, N1, 1),
    sends(1_003, N2, N1),
    ...restarts(2_000, N2),
    loses(2_000, N2, '/data/log'),
    ...contradiction(N1),
  ];
  expect(explained(...LOST, rows)).toMatch(/wrote v101 to no file.*not written/s);
  const text = explained(...LOST, [maps(N2), ...rows]);
  expect(text).toMatch(/through a mapping.*v101 not durable.*n2: loses a write to log/s);
  expect(text).not.toMatch(/no file|not written/);
  expect(explained(...LOST, [[1_002, N2, { type: 'write', path: '/data/log', values: [] }], ...rows])).toMatch(
    /writes do not show.*v101 not durable/s,
  );
  const elected = [...leads(100, N1, 1), ...leads(2_000, N2, 2), ...contradiction(N1, N3)];
  expect(explained(...LOST, elected)).toContain('without v101');
  expect(explained(...LOST, [maps(N2), ...elected])).not.toContain('without v101');
});

it('where the disks show no values, only the loss of a file that may have had the value makes it a matter of the disks', () => {
  const unseen = contradiction().map(
    ([ms, host, event]): Row => [ms, host, { words: '', ...event, areOthersUnseen: true }],
  );
  const loss: Row = [2_000, N2, { type: 'loss', undone: { change: 'write', path: '/data/log' } }];
  expect(explained(...LOST, [maps(N2), loss, ...unseen])).toContain('v101 was durable on 0 of 4 disks');
  for (const rows of [[loss], [maps(N2)]]) expect(explained(...LOST, [...rows, ...unseen])).not.toContain('disks');
});

it('an answer that has outlived its node comes before the power loss', () => {
  const packet: Row = [1_008, N1, { type: 'send-packet', from: CLIENT << 8 }];
  expect(explained(...LOST, [packet, ...restarts(1_009, N1), ...contradiction()])).toMatch(
    /1008 n1: acknowledges v101.*1009 n1: power loss/s,
  );
});

it("a change of voters is one of a node's own list, at its time", () => {
  const text = explained('INV-RECOVERS', 'nodes converge', { pending: 'n3 lags' }, [
    ...leads(100, N3, 1, { voters: ALL }),
    state(1_000, N3, 'leader', 1, 5, { voters: ['n2', 'n3'] }),
    ...leads(1_500, N1, 2, { voters: ALL }),
    state(7_000, N1, 'leader', 2, 9, { voters: ALL }),
    state(7_100, N3, 'leader', 1, 5, { voters: ['n2', 'n3'], op: 9 }),
  ]);
  expect(text.match(/.*has the voters.*/g)).toEqual(['1000 n3: has the voters n2 n3 (before: n1 n2 n3)']);
});

it('wrong voters have the changes that concern the disputed node', () => {
  const args = { on: 'n2', pending: 'n1 and n2 differ', disputed: 'n3' };
  const text = explained('INV-RECOVERS', 'voters agree', args, [
    ...leads(100, N1, 1, { voters: ALL }),
    state(110, N2, 'follower', 1, 5, { voters: ALL }),
    state(600, N2, 'follower', 1, 5, { voters: ['n1', 'n2'] }),
    fault(500, N3, 'action.remove'),
    answer(700, 'action', 'n3', 'no answer'),
    answer(800, 'action', 'n1', 'busy'),
    ...restarts(8_000, N1),
  ]);
  expect(text).toMatch(
    /500 n3: .*remove.*600 n2: has the voters n1 n2 .*700 client: action on n3: unknown outcome, "no answer"/s,
  );
  expect(text).not.toContain('busy');
});

it('unanswered final reads have the last error of each node that has not served one since', () => {
  const text = explained('INV-RECOVERS', 'no-final-read', {}, [
    outcome(100, 'v100', true),
    ...['old', 'the index is closed'].map((error, nth) => answer(1_000 + nth, 'read', 'n1', error)),
    answer(1_100, 'read', 'n2', 'no leader'),
    answer(1_200, 'read', 'n3', 'starting'),
    answer(1_300, 'read', 'n3'),
  ]);
  expect(text.match(/".*"/g)).toEqual(['"the index is closed"', '"no leader"']);
});

it("a node's own snapshot is no step, although a digit follows a value in its log, or it maps that log", () => {
  const after = (...rows: Row[]): string =>
    explained('INV-NO-EXCEPTION', 'panic', { on: 'n2', error: 'conflict' }, [
      writes(90, N1, 'v101'),
      outcome(200, 'v101', true),
      ...rows,
      writes(8_000, N2, 'v101', [at('make_snapshot', 9)]),
      [9_000, N2, { type: 'exit' }],
    ]);
  expect(after()).toContain('writes a snapshot');
  for (const row of [writes(100, N2, 'v10172'), maps(N2)]) expect(after(row)).not.toContain('snapshot');
});

it('a wrong clock is a step only if a further run has needed it', () => {
  const rows = [...leads(100, N2, 1), fault(2_000, N2, 'clock.step'), ...contradiction(N1, N2, N3)];
  const clocks = (needed?: Set<string>) =>
    explanationOf(
      'INV-WORKLOAD',
      'not linearizable',
      { problem: 'v100 is stale' },
      rows,
      needed && { needed },
    ).steps.filter(({ text }) => text.includes('clock'));
  expect([clocks(), clocks(new Set(['round/2000']))]).toMatchObject([[], [{ mark: 'needed' }]]);
});

it('or if its node has answered as the leader after the election of another', () => {
  const elections = [...leads(100, N2, 1), ...leads(900, N1, 2)];
  const rows = [...elections, fault(2_000, N2, 'clock.step'), ...contradiction(N1, N2, N3)];
  const { steps } = explanationOf('INV-WORKLOAD', 'not linearizable', { problem: 'v100 is stale' }, rows);
  expect(steps.filter(({ text }) => text.includes('clock'))).toMatchObject([{ host: N2 }]);
});

it('each of several sleeping threads has its own end, and one that woke long before is no step', () => {
  const sleeps = (fromMs: number, toMs: number, name: string): Row[] => [
    [fromMs, N2, { type: 'sleep', operation: 'lock', stack: [at(name, 1)] }],
    [toMs, N2, { type: 'wake', operation: 'lock', stack: [at(name, 1)] }],
  ];
  const rows = [...sleeps(100, 200, 'first'), ...sleeps(300, 600, 'second'), ...sleeps(500, 2_500, 'fill')];
  const text = explained('INV-WORKLOAD', 'not linearizable', { problem: 'v100 is stale' }, [
    ...rows,
    ...contradiction(N1, N2, N3),
  ]);
  expect(text.match(/.*thread.*/g)).toEqual([
    expect.stringMatching(/^500 n2: a thread falls asleep, in fill/),
    expect.stringMatching(/^2500 n2: the thread wakes up, in fill/),
  ]);
});

it('a recipe with strace says how to spell a path, and ends strace after a kill', () => {
  const noteOf = (call: string): string =>
    recipeOf({ kind: 'process.crash-in-call', params: { call, when: 'after' } }).note!;
  expect(noteOf('unlink')).toMatch(/stop strace.*Spell FILE/);
  expect(noteOf('write')).not.toContain('Spell');
  expect(recipeOf({ kind: 'clock.skew', params: { ms: -500 } }).commands.join()).toMatch(/now -0.5 .*now \+0.5 /);
});

it.each([
  [
    ['org.raft.State.lambda$close', 'org.raft.Log$Worker.close', 'Server.main'],
    'State.lambda$close < Log$Worker.close < Server.main',
  ],
  [['example.com/raft.(*Log).close', 'raft::Log::open', 'main.main'], 'close < open < main'],
])('a crash in %j has the classes of Java, and no packages', (stack, callers) => {
  const args = { on: 'n1', error: 'the log is closed', crashStack: stack.join('\n') };
  const text = explained('INV-NO-EXCEPTION', 'crash', args, [[100, N1, { type: 'exit' }]]);
  expect(text).toContain(`It failed in ${callers}.`);
});

it('a crash has its line, and no step that quotes its stack', () => {
  const args = { on: 'n1', error: 'panic: no log.', crashStack: 'raft.(*Server).restore' };
  const rows = (site: string): Row[] => [
    prints(98, N1, 'error: raft.(*Server).restore() has found no log'),
    prints(99, N1, 'example.com/raft.(*Server).restore(0x17ae021e8200)'),
    [100, N1, { type: 'crash', site }],
  ];
  const text = explained('INV-NO-EXCEPTION', 'crash', args, rows('raft.go:408'));
  expect(text).toMatch(/has found no log"\n100 n1: fails: "panic: no log." {2}raft.go:408\n/);
  expect(explained('INV-NO-EXCEPTION', 'crash', args, rows('store'))).toContain('fails: "panic: no log."\n');
  expect(explanationOf('INV-NO-EXCEPTION', 'crash', args, rows('store')).headline).toContain('no log. It failed');
});

it('two lost writes to one file give one sentence', () => {
  const text = explained('INV-NO-EXCEPTION', 'panic', { on: 'n1', error: 'is the wal lost?' }, [
    writes(100, N1, 'v100'),
    [101, N1, { type: 'stop', cause: 'crash' }],
    [150, N1, { type: 'start' }],
    [150, N1, { type: 'restart' }],
    ...restarts(300, N1),
    loses(300, N1, '/data/wal'),
    loses(300, N1, '/data/wal'),
    [351, N1, { type: 'lookup', path: '/data/wal' }],
    sends(360, N1, N2),
    [400, N1, { type: 'exit' }],
  ]);
  expect(text.match(/had no finished fsync/g)).toHaveLength(1);
});

it.each([
  ['/index-1949cf8c6b5b557f/log.rs', '/index-1949.../log.rs'],
  ['wal/s000012 or s000013.log of T000014', 'wal/s000012 or s000013.log of T000014'],
  ['tablet t000014', 'tablet t14'],
])('a shortened line names no other file: %s', (line, shown) => {
  expect(messageIn(line)).toBe(shown);
});

it('dumps that differ without a leader may only lag', () => {
  const textWith = (role: string): string =>
    explained('INV-WORKLOAD', 'replicas differ', { problem: 'k1 differs on n1 and n2' }, [
      ...[N1, N2, N3, N4].map((host) => state(500, host, host === N1 ? role : 'follower', 9, 5)),
      [900, -1, { type: 'course', atUs: 900_000, words: 'the dumps differ' }],
    ]);
  expect(textWith('candidate')).toContain('may only have lagged');
  expect(textWith('leader')).not.toContain('may only have lagged');
});

it('a loss is shown with its power loss, even if another run fails without that', () => {
  const rows: Row[] = [
    ...restarts(2_000, N2),
    loses(2_000, N2, '/data/entries'),
    state(2_100, N2, 'follower', 1, 5, { op: 3 }),
  ];
  const check = { needless: new Set(['round/2000']) };
  const text = explained('INV-ALWAYS', 'commit_number <= op_number', { on: 'n2' }, rows, check);
  expect(text).toMatch(/n2: power loss.*n2: loses a write to entries/s);
});

it('a winner that lacks several values is told by the one of the symptom', () => {
  const later = [writes(1_500, N1, 'v102'), outcome(1_510, 'v102', true)];
  const rows = [...leads(100, N1, 1), ...leads(2_000, N2, 2), ...contradiction(N1, N3), ...later];
  expect(explained(...LOST, rows)).toContain('without v101');
  expect(explained(...LOST, [...rows, writes(1_002, N2, 'v101')])).toContain('without v102');
});

it.each([
  ['has caught up since its last poll', [], 40, false],
  ['has got only the last committed entry since', [], 10, false],
  ['was still seen with that log in a later term', [state(1_900, N2, 'candidate', 3, 5, { op: 9 })], 40, true],
  ['leads with that log', [], 9, true],
])('a log is called old only if the states show that: a winner that %s', (_, seen, op, isOld) => {
  const text = explained('INV-NO-EXCEPTION', 'panic', { on: 'n2', error: 'conflict' }, [
    state(100, N2, 'follower', 1, 5, { op: 9 }),
    ...leads(900, N1, 2, { op: 9 }),
    state(950, N1, 'leader', 2, 10, { op: 10 }),
    ...seen,
    ...leads(2_000, N2, 3, { op }),
    [3_000, N2, { type: 'exit' }],
  ]);
  expect(text.includes('won with a log that had ended at 9')).toBe(isOld);
});

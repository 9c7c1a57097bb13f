/** What an exit, a stall, a reported state and a round show, from traces whose records have events and no words. */
import { expect, it } from 'vitest';
import { ROUND } from '../../../src/plan/rounds.ts';
import { groupedByCause } from '../../../src/report/causes.ts';
import { linesBelow } from '../../../src/report/explanation.ts';
import {
  at,
  explained,
  explanationOf,
  leads,
  N1,
  N2,
  N3,
  outcome,
  prints,
  type Row,
  restarts,
  state,
  writes,
} from './traces.ts';

const fails = (ms: number, call: string, errno: string, file = ''): Row => [
  ms,
  N1,
  { type: 'failed-call', call, errno, file, reason: '', stack: [at('std::bind', 1), at('listen_on', 24)] },
];

const exitAfter = (ending: object, ...rows: Row[]): string =>
  explained('INV-NO-EXCEPTION', 'fatal-exit', { on: 'n1', exitedUs: 3_000_000 }, [
    writes(100, N1, 'v101'),
    ...restarts(200, N1),
    ...rows,
    [3_000, N1, { type: 'exit', ...ending }],
  ]);

it('a silent exit has its status and its last failed call, and no write to a file', () => {
  const text = exitAfter({ code: 3 }, fails(2_999, 'bind', 'EADDRINUSE'));
  expect(text).toMatch(/^n1 failed at its start with exit code 3, after bind had failed with EADDRINUSE\./);
  expect(text).toContain(
    '2999 n1: bind fails: EADDRINUSE, in listen_on  store.c:24\n3000 n1: fails with exit code 3\n',
  );
  expect(text).not.toContain('writes');
});

it('an exit with words keeps its signal and its call outside of the quote', () => {
  const text = exitAfter(
    { code: 134, signal: 'SIGABRT' },
    fails(2_998, 'open', 'EACCES', '/data/wal'),
    prints(2_999, N1, 'no'),
  );
  expect(text).toMatch(/open of wal fails: EACCES.*fails with SIGABRT: "no"/s);
});

it('a call that fails all the time does not hide the one that matters', () => {
  const usual = [fails(300, 'epoll_ctl', 'EPERM'), writes(301, N1, 'v102')];
  const last = [
    fails(2_997, 'open', 'EACCES', '/data/wal'),
    fails(2_998, 'epoll_ctl', 'EPERM'),
    prints(2_999, N1, 'no'),
  ];
  const text = exitAfter({ code: 2 }, ...usual, ...last);
  expect(text).toContain('open of wal fails: EACCES');
  expect(text).not.toContain('EPERM');
});

it.each([
  ['long before', [fails(300, 'connect', 'ENETUNREACH')]],
  ['only asked for a folder', [fails(2_998, 'mkdir', 'EEXIST', '/data'), writes(2_999, N1, 'v102')]],
])('a call that has failed %s is no step', (_, rows) => {
  expect(exitAfter({ code: 1 }, ...rows)).not.toMatch(/(connect|mkdir).* fails/);
});

const STALL: Row[] = [
  ...leads(100, N1, 1),
  prints(110, N2, 'tick 1'),
  outcome(200, 'v100', true),
  state(200, N2, 'follower', 1, 5),
  ...restarts(300, N2),
  prints(360, N2, 'opened the log'),
  prints(2_000, N1, 'ERROR cannot read entry 6'),
  prints(3_000, N2, 'waiting for the applier'),
  prints(4_000, N1, 'ERROR the connection to n3 was reset'),
  prints(5_000, N2, 'tick 2'),
  prints(6_000, N2, 'polling'),
  prints(6_000, N3, 'polling'),
];

it("a node that stays behind has the leader's errors, and the plain lines that only it prints", () => {
  const text = explained('INV-RECOVERS', 'nodes converge', { pending: 'n2 lags' }, [
    ...STALL,
    state(9_000, N1, 'leader', 1, 30),
  ]);
  expect(text).toMatch(/n1: "ERROR cannot read entry 6".*n2: "waiting for the applier"/s);
  expect(text).not.toMatch(/tick|polling/);
});

it('a line that a passing run has too is no step of a stall', () => {
  const passing = [[{ event: { type: 'print', line: 'waiting for the applier' } }]] as never;
  const rows = [...STALL, state(9_000, N1, 'leader', 1, 30)];
  expect(explained('INV-RECOVERS', 'nodes converge', { pending: 'n2 lags' }, rows, { passing })).not.toContain(
    'applier',
  );
});

it("an outage has the leader's errors", () => {
  const rows = [...STALL, prints(500, N1, 'WARN slow'), outcome(9_000, 'v101', false)];
  expect(explained('INV-RECOVERS', 'no-progress', { waitedUs: 6e6 }, rows)).toContain(
    'n1: "ERROR cannot read entry 6"',
  );
});

it.each([
  ['no-progress', { waitedUs: 6e6 }, outcome(9_000, 'v101', false)],
  ['nodes converge', { pending: 'n2 lags' }, state(9_000, N1, 'leader', 1, 30)],
])(
  '%s has the lines that a follower and its leader repeat, although a passing run has each once',
  (site, args, end) => {
    const [ofLeader, ofFollower] = ['[WARN] append rejected: peer=n2', '[INFO] installed a snapshot'];
    const loop = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((second) => [
      prints(1_000 * second, N1, ofLeader),
      prints(1_000 * second + 1, N2, ofFollower),
      ...[N1, N2, N3].map((host) => prints(1_000 * second + 2, host, 'polling')),
    ]);
    const passing = [[ofLeader, ofFollower].map((line) => ({ event: { type: 'print', line } }))] as never;
    const text = explained('INV-RECOVERS', site, args, [...STALL, ...loop, end], { passing });
    expect(text).toMatch(
      /n1: "append rejected: peer=n2" +<- \d such lines.*n2: "installed a snapshot" +<- \d such lines/s,
    );
    expect(text).not.toContain('polling');
  },
);

it('a wrong state has the callers of the hook, without the runtime', () => {
  const stack = [at('report', 1), at('raft.(*Node).commitTo', 70), at('runtime.call32', 2), at('raft.step', 90)];
  const rows = [state(100, N2, 'follower', 1, 5), state(200, N2, 'follower', 1, 9, { op: 7, stack })];
  expect(explained('INV-ALWAYS', 'commit_number <= op_number', { on: 'n2' }, rows)).toContain(
    'n2 reported that state from commitTo (store.c:70) < step (store.c:90).',
  );
});

it('the faults of a round are a list with their times, and each step has the states of the nodes', () => {
  const round = { type: 'fault', hosts: [], fault: { label: 'round', kind: ROUND, durationUs: 0, params: {} } };
  const { brief, steps } = explanationOf('INV-RECOVERS', 'nodes converge', { pending: 'n2 lags' }, [
    ...STALL,
    [250, -1, round],
    ...restarts(700, N3),
    state(9_000, N1, 'leader', 1, 30),
  ]);
  expect(brief!.faults).toEqual(['0.300 s n2: power loss; back at 0.350 s', '0.700 s n3: power loss; back at 0.750 s']);
  const loss = steps.find(({ text }) => text.startsWith('power loss'))!;
  expect(linesBelow(loss).at(-1)).toBe('nodes: n1 leader, term 1, commit 5; n2 down; n3 up; n4 up');
});

it.each([
  [1, {}, {}],
  [2, { beginning: 'a' }, { beginning: 'b' }],
  [2, { stack: 'load' }, { stack: 'save' }],
  [2, { isDiskError: true }, {}],
  [2, { headline: 'n1 failed: [withheld]' }, { headline: 'n1 failed: [withheld]' }],
] as const)('failures of two checks with one headline are %i entries with %j and %j', (count, one, other) => {
  const causes = [one, other].map((cause, place) => ({ headline: 'n1 failed.', symptom: `${place}`, ...cause }));
  expect(groupedByCause(causes, (cause) => cause)).toHaveLength(count);
});

import { describe, expect, it } from 'vitest';
import { NEVER_RETURNED } from '../../../src/engine/histories/sequential-model.ts';
import { isAllowance } from '../../../src/engine/histories/workloads/allowances.ts';
import type { Attempt, WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';
import { checkWorkload, type WorkloadKind } from '../../../src/engine/histories/workloads/check.ts';
import { isAnomaly } from '../../../src/engine/histories/workloads/further.ts';

type Step = readonly [input: WorkloadInput, output?: unknown, more?: Partial<Attempt>];
type Case = [name: string, expected: string, steps: Step[], workload?: WorkloadKind];

const UNKNOWN = { outcome: 'unknown', returnSeq: NEVER_RETURNED, returnUs: null } as const;
const [RESTARTED, ELSEWHERE] = [{ process: 2 }, { node: 'n2' }];

/** The steps follow each other, one in each millisecond, on one process. */
function found(workload: WorkloadKind, steps: readonly Step[]): string {
  const history = steps.map(([input, output = null, more], at): Attempt => {
    const times = { callSeq: 2 * at, returnSeq: 2 * at + 1, callUs: 1_000 * at, returnUs: 1_000 * at + 500 };
    return { client: 0, node: 'n1', process: 1, input, output, outcome: 'ok', ...times, ...more };
  });
  const judgement = checkWorkload(workload, history);
  return isAnomaly(judgement) ? judgement.name : 'nothing';
}

function check(usual: WorkloadKind, cases: Case[]): void {
  it.each(cases.map(([name, expected, steps, workload = usual]) => ({ name, expected, steps, workload })))(
    '$name: $expected',
    ({ expected, steps, workload }) => {
      expect(found(workload, steps)).toBe(expected);
      if (isAllowance(expected)) expect(found({ ...workload, allow: [expected] }, steps)).toBe('nothing');
    },
  );
}

const dump = (data: Record<string, string>): Step => [{ op: 'dump' }, Object.entries(data), { isFinal: true }];

describe('a log', () => {
  const appends = [0, 1, 2].map((offset): Step => [{ op: 'append', value: `v10${offset}` }, offset]);
  const read = (from: number, offsets: number[], more = {}): Step => [
    { op: 'read', from },
    offsets.map((offset) => ({ offset, value: `v10${offset}` })),
    more,
  ];
  const [all, trim]: [Step, Step] = [read(0, [0, 1, 2]), [{ op: 'trim', before: 2 }]];
  const commit = (offset: number, more = {}): Step => [{ op: 'commit', offset }, null, more];
  const committed = (offset: number | null, more = {}): Step => [{ op: 'committed' }, offset, more];
  const strict = { kind: 'log', linearizable: true } as const;
  const trimmed = [...appends, trim, read(0, [2])];
  check({ kind: 'log' }, [
    ['ends earlier than before', 'read goes back', [...appends, all, read(2, [])]],
    ['in a new process', 'nothing', [...appends, all, read(2, [], RESTARTED)]],
    ['on another node', 'nothing', [...appends, all, read(2, [], ELSEWHERE)]],
    ['in an overlapping read', 'nothing', [...appends, all, read(2, [], { callSeq: 6 })]],
    ['has a short page', 'nothing', [...appends, all, read(0, [0])]],
    ['was trimmed', 'nothing', [...appends, all, [{ op: 'trim', before: 3 }], read(2, [])]],
    ['lags', 'nothing', [...appends, read(2, [])]],
    ['must not lag', 'stale read', [...appends, read(2, [], ELSEWHERE)], strict],
    ['has an older commit', 'commit goes back', [commit(1), commit(2), committed(2), committed(1)]],
    ['has none', 'commit goes back', [commit(1), committed(1), committed(null)]],
    ['has a late commit', 'nothing', [commit(1, UNKNOWN), commit(2), committed(2), committed(1)]],
    ['has an older commit after a restart', 'nothing', [commit(1), commit(2), committed(2), committed(1, RESTARTED)]],
    ['must have the newest commit', 'stale read', [commit(1), commit(2), committed(1)], strict],
    ['keeps trimmed entries', 'nothing', [...appends, trim, all]],
    ['until the end', 'trimmed entry stays', [...appends, trim, all, read(3, [], { isFinal: true })]],
    ['has them again', 'trimmed entry is back', [...trimmed, all]],
    ['while it replays its log', 'nothing', [...trimmed, read(0, [0, 1, 2], RESTARTED)]],
    [
      'at the end',
      'trimmed entry is back',
      [...trimmed, read(0, [0, 1, 2], RESTARTED), read(3, [], { isFinal: true })],
    ],
    [
      'has a right dump',
      'nothing',
      [...appends, dump({ 8: 'v100', 9: 'v101', 10: 'v102', last: 'v102', format: 'v2' })],
    ],
    ['has a digest', 'nothing', [...appends, dump({ hash: 'f3a9', last: 'v102' })]],
    ['has dropped trimmed entries', 'nothing', [...appends, trim, dump({ 2: 'v102' })]],
    ['lacks an entry', 'lost in a dump', [...appends, dump({ 0: 'v100', 2: 'v102' })]],
    ['in one text', 'lost in a dump', [...appends, dump({ log: '["v100","v102x9f"]' })]],
    ['has a further value', 'invented in a dump', [...appends, dump({ log: 'v100 v101 v102 v0' })]],
    ['has junk', 'invented in a dump', [...appends, dump({ 0: 'v100', 1: 'v101', 2: 'v102', 3: 'junk' })]],
    ['has one twice', 'duplicated in a dump', [...appends, dump({ 0: 'v100', 1: 'v101', 2: 'v101', 3: 'v102' })]],
    ['has another order', 'reordered in a dump', [...appends, dump({ 0: 'v100', 1: 'v102', 2: 'v101' })]],
  ]);
});

describe('a set', () => {
  const adds = ['v101', 'v102'].map((value): Step => [{ op: 'add', value }]);
  const list = (values: string[], more = {}): Step => [{ op: 'list' }, values, more];
  check({ kind: 'set' }, [
    ['shrinks', 'read goes back', [...adds, list(['v101']), list(['v102'])]],
    ['in a new process', 'nothing', [...adds, list(['v101']), list([], RESTARTED)]],
    ['must not lag', 'stale read', [...adds, list(['v101'])], { kind: 'set', linearizable: true }],
    ['has a value twice', 'repeated value', [...adds, list(['v101', 'v101'])]],
    ['has a right dump', 'nothing', [...adds, dump({ v101: 'v101', v102: 'v102' })]],
    ['lacks a name', 'lost in a dump', [...adds, dump({ v102: 'yes' })]],
    [
      'has a refused value',
      'invented in a dump',
      [...adds, [{ op: 'add', value: 'v103' }, null, { outcome: 'not-done' }], dump({ all: 'v101,v102,v103' })],
    ],
  ]);
});

describe('keys', () => {
  const put = (key: string, value: string, more = {}): Step => [{ op: 'put', key, value }, null, more];
  const puts = [put('k1', 'v101'), put('k2', 'v102'), put('k1', 'v103')];
  const remove: Step = [{ op: 'delete', key: 'k2' }];
  const lease: Step = [{ op: 'lease', key: 'lease1', value: 'v101' }];
  const refusal = (more = {}): Step => [{ op: 'renew', key: 'lease1' }, false, more];
  check({ kind: 'key-value', leaseMs: 100 }, [
    ['have a right dump', 'nothing', [...puts, dump({ k1: 'v103', k2: 'v102' })]],
    [
      'with a write without an answer',
      'nothing',
      [put('k1', 'v100', UNKNOWN), ...puts, dump({ k1: 'v100', k2: 'v102' })],
    ],
    ['as a log of changes', 'nothing', [...puts, remove, dump({ 1: 'k1=v101', 2: 'k2=v102', 3: 'k1=v103', 4: 'k2=' })]],
    ['without a deleted key', 'nothing', [...puts, remove, dump({ k1: 'v103' })]],
    ['have an old value', 'stale in a dump', [...puts, dump({ k1: 'v101', k2: 'v102' })]],
    ['have a deleted key', 'stale in a dump', [...puts, remove, dump({ k1: 'v103', k2: 'v102' })]],
    ['lack a key', 'lost in a dump', [...puts, dump({ k1: 'v103' })]],
    ['have swapped values', 'invented in a dump', [...puts, dump({ k1: 'v102', k2: 'v103' })]],
    ['refuse to renew a live lease', 'renewal refused', [lease, refusal()]],
    ['or one that may have ended', 'nothing', [lease, refusal({ returnUs: 100_000 })]],
  ]);
});

describe('a lock', () => {
  const acquire = (owner: string, output: unknown, more = {}): Step => [{ op: 'acquire', owner }, output, more];
  const used: Step[] = [acquire('o101', 1), [{ op: 'release', owner: 'o101' }]];
  const refusal: Step = [{ op: 'renew', owner: 'o101' }, false];
  const later = (steps: Step[]) =>
    steps.map(([input, output]): Step => [input, output, { callUs: 200_000, returnUs: 200_000 }]);
  const lost = acquire('o98', null, UNKNOWN);
  const refusedAt = (...times: number[]) =>
    times.map((ms) => acquire(`o${ms}`, false, { callUs: 1_000 * ms, returnUs: 1_000 * ms, calmSinceUs: 10_000 }));
  check({ kind: 'lock', leaseMs: 100, renew: true }, [
    ['is refused while it is free', 'lock refused', [...used, acquire('o102', false)]],
    ['after an owner has walked away', 'nothing', [...used, acquire('o102', 2), acquire('o103', false)]],
    [
      'and another has had it',
      'lock refused',
      [acquire('o100', 0), ...later(used), ...later([acquire('o102', false)])],
    ],
    ['while a request is lost', 'nothing', [...used, acquire('o102', null, UNKNOWN), acquire('o103', false)]],
    [
      'more often than lost requests explain',
      'lock refused',
      [acquire('o99', null, UNKNOWN), acquire('o100', false), ...used, acquire('o102', false)],
    ],
    [
      'although it was granted in a calm after the lost request',
      'lock refused',
      [lost, acquire('o102', 2, { calmSinceUs: 500 }), [{ op: 'release', owner: 'o102' }], acquire('o103', false)],
    ],
    ['for a lease after lost requests', 'nothing', [...used, lost, lost, ...refusedAt(200, 1_000)]],
    ['for much longer', 'lock expires late', [...used, lost, lost, ...refusedAt(200, 1_350)]],
    ['while another is under way', 'nothing', [...used, acquire('o102', false, { returnSeq: 9 }), acquire('o103', 2)]],
    ['is not renewed', 'renewal refused', [used[0]!, refusal]],
    ['after its release', 'nothing', [...used, refusal]],
    ['has its last owner in the dump', 'nothing', [...used, dump({ holder: 'o101' })]],
    ['has an earlier one', 'stale in a dump', [...used, acquire('o102', 2), dump({ holder: 'o101' })]],
  ]);
});

describe('lists', () => {
  const appends = ['v101', 'v102'].map(
    (value): Step => [{ op: 'transact', steps: [{ op: 'append', key: 'k1', value }] }, [null]],
  );
  const read = (values: string[], more = {}): Step => [
    { op: 'transact', steps: [{ op: 'read', key: 'k1' }] },
    [values],
    more,
  ];
  const all = [...appends, read(['v101', 'v102'])];
  check({ kind: 'transactions', isolation: 'serializable' }, [
    ['shrink', 'read goes back', [...all, read(['v101'])]],
    ['on another node', 'nothing', [...all, read(['v101'], ELSEWHERE)]],
    ['have a right dump', 'nothing', [...all, dump({ k1: 'v101,v102' })]],
    ['lack a value', 'lost in a dump', [...all, dump({ k1: 'v101' })]],
    ['have another order', 'reordered in a dump', [...all, dump({ k1: 'v102,v101' })]],
  ]);
});

describe('a watch', () => {
  const writes: Step[] = [
    [{ op: 'put', key: 'k1', value: 'v101' }, 1],
    [{ op: 'lease', key: 'lease1', value: 'v102' }],
    [{ op: 'get', key: 'lease1' }, null],
    [{ op: 'put', key: 'k1', value: 'v103' }, 4],
  ];
  const EVENTS = [
    { key: 'k1', value: 'v101' },
    { key: 'lease1', value: 'v102' },
    { key: 'lease1', value: null },
    { key: 'k1', value: 'v103' },
  ];
  const poll = (watcher: string, from: number, ...revisions: number[]): Step => [
    { op: 'poll', watcher, from },
    revisions.map((revision) => ({ revision, ...EVENTS[revision - 1] })),
  ];
  const whole = [...writes, poll('w1', 1, 1, 2, 3, 4)];
  check({ kind: 'key-value', leaseMs: 1, revisions: true, watch: true }, [
    ['delivers a lease', 'nothing', whole],
    [
      'ends a lease that lives',
      'ended lease is back',
      [...writes.slice(0, 2), poll('w1', 1, 1, 2, 3), [{ op: 'get', key: 'lease1' }, 'v102']],
    ],
    ['skips its end', 'watch skips a lease', [...writes, poll('w1', 1, 1, 2, 4)]],
    ['skips it on one node', 'watch skips a lease', [...whole, poll('w2', 1, 1, 4)]],
    ['delivers its end twice', 'watch goes back', [...writes, poll('w1', 1, 1, 2, 3, 3, 4)]],
    ['delivers it late', 'watch goes back', [...writes, poll('w1', 1, 1, 2, 4, 3)]],
    ['delivers another value', 'watch invents', whole.with(1, [{ op: 'lease', key: 'lease1', value: 'v100' }])],
    ['begins after it', 'nothing', [...whole, poll('w2', 4, 4)]],
    ['has not come to its end', 'nothing', [...writes, poll('w1', 1, 1, 2)]],
    ['has only the other keys', 'nothing', [...writes, poll('w1', 1, 1, 4)]],
    ['skips a put before it', 'watch skips a put', [...writes, poll('w1', 1, 2), poll('w1', 3, 3, 4)]],
  ]);
});

/** The times of an operation that takes half a millisecond. With `calmMs`, nothing has disturbed the cluster since then. */
const at = (ms: number, calmMs: number | null = 0): Partial<Attempt> => ({
  callUs: 1_000 * ms,
  returnUs: 1_000 * ms + 500,
  epoch: 0,
  ...(calmMs !== null && { calmSinceUs: 1_000 * calmMs }),
});

describe('a queue', () => {
  const QUEUE = { kind: 'queue', redeliveryMs: 500 } as const;
  const enqueue = (value: string): Step => [{ op: 'enqueue', value }, null, at(0)];
  const gets = (value: string, times: object): Step => [{ op: 'receive' }, { value }, times];
  const nothing = (times: object): Step => [{ op: 'receive' }, null, times];
  const acknowledge = (ms: number): Step => [{ op: 'acknowledge', message: 'v1' }, null, at(ms)];
  const refusal = (times: object): Step => [{ op: 'acknowledge', message: 'v1' }, false, times];
  const taken = [enqueue('v1'), gets('v1', at(10))];
  const [early, late] = [acknowledge(20), acknowledge(600)].map((step) => [...taken, step, gets('v1', at(700))]);
  const sqs = { ...QUEUE, allow: ['outdated receipt'] } as const;
  check(QUEUE, [
    ['refuses a current receipt', 'acknowledgement refused', [...taken, refusal(at(20))]],
    ['or an old one', 'nothing', [...taken, refusal(at(600))]],
    ['or one from before a fault', 'nothing', [...taken, refusal(at(20, 15))]],
    ['or a second acknowledgement', 'nothing', [...taken, acknowledge(15), refusal(at(20))]],
    ['delivers twice', 'duplicated', [...taken, gets('v1', at(20))]],
    ['a little early', 'nothing', [...taken, gets('v1', at(500))]],
    ['under a fault', 'duplicated', [...taken, gets('v1', at(20, null))]],
    ['and may', 'nothing', [...taken, gets('v1', at(20, null))], { ...QUEUE, allow: ['duplicated under faults'] }],
    ['after a restart', 'nothing', [...taken, gets('v1', { ...at(20, null), epoch: 1 })]],
    [
      'against its promise',
      'duplicated',
      [...taken, gets('v1', { ...at(20, null), epoch: 1 })],
      { ...QUEUE, exclusive: true },
    ],
    ['redelivers late', 'late delivery', [...taken, nothing(at(600)), nothing(at(2_200)), gets('v1', at(5_000))]],
    ['has one empty answer', 'nothing', [...taken, nothing(at(2_200)), gets('v1', at(5_000))]],
    [
      'restarts its timer',
      'nothing',
      [...taken, nothing(at(600)), nothing(at(3_000, 2_000)), gets('v1', at(3_100, 2_000))],
    ],
    [
      'holds a message back behind another',
      'nothing',
      [
        ...taken,
        enqueue('v2'),
        nothing(at(505)),
        gets('v1', at(1_900)),
        nothing(at(2_200)),
        acknowledge(2_300),
        gets('v2', at(2_400)),
      ],
    ],
    ['ignores a late acknowledgement', 'resurrected message', late!],
    ['and may do so', 'nothing', late!, sqs],
    ['ignores a prompt one', 'resurrected message', early!, sqs],
  ]);
});

describe('a lease', () => {
  const lease: Step = [{ op: 'lease', key: 'lease1', value: 'v1' }, null, at(0)];
  const get = (value: string | null, times: object): Step => [{ op: 'get', key: 'lease1' }, value, times];
  const gone = get(null, at(9_000));
  check({ kind: 'key-value', leaseMs: 500 }, [
    ['lasts too long', 'lease ends late', [lease, get('v1', at(600)), get('v1', at(2_200)), gone]],
    ['is renewed by an election', 'nothing', [lease, get('v1', at(600)), get('v1', at(3_600, 3_000)), gone]],
    [
      'is renewed',
      'nothing',
      [lease, get('v1', at(600)), [{ op: 'renew', key: 'lease1' }, true, at(1_900)], get('v1', at(2_200)), gone],
    ],
  ]);
});

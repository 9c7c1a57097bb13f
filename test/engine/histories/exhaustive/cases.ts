/** Each workload, with the operations of its small histories and the store that may answer them. */
import type { Attempt, ListStep, WorkloadInput } from '../../../../src/engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../../../src/engine/histories/workloads/check.ts';
import type { Isolation } from '../../../../src/engine/histories/workloads/transactions.ts';
import { type Stream, stream } from '../../../../src/sim/random.ts';
import { type Inputs, smallHistory } from './histories.ts';
import { isEachAnswerPossible, keysWithRevisions, plainKeys } from './keys.ts';
import { LEASE_MS, leasedKey, lock, strictLeasedKey, strictLock, withEarlyReleasesOpen } from './leases.ts';
import { commits, log, partitioned, set, strictLog, strictSet } from './logs.ts';
import { isPossible, range, type Specification } from './search.ts';
import { transactions, valuesReadBy } from './transactions.ts';

export interface Case {
  readonly workload: WorkloadKind;
  readonly inputs: Inputs;
  store(history: readonly Attempt[]): Specification<unknown>;
  /** The store that the workload demands without its `allow`. */
  strictStore?(history: readonly Attempt[]): Specification<unknown>;
  /** A store with weaker promises, which answers half of the histories. */
  readonly weaker?: Specification<unknown>;
  readonly sizeMax?: number;
  /** Whether an impossible history is one of those that docs/reference/evidence.md says that the checker leaves out. */
  isLeftOut?(history: readonly Attempt[]): boolean;
}

const recent = (draw: Stream, at: number): number => Math.max(0, at - draw.int(1, 3));

function onKeys(keys: readonly string[], hasWatch = false): Inputs {
  return (draw, at) => {
    const key = draw.pick(keys);
    if (hasWatch && at > 0 && draw.chance(1, 3))
      return { op: 'poll', watcher: `w${at}`, from: draw.pick([1, 1, 2, 3]) };
    if (draw.chance(at, 10)) return { op: 'get', key };
    if (at === 0 || draw.chance(1, 2)) return { op: 'put', key, value: `v${at}` };
    return draw.chance(1, 2) ? { op: 'delete', key } : { op: 'cas', key, from: `v${recent(draw, at)}`, to: `v${at}` };
  };
}

function onLease(draw: Stream, at: number): WorkloadInput {
  if (at === 0) return { op: 'lease', key: 'k1', value: 'v0' };
  return draw.chance(1, 3) ? { op: 'renew', key: 'k1' } : { op: 'get', key: 'k1' };
}

function onLog(draw: Stream, at: number): WorkloadInput {
  return draw.chance(at, 6) ? { op: 'read', from: draw.pick([0, 0, 1, 2]) } : { op: 'append', value: `v${at}` };
}

function onRichLog(draw: Stream, at: number): WorkloadInput {
  const where = { partition: draw.chance(1, 8) ? 1 : 0 };
  if (draw.chance(1, 6)) return { op: 'trim', before: draw.int(1, 3), ...where };
  if (draw.chance(1, 6)) return { op: 'poll', watcher: `w${at}`, from: draw.int(0, 2), ...where };
  return { ...onLog(draw, at), ...where };
}

function onLock(others: readonly ('renew' | 'release')[]): Inputs {
  return (draw, at) =>
    at === 0 || draw.chance(2, 5)
      ? { op: 'acquire', owner: `o${at}` }
      : { op: draw.pick(others), owner: `o${recent(draw, at)}` };
}

function onLists(draw: Stream, at: number): WorkloadInput {
  const steps = range(1, draw.int(1, 3)).map((step): ListStep => {
    const key = draw.pick(['k1', 'k2']);
    return draw.chance(2 + at, 8) ? { op: 'read', key } : { op: 'append', key, value: `${'uvw'[step - 1]}${at}` };
  });
  return { op: 'transact', steps };
}

function isolated(isolation: Isolation, weaker: Isolation): Case {
  return {
    workload: { kind: 'transactions', isolation },
    inputs: onLists,
    store: (history) => transactions(history, isolation),
    weaker: transactions([], weaker),
    sizeMax: 5,
  };
}

function locked(hasTokens: boolean): Case {
  return {
    workload: { kind: 'lock', leaseMs: LEASE_MS, renew: true, allow: ['lock refused', 'renewal refused'] },
    strictStore: (history) => strictLock(history, LEASE_MS, hasTokens),
    inputs: onLock(['renew', 'release']),
    store: (history) => lock(history, LEASE_MS, hasTokens),
    weaker: lock([], LEASE_MS / 2, hasTokens),
    isLeftOut: (history) => isPossible(lock(history, LEASE_MS, hasTokens), withEarlyReleasesOpen(history)),
  };
}

const KEYS = ['k1', 'k1', 'k2'];

export const CASES: Readonly<Record<string, Case>> = {
  register: { workload: { kind: 'register', delete: true }, inputs: onKeys(['k1']), store: plainKeys },
  keys: { workload: { kind: 'key-value', delete: true }, inputs: onKeys(KEYS), store: plainKeys },
  revisions: {
    workload: { kind: 'key-value', delete: true, revisions: true },
    inputs: onKeys(KEYS),
    store: keysWithRevisions,
    isLeftOut: isEachAnswerPossible,
  },
  'watches of keys': {
    workload: { kind: 'key-value', delete: true, revisions: true, watch: true },
    inputs: onKeys(KEYS, true),
    store: keysWithRevisions,
    isLeftOut: isEachAnswerPossible,
  },
  leases: {
    workload: { kind: 'key-value', leaseMs: LEASE_MS, allow: ['renewal refused'] },
    strictStore: strictLeasedKey,
    inputs: onLease,
    store: leasedKey,
  },
  log: { workload: { kind: 'log' }, inputs: onLog, store: log, sizeMax: 6 },
  'partitions, trims and watches': {
    workload: { kind: 'log', partitions: 2, trim: true, watch: true, allow: ['trimmed entry is back'] },
    strictStore: (history) => partitioned(strictLog(history)),
    inputs: onRichLog,
    store: (history) => partitioned(log(history)),
  },
  commits: {
    workload: { kind: 'log', commit: true },
    inputs: (draw, at) => (draw.chance(at + 1, 8) ? { op: 'committed' } : { op: 'commit', offset: draw.int(0, 3) }),
    store: commits,
  },
  set: {
    workload: { kind: 'set', allow: ['repeated value'] },
    strictStore: strictSet,
    inputs: (draw, at) => (draw.chance(at, 6) ? { op: 'list' } : { op: 'add', value: `v${at}` }),
    store: set,
  },
  lock: {
    workload: { kind: 'lock', allow: ['lock refused'] },
    strictStore: (history) => strictLock(history, Infinity, true),
    inputs: onLock(['release']),
    store: (history) => lock(history, Infinity, true),
  },
  'lock with a lease': locked(false),
  'lock with a lease and tokens': locked(true),
  'read-committed': isolated('read-committed', 'read-committed'),
  'snapshot-isolation': {
    ...isolated('snapshot-isolation', 'read-committed'),
    isLeftOut(history) {
      const read = history.flatMap(valuesReadBy);
      return isPossible(
        transactions(history, 'snapshot-isolation', (value) => read.includes(value)),
        history,
      );
    },
  },
  serializable: isolated('serializable', 'snapshot-isolation'),
  'strict-serializable': isolated('strict-serializable', 'snapshot-isolation'),
};

export function historyOf({ store, weaker, inputs, sizeMax = 7 }: Case, seed: number): Attempt[] {
  const answering = weaker !== undefined && seed % 2 === 0 ? weaker : store([]);
  return smallHistory(stream(seed, 'history'), answering, inputs, sizeMax);
}

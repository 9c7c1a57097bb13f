/** The ways in which a seed makes the store misbehave. */
import type { WorkloadKind } from '../../../src/library/firedrill.ts';
import { stream } from '../../../src/sim/random.ts';
import { LEASE_MS } from './replica.ts';

export const NODES = ['n1', 'n2', 'n3'];

const KEYS = { kind: 'key-value', delete: true, revisions: true, watch: true, leaseMs: LEASE_MS, fill: true } as const;
const LOG = { kind: 'log', partitions: 2, commit: true, trim: true, watch: true, fill: true } as const;

/** A workload, and the functions that answer from wrong data. `leased` is the `get` of a key with a lease. */
const TARGETS: readonly (readonly [WorkloadKind, ...string[]])[] = [
  [{ kind: 'register' }, 'get'],
  [{ kind: 'key-value' }, 'get', 'cas'],
  [KEYS, 'get'],
  [KEYS, 'put', 'cas', 'delete'],
  [KEYS, 'poll'],
  [KEYS, 'leased', 'renew'],
  [KEYS, 'dump'],
  [{ kind: 'log', partitions: 2 }, 'read'],
  [LOG, 'read', 'append'],
  [LOG, 'poll'],
  [LOG, 'committed'],
  [LOG, 'dump'],
  [{ kind: 'set' }, 'list'],
  [{ kind: 'set' }, 'state'],
  [{ kind: 'lock', leaseMs: LEASE_MS, renew: true }, 'acquire', 'renew'],
  [{ kind: 'transactions', isolation: 'read-committed' }, 'transact'],
  [{ kind: 'transactions', isolation: 'snapshot-isolation' }, 'transact'],
  [{ kind: 'transactions', isolation: 'serializable' }, 'transact'],
  [{ kind: 'transactions', isolation: 'strict-serializable' }, 'transact'],
];

const MISTAKES = ['loses', 'repeats', 'reorders', 'invents', 'is stale', 'falls silent'] as const;

export interface Combination {
  readonly seed: number;
  readonly workload: WorkloadKind;
  readonly clients: number;
  readonly hasState: boolean;
  readonly functions: readonly string[];
  readonly mistake: (typeof MISTAKES)[number];
  /** The mistake hits one in so many commands. */
  readonly period: number;
  /** Whether it hits only the commands from before it began. */
  readonly sparesNew: boolean;
  /** The hosts that misbehave, and that start slowly. */
  readonly members: readonly number[];
  readonly from: 'start' | 'middle' | 'restart';
  readonly endsAtRestart: boolean;
  /** How long they need after the restart. */
  readonly startMs: number;
  readonly isFirstStartSlow: boolean;
  readonly finalRestart: boolean;
  /** Whether a node that does not serve a read returns an error, or nothing. */
  readonly refuses: boolean;
}

export function combinationOf(seed: number): Combination {
  const draw = stream(seed, 'wrong store');
  const [kind, ...functions] = TARGETS[seed % TARGETS.length]!;
  const isCompared = functions[0] === 'dump' || functions[0] === 'state';
  // Dumps and states are only compared between nodes, so one node must be right.
  const members = draw.pick([[0], [1], [2], [1, 2], isCompared ? [0, 1] : [0, 1, 2]]);
  const from = draw.pick(['start', 'middle', 'restart', 'restart'] as const);
  const mistake = draw.pick(MISTAKES);
  // Two nodes that refuse for good look like the followers of a store in which only the leader serves.
  if (mistake === 'falls silent' && members.length === 2) members.pop();
  return {
    seed,
    workload: { ...kind, dump: functions[0] === 'dump' || draw.chance(1, 3) },
    // Without a node that is right, only a single client knows the true order of the writes.
    clients: kind.kind !== 'lock' && (members.length === NODES.length || draw.chance(1, 2)) ? 1 : 3,
    hasState: functions[0] === 'state' || draw.chance(1, 3),
    functions,
    mistake,
    period: draw.pick([1, 2, 7]),
    sparesNew: from !== 'start' && draw.chance(1, 2),
    members,
    from,
    endsAtRestart: from !== 'restart' && draw.chance(1, 3),
    startMs: draw.pick([0, 1_000, 3_000, 6_000]),
    refuses: draw.chance(1, 2),
    isFirstStartSlow: draw.chance(1, 3),
    finalRestart: from === 'restart' || draw.chance(3, 4),
  };
}

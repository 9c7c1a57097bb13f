/**
 * All that differs between the kinds of workloads, apart from what their clients do, which is in src/replicated/workloads/scripts.ts.
 * Other files ask a `Kind` for the fact that they need, and never for its name.
 */

import type { Allowance } from './allowances.ts';
import { allows } from './allowances.ts';
import { type Anomaly, type Attempt, isOfWatch, type Judgement, partitionOf, type WorkloadInput } from './attempt.ts';
import { checkCommits } from './commits.ts';
import { finalPagesAfterTrims, listsGoBack, logGoesBack, setGoesBack, trimGoesBack, trimStays } from './going-back.ts';
import { checkerOf, type OfKind, type OwnChecker, type WorkloadKind } from './kinds.ts';
import { keysGoBack, unwrittenGet } from './lagging-gets.ts';
import { calmLeases, checkLeases, lateLease } from './leases.ts';
import { checkKeyValue } from './linearizable.ts';
import { checkLock } from './lock.ts';
import { checkLog } from './log.ts';
import {
  calmDeliveries,
  calmRedeliveries,
  checkQueue,
  duplicatedMessage,
  lateDelivery,
  refusedAcknowledgement,
  reorderedMessage,
  resurrectedMessage,
} from './queue.ts';
import type { LevelChecks } from './read-levels.ts';
import { calmExpiries, lateExpiry, refusedLock, refusedRenewal } from './refusals.ts';
import { checkChanges, checkRevisions } from './revisions.ts';
import { checkSet, repeatedValue } from './set.ts';
import { checkTransactions } from './transactions.ts';
import { LEASE_NOT_WATCHED, skippedLease, wrongLeaseEvent } from './watched-leases.ts';

type Op = WorkloadInput['op'];
type Check = (history: readonly Attempt[]) => Anomaly | null;

export interface Kind {
  /** The names of its operations, without those of watches, dumps and `fill`. */
  readonly operations: readonly string[];
  /** Gets the history without its watches. */
  check(history: readonly Attempt[]): Judgement;
  /** Why `check` has given up, where it can say more than that the history is too large. */
  readonly whyUndecided?: string | undefined;
  /** Gets the whole history, once `check` has passed. */
  readonly checkWatches?: Check;
  /** The checks that an option such as `linearizable` adds. */
  readonly strictChecks?: readonly Check[];
  /** Set if its reads can have `readLevels`. */
  readonly levels?: LevelChecks;
  /** The checks that `allow` turns off. */
  readonly allowable?: Partial<Record<Allowance, Check>>;
  /** For the checks that need a rare occasion: how many the history has. */
  readonly occasions?: Readonly<Record<string, (history: readonly Attempt[]) => number>>;
  /** The checks that an option would add, each with what the workload has or lacks instead. */
  readonly leftOut?: Readonly<Record<string, string>>;
  /** The options that make `check` demand more of the same operations, each with the operation that shows it. */
  readonly promises?: readonly (readonly [option: string, operation: string])[];
  /** How its values are stored, and so what a dump must show. */
  readonly values: 'entries' | 'lists' | 'keys' | 'one key' | 'owner' | 'unknown';
  /** Whether clients can read back what they have written. */
  readonly hasData: boolean;
  /** Whether a write can hide the loss of an earlier one, so that a read must come first. */
  readonly overwrites?: boolean;
  /** Whether reading the data removes it, so that a dump must come first. */
  readonly readsConsume?: boolean;
  /** Whether a node may show its old data only when it has committed a new write. */
  readonly showsDataLate?: boolean;
  /** Whether a read may return old data. */
  readonly readersMayLag?: boolean;
  /** Whether any node may serve all its data by itself, so that reads can take the place of a dump. */
  readonly servesCopies?: boolean;
  /** Whether a healthy cluster may refuse its usual writes. */
  readonly mayRefuse?: boolean;
  /** For how long a client that has walked away can keep the others from writing. */
  readonly heldMs?: number | undefined;
  /** For how long such a client can keep data from the others. */
  readonly hiddenMs?: number;
  /** Whether the adapter brings the operations and their model. */
  readonly hasModel?: boolean;
  /** Whether its positions are offsets in partitions. Otherwise they are revisions of the whole store. */
  readonly hasOffsets?: boolean;
}

export const given = (option: unknown, ...ops: Op[]): Op[] => (option ? ops : []);

function keyValue(workload: OfKind<'key-value' | 'register'>): Kind {
  const { kind, cas = true, leaseMs, revisions, watch } = workload;
  return {
    operations: [
      'get',
      'put',
      ...given(cas, 'cas'),
      ...given(workload.delete, 'delete'),
      ...given(leaseMs, 'lease', 'renew'),
    ],
    check: (history) => checkKeyValue(history) ?? checkRevisions(history) ?? checkLeases(history, leaseMs ?? 0),
    checkWatches: (history) =>
      (revisions || watch ? (checkChanges(history) ?? wrongLeaseEvent(history)) : null) ??
      (watch && leaseMs ? checkLeases(history, leaseMs) : null) ??
      (allows(workload, LEASE_NOT_WATCHED) ? null : skippedLease(history)),
    allowable: {
      'renewal refused': (history) => refusedRenewal(history, leaseMs),
      'lease ends late': (history) => lateLease(history, leaseMs),
    },
    occasions: leaseMs === undefined ? {} : { 'lease ends late': calmLeases },
    levels: {
      op: 'get',
      isLinearizable: true,
      checksLinearizable: true,
      isWritten: unwrittenGet,
      goesBack: keysGoBack,
    },
    promises: revisions ? [['revisions', 'put']] : [],
    values: kind === 'register' ? 'one key' : 'keys',
    hasData: true,
    overwrites: true,
  };
}

function inPartitions(check: Check): Check {
  return (history) => {
    for (const [partition, attempts] of Map.groupBy(history, partitionOf)) {
      const found = check(attempts);
      if (found !== null)
        return partition === undefined ? found : { ...found, text: `in partition ${partition}, ${found.text}` };
    }
    return null;
  };
}

const LAGS = { 'stale read': 'the workload does not have `linearizable: true`' };

function log(workload: OfKind<'log'>): Kind {
  const { commit, trim, linearizable } = workload;
  const mayUndoTrims = allows(workload, 'trimmed entry is back');
  const trimsCompared = (history: readonly Attempt[]): number =>
    [...Map.groupBy(history, partitionOf).values()].flatMap((part) => finalPagesAfterTrims(part, mayUndoTrims)).length;
  const strictChecks: Check[] = [
    (history) => logGoesBack(history, 'cluster'),
    (history) => checkCommits(history, 'cluster'),
  ];
  return {
    operations: ['append', 'read', ...given(commit, 'commit', 'committed'), ...given(trim, 'trim')],
    check: (history) => inPartitions(checkLog)(history) ?? inPartitions(checkCommits)(history),
    checkWatches(history) {
      const found = history.some(({ input }) => isOfWatch(input)) ? inPartitions(checkLog)(history) : null;
      return found && { ...found, name: `${found.name} in a watch` };
    },
    strictChecks: linearizable ? strictChecks.map(inPartitions) : [],
    allowable: {
      'read goes back': inPartitions((history) => logGoesBack(history, 'process')),
      'commit goes back': inPartitions((history) => checkCommits(history, 'process')),
      'trimmed entry is back': inPartitions(trimGoesBack),
      'trimmed entry stays': inPartitions((history) => trimStays(history, mayUndoTrims)),
    },
    levels: {
      op: 'read',
      isLinearizable: linearizable === true,
      isWritten: inPartitions(checkLog),
      goesBack: (history, scope) => inPartitions((part) => logGoesBack(part, scope))(history),
    },
    occasions: trim ? { 'trimmed entry stays': trimsCompared } : {},
    values: 'entries',
    hasData: true,
    showsDataLate: true,
    readersMayLag: !linearizable,
    leftOut: linearizable ? {} : LAGS,
    // Each node may trim its log in its own time.
    servesCopies: !trim,
    hasOffsets: true,
  };
}

function set(workload: OfKind<'set'>): Kind {
  const { linearizable } = workload;
  return {
    operations: ['add', 'list'],
    check: checkSet,
    strictChecks: linearizable ? [(history) => setGoesBack(history, 'cluster')] : [],
    allowable: { 'read goes back': (history) => setGoesBack(history, 'process'), 'repeated value': repeatedValue },
    levels: {
      op: 'list',
      isLinearizable: linearizable === true,
      isWritten: (history) => checkSet(history) ?? (allows(workload, 'repeated value') ? null : repeatedValue(history)),
      goesBack: setGoesBack,
    },
    values: 'entries',
    hasData: true,
    showsDataLate: true,
    readersMayLag: !linearizable,
    leftOut: linearizable ? {} : LAGS,
    servesCopies: true,
  };
}

function lock({ leaseMs, renew }: OfKind<'lock'>): Kind {
  return {
    operations: ['acquire', 'release', ...given(renew, 'renew')],
    check: (history) => checkLock(history, leaseMs),
    allowable: {
      'renewal refused': (history) => refusedRenewal(history, leaseMs),
      'lock refused': refusedLock,
      'lock expires late': (history) => (leaseMs === undefined ? null : lateExpiry(history, leaseMs)),
    },
    occasions: leaseMs === undefined ? {} : { 'lock expires late': calmExpiries },
    values: 'owner',
    hasData: false,
    mayRefuse: true,
    heldMs: leaseMs,
  };
}

function transactions({ isolation }: OfKind<'transactions'>): Kind {
  return {
    operations: ['transact'],
    check: (history) => checkTransactions(history, isolation),
    allowable: { 'read goes back': listsGoBack },
    promises: [[isolation, 'transact']],
    values: 'lists',
    hasData: true,
    mayRefuse: true,
  };
}

function queue(workload: OfKind<'queue'>): Kind {
  const { redeliveryMs, exclusive, ordered } = workload;
  const exclusion = allows(workload, 'duplicated under faults') ? 'in a calm' : 'in an epoch';
  const duplicated: Check = (history) => duplicatedMessage(history, redeliveryMs, exclusive ? 'always' : exclusion);
  const outdated: Check = (history) => resurrectedMessage(history, redeliveryMs, 'outdated');
  return {
    operations: ['enqueue', 'receive', 'acknowledge'],
    check: checkQueue,
    strictChecks: [...(exclusive === false ? [] : [duplicated]), ...(ordered ? [reorderedMessage] : [])],
    allowable: {
      'resurrected message': (history) => resurrectedMessage(history, redeliveryMs, 'current'),
      ...(!allows(workload, 'resurrected message') && { 'outdated receipt': outdated }),
      'acknowledgement refused': (history) => refusedAcknowledgement(history, redeliveryMs),
      'late delivery': (history) => lateDelivery(history, redeliveryMs),
    },
    occasions: { 'late delivery': calmRedeliveries, ...(exclusive === undefined && { duplicated: calmDeliveries }) },
    leftOut: {
      ...(exclusive === false && { duplicated: 'the workload has `exclusive: false`' }),
      ...(exclusive === undefined && { 'duplicated after a restart': 'the workload does not have `exclusive: true`' }),
      ...(!ordered && { reordered: 'the workload does not have `ordered: true`' }),
    },
    promises: (['exclusive', 'ordered'] as const).filter((name) => workload[name]).map((name) => [name, 'receive']),
    readsConsume: true,
    values: 'unknown',
    hasData: true,
    showsDataLate: true,
    hiddenMs: redeliveryMs,
  };
}

function own(checker: OwnChecker | undefined): Kind {
  return {
    operations: checker?.operations ?? [],
    check: (history) => (checker === undefined ? 'too-large' : checker.check(history)),
    whyUndecided: checker?.doubt,
    hasModel: true,
    values: 'unknown',
    hasData: true,
    overwrites: true,
  };
}

export function kindOf(workload: WorkloadKind): Kind {
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return keyValue(workload);
    case 'log':
      return log(workload);
    case 'set':
      return set(workload);
    case 'lock':
      return lock(workload);
    case 'transactions':
      return transactions(workload);
    case 'queue':
      return queue(workload);
    case 'own':
      return own(checkerOf(workload));
  }
}

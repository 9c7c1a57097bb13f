import { ALLOWANCES, type Allowance, allows } from './allowances.ts';
import {
  type Anomaly,
  type Attempt,
  isOfWatch,
  type Judgement,
  type LogEntry,
  partitionOf,
  type WatchEvent,
  type WorkloadInput,
} from './attempt.ts';
import { checkCommits } from './commits.ts';
import { checkDumps } from './dumps.ts';
import { listsGoBack, logGoesBack, setGoesBack, trimGoesBack } from './going-back.ts';
import type { WorkloadKind } from './kinds.ts';
import { checkLeases } from './leases.ts';
import { checkKeyValue } from './linearizable.ts';
import { checkLock } from './lock.ts';
import { checkLog } from './log.ts';
import { refusedLock, refusedRenewal } from './refusals.ts';
import { checkReplicas } from './replicas.ts';
import { checkChanges, checkRevisions } from './revisions.ts';
import { checkSet, repeatedValue } from './set.ts';
import { checkTransactions } from './transactions.ts';

export type { WorkloadKind };

type Op = WorkloadInput['op'];

/** `history` is in the order of the calls. Wrong data also shows in watches, so they are checked last. */
export function checkWorkload(workload: WorkloadKind, history: readonly Attempt[]): Judgement {
  const found = checkData(workload, history);
  if (found !== null) return found;
  if (workload.kind !== 'log') return hasRevisions(workload) || hasWatches(workload) ? checkChanges(history) : null;
  if (!history.some(({ input }) => isOfWatch(input))) return null;
  const inWatch = inPartitions(history, checkLog);
  return inWatch && { ...inWatch, name: `${inWatch.name} in a watch` };
}

/** Checks everything but the watches and the sequence of revisions, which watches help to establish. */
export function checkData(workload: WorkloadKind, history: readonly Attempt[]): Judgement {
  const unwatched = history.filter(({ input }) => !isOfWatch(input));
  return (
    checkKind(workload, unwatched) ??
    checkReplicas(unwatched) ??
    checkDumps(workload, unwatched) ??
    checkPromises(workload, unwatched)
  );
}

type Check = (history: readonly Attempt[]) => Anomaly | null;

/** These come last, because a loss is the graver finding, and often shows in them too. */
function checkPromises(workload: WorkloadKind, history: readonly Attempt[]): Anomaly | null {
  const allowable = allowableChecksOf(workload);
  const checks = ALLOWANCES.flatMap((name) => (allows(workload, name) ? [] : (allowable[name] ?? [])));
  for (const check of [...linearizableChecksOf(workload), ...checks]) {
    const found = workload.kind === 'log' ? inPartitions(history, check) : check(history);
    if (found !== null) return found;
  }
  return null;
}

function linearizableChecksOf(workload: WorkloadKind): Check[] {
  if (!isLinearizable(workload)) return [];
  if (workload.kind === 'set') return [(history) => setGoesBack(history, 'cluster')];
  return [(history) => logGoesBack(history, 'cluster'), (history) => checkCommits(history, 'cluster')];
}

function allowableChecksOf(workload: WorkloadKind): Partial<Record<Allowance, Check>> {
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return { 'renewal refused': (history) => refusedRenewal(history, workload.leaseMs) };
    case 'log':
      return {
        'read goes back': (history) => logGoesBack(history, 'process'),
        'commit goes back': (history) => checkCommits(history, 'process'),
        'trimmed entry is back': trimGoesBack,
      };
    case 'set':
      return { 'read goes back': (history) => setGoesBack(history, 'process'), 'repeated value': repeatedValue };
    case 'lock':
      return { 'renewal refused': (history) => refusedRenewal(history, workload.leaseMs), 'lock refused': refusedLock };
    case 'transactions':
      return { 'read goes back': listsGoBack };
  }
}

function inPartitions(history: readonly Attempt[], check: Check): Anomaly | null {
  for (const [partition, attempts] of Map.groupBy(history, partitionOf)) {
    const found = check(attempts);
    if (found !== null)
      return partition === undefined ? found : { ...found, text: `in partition ${partition}, ${found.text}` };
  }
  return null;
}

function checkKind(workload: WorkloadKind, history: readonly Attempt[]): Judgement {
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return checkKeyValue(history) ?? checkRevisions(history) ?? checkLeases(history, workload.leaseMs ?? 0);
    case 'log':
      return inPartitions(history, checkLog) ?? inPartitions(history, checkCommits);
    case 'set':
      return checkSet(history);
    case 'lock':
      return checkLock(history, workload.leaseMs);
    case 'transactions':
      return checkTransactions(history, workload.isolation);
  }
}

const given = (option: unknown, ...ops: Op[]): Op[] => (option ? ops : []);

export const hasWatches = (workload: WorkloadKind): boolean => 'watch' in workload && workload.watch === true;
export const isLinearizable = (workload: WorkloadKind): boolean =>
  'linearizable' in workload && workload.linearizable === true;
const hasRevisions = (workload: WorkloadKind): boolean => 'revisions' in workload && workload.revisions === true;

export function operationsOf(workload: WorkloadKind): readonly Op[] {
  return [
    ...operationsOfKind(workload),
    ...given(hasWatches(workload), 'watch', 'poll', 'unwatch'),
    ...given(workload.dump, 'dump'),
    ...given(workload.fill, 'fill'),
  ];
}

function operationsOfKind(workload: WorkloadKind): readonly Op[] {
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return [
        'get',
        'put',
        ...given(workload.cas ?? true, 'cas'),
        ...given(workload.delete, 'delete'),
        ...given(workload.leaseMs, 'lease', 'renew'),
      ];
    case 'log':
      return ['append', 'read', ...given(workload.commit, 'commit', 'committed'), ...given(workload.trim, 'trim')];
    case 'set':
      return ['add', 'list'];
    case 'lock':
      return ['acquire', 'release', ...given(workload.renew, 'renew')];
    case 'transactions':
      return ['transact'];
  }
}

const isOffset = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const isEntry = (entry: LogEntry | null): boolean => isOffset(entry?.offset) && typeof entry?.value === 'string';
const isStrings = (value: unknown): boolean => Array.isArray(value) && value.every((each) => typeof each === 'string');
const isRevision = (value: unknown): boolean => isOffset(value) && value !== 0;
const isValue = (value: unknown): boolean => value === null || typeof value === 'string';
const isEvent = (event: WatchEvent): boolean =>
  isRevision(event?.revision) && typeof event.key === 'string' && isValue(event.value);
const isPair = (value: unknown[]): boolean => isStrings(value) && value.length === 2;

const WITHOUT_OUTPUT: readonly Op[] = [
  'add',
  'release',
  'action',
  'lease',
  'commit',
  'trim',
  'watch',
  'unwatch',
  'fill',
];

/** Whether the checkers look at what this operation returns. */
export function hasOutput(workload: WorkloadKind, { op }: WorkloadInput): boolean {
  return op === 'put' || op === 'delete' ? hasRevisions(workload) : !WITHOUT_OUTPUT.includes(op);
}

/** What the operation should have returned, or '' if `output` has that form. */
export function expectedOutput(workload: WorkloadKind, input: WorkloadInput, output: unknown): string {
  if (!hasOutput(workload, input)) return '';
  switch (input.op) {
    case 'get':
      return isValue(output) ? '' : 'a string, or null if the key has no value';
    case 'put':
      return isRevision(output) ? '' : 'its revision, a whole number from 1';
    case 'delete':
      return isRevision(output) || output === false ? '' : 'its revision, or false if it changed nothing';
    case 'cas':
      if (hasRevisions(workload)) return isRevision(output) || output === false ? '' : 'its revision, or false';
      return typeof output === 'boolean' ? '' : 'true or false';
    case 'renew':
      return typeof output === 'boolean' ? '' : 'true or false';
    case 'append':
    case 'committed':
      return isOffset(output ?? 0) ? '' : 'the offset as a whole number, or nothing';
    case 'read':
    case 'poll':
      if (isOffset(Object(output).compacted)) return '';
      if (workload.kind === 'log')
        return Array.isArray(output) && output.every(isEntry) ? '' : 'an array of { offset: number, value: string }';
      return Array.isArray(output) && output.every(isEvent)
        ? ''
        : 'an array of { revision: number, key: string, value: string or null }, or { compacted: number }';
    case 'dump':
      return Array.isArray(output) && output.every(isPair) ? '' : 'an object whose values are strings';
    case 'list':
      return isStrings(output) ? '' : 'an array of strings';
    case 'acquire':
      return typeof output === 'boolean' || Number.isSafeInteger(output) ? '' : 'a fencing token, true or false';
    case 'transact':
      return Array.isArray(output) && input.steps.every(({ op }, at) => op === 'append' || isStrings(output[at]))
        ? ''
        : 'an array with an item for each step, which for a read is an array of strings';
    default:
      return '';
  }
}

import { sortedKeys } from '../../../plan/sorted-keys.ts';
import { ALLOWANCES, allows } from './allowances.ts';
import {
  type Anomaly,
  type Attempt,
  hasRoundedNumber,
  isOfWatch,
  type Judgement,
  type LogEntry,
  nameAtLevel,
  type WatchEvent,
  type WorkloadInput,
} from './attempt.ts';
import { checkDumps } from './dumps.ts';
import { given, kindOf } from './kind-table.ts';
import type { WorkloadKind } from './kinds.ts';
import { checkLevels, readLevelsOf, withoutLevels } from './read-levels.ts';
import { checkReplicas } from './replicas.ts';

export type { WorkloadKind };

type Op = WorkloadInput['op'];

/** `history` is in the order of the calls. Wrong data also shows in watches, so they are checked last. */
export function checkWorkload(workload: WorkloadKind, history: readonly Attempt[]): Judgement {
  const { checkWatches, levels } = kindOf(workload);
  return checkData(workload, history) ?? checkWatches?.(withoutLevels(workload, levels, history)) ?? null;
}

/** Checks everything but the watches and the sequence of revisions, which watches help to establish. */
export function checkData(workload: WorkloadKind, history: readonly Attempt[]): Judgement {
  const { levels } = kindOf(workload);
  const unwatched = history.filter(({ input }) => !isOfWatch(input));
  const found = checkUsual(workload, withoutLevels(workload, levels, unwatched));
  if (levels === undefined || (found !== null && found !== 'too-large')) return found;
  return checkLevels(workload, levels, unwatched) ?? found;
}

function checkUsual(workload: WorkloadKind, unwatched: readonly Attempt[]): Judgement {
  const found = kindOf(workload).check(unwatched);
  // Dumps that differ are wrong, however hard the rest of the history is to check.
  if (found === 'too-large') return checkReplicas(unwatched) ?? found;
  return found ?? checkReplicas(unwatched) ?? checkDumps(workload, unwatched) ?? checkPromises(workload, unwatched);
}

/** These come last, because a loss is the graver finding, and often shows in them too. */
function checkPromises(workload: WorkloadKind, history: readonly Attempt[]): Anomaly | null {
  const { allowable = {}, strictChecks = [] } = kindOf(workload);
  const checks = ALLOWANCES.flatMap((name) => (allows(workload, name) ? [] : (allowable[name] ?? [])));
  for (const check of [...strictChecks, ...checks]) {
    const found = check(history);
    if (found !== null) return found;
  }
  return null;
}

export const hasWatches = (workload: WorkloadKind): boolean => 'watch' in workload && workload.watch === true;
const hasRevisions = (workload: WorkloadKind): boolean => 'revisions' in workload && workload.revisions === true;

export function operationsOf(workload: WorkloadKind): readonly string[] {
  const { operations, levels } = kindOf(workload);
  return [
    ...operations,
    ...sortedKeys(readLevelsOf(workload)).flatMap((level) => (levels ? nameAtLevel(levels.op, level) : [])),
    ...given(hasWatches(workload), 'watch', 'poll', 'unwatch'),
    ...given(workload.dump, 'dump'),
    ...given(workload.fill, 'fill'),
  ];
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
  'enqueue',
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
      if (kindOf(workload).hasOffsets)
        return Array.isArray(output) && output.every(isEntry) ? '' : 'an array of { offset: number, value: string }';
      return Array.isArray(output) && output.every(isEvent)
        ? ''
        : 'an array of { revision: number, key: string, value: string or null }, or { compacted: number }';
    case 'write':
    case 'query':
      return hasRoundedNumber(output) ? 'whole numbers beyond 2^53 as strings, because JSON rounds them' : '';
    case 'dump':
      return Array.isArray(output) && output.every(isPair) ? '' : 'an object whose values are strings';
    case 'receive':
      return output === null || typeof Object(output).value === 'string' ? '' : '{ value: string, receipt }, or null';
    case 'acknowledge':
      return typeof (output ?? true) === 'boolean' ? '' : 'false if it had no effect, and otherwise true or nothing';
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

import type { Attempt, Judgement, LogEntry, WorkloadInput } from './attempt.ts';
import { checkKeyValue } from './linearizable.ts';
import { checkLock } from './lock.ts';
import { checkLog } from './log.ts';
import { checkSet } from './set.ts';
import { checkTransactions, type Isolation } from './transactions.ts';

/** The kind of a workload, with the options that say what the system promises. */
export type WorkloadKind =
  | { readonly kind: 'register' | 'key-value'; readonly cas?: boolean }
  | { readonly kind: 'log' | 'set' }
  | { readonly kind: 'lock'; readonly leaseMs?: number }
  | { readonly kind: 'transactions'; readonly isolation: Isolation };

/** `history` is in the order of the calls. */
export function checkWorkload(workload: WorkloadKind, history: readonly Attempt[]): Judgement {
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return checkKeyValue(history);
    case 'log':
      return checkLog(history);
    case 'set':
      return checkSet(history);
    case 'lock':
      return checkLock(history, workload.leaseMs);
    case 'transactions':
      return checkTransactions(history, workload.isolation);
  }
}

export function operationsOf(workload: WorkloadKind): readonly WorkloadInput['op'][] {
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return workload.cas === false ? ['get', 'put'] : ['get', 'put', 'cas'];
    case 'log':
      return ['append', 'read'];
    case 'set':
      return ['add', 'list'];
    case 'lock':
      return ['acquire', 'release'];
    case 'transactions':
      return ['transact'];
  }
}

const isOffset = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const isEntry = (entry: LogEntry | null): boolean => isOffset(entry?.offset) && typeof entry?.value === 'string';
const isStrings = (value: unknown): boolean => Array.isArray(value) && value.every((each) => typeof each === 'string');

/** Whether the checkers look at what this operation returns. */
export function hasOutput({ op }: WorkloadInput): boolean {
  return op !== 'put' && op !== 'add' && op !== 'release' && op !== 'action';
}

/** What the operation should have returned, or '' if `output` has that form. */
export function expectedOutput(input: WorkloadInput, output: unknown): string {
  switch (input.op) {
    case 'get':
      return output === null || typeof output === 'string' ? '' : 'a string, or null if the key has no value';
    case 'cas':
      return typeof output === 'boolean' ? '' : 'true or false';
    case 'append':
      return isOffset(output ?? 0) ? '' : 'the offset as a whole number, or nothing';
    case 'read':
      return Array.isArray(output) && output.every(isEntry) ? '' : 'an array of { offset: number, value: string }';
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

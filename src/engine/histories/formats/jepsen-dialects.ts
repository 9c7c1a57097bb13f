/** What `:f` and `:value` of an event mean, by model. */

import { attempt } from '../../../plan/attempt.ts';
import type { KvInput, KvOutput } from '../models/kv.ts';
import type { Access, Transaction } from '../models/multi-register.ts';
import type { MutexInput } from '../models/mutex.ts';
import type { RegisterInput, RegisterOutput, RegisterValue } from '../models/register.ts';
import { type Edn, ednText } from './edn.ts';

export interface Dialect<Input, Output> {
  /** Each `:f`, with an example of the value of its `:ok`. */
  readonly functions: readonly (readonly [f: string, example: string])[];
  /** Both give undefined for a value of another form. */
  readonly input: (f: string, value: Edn, key: string | undefined) => Input | undefined;
  readonly output: (input: Input, value: Edn) => Output | undefined;
  readonly onlyReads: (input: Input) => boolean;
  /** The answer of a comparison that found another value. */
  readonly refused?: Output;
}

const SWAPPED = { kind: 'compared', swapped: true } as const;
const REFUSED = { kind: 'compared', swapped: false } as const;

export function isPair(value: Edn): value is [Edn, Edn] {
  return Array.isArray(value) && value.length === 2;
}

/** Undefined for what no tool writes as a value: `NIL` or `1.0` would be read as unequal to `nil` and `1` in silence. */
export function registerValue(value: Edn): RegisterValue | undefined {
  if (value === null || typeof value === 'number') return value;
  return typeof value !== 'string' || /^(["#]|:(?!timed-out$)|-?\d+$|true$|false$)/.test(value)
    ? ednText(value)
    : undefined;
}

export const REGISTER: Dialect<RegisterInput, RegisterOutput> = {
  functions: [
    [':read', '3 or nil'],
    [':write', '3'],
    [':cas', '[1 4]'],
  ],
  input: (f, value, key) => {
    if (f === ':read') return keyed({ kind: 'read' }, key);
    if (f === ':write') {
      const written = registerValue(value);
      return written === undefined ? undefined : keyed({ kind: 'write', value: written }, key);
    }
    const [from, to] = isPair(value) ? value.map(registerValue) : [];
    return from === undefined || to === undefined ? undefined : keyed({ kind: 'cas', from, to }, key);
  },
  output: ({ kind }, value) => {
    if (kind !== 'read') return kind === 'cas' ? SWAPPED : { kind: 'written' };
    const seen = registerValue(value);
    return seen === undefined ? undefined : { kind: 'value', value: seen };
  },
  onlyReads: ({ kind }) => kind === 'read',
  refused: REFUSED,
};

export const KV: Dialect<KvInput, KvOutput> = {
  functions: [
    [':get', '"v"'],
    [':put', '"v"'],
    [':append', '"v"'],
    [':cas', '["from" "to"]'],
    [':delete', 'nil'],
  ],
  input: (f, value, key = '') => {
    if (f === ':get' || f === ':delete') return { kind: f === ':get' ? 'get' : 'delete', key };
    if (f === ':cas') {
      const [from, to] = isPair(value) ? value.map(unquoted) : [];
      return from === undefined || to === undefined ? undefined : { kind: 'cas', key, from, to };
    }
    const written = unquoted(value);
    return written === undefined ? undefined : { kind: f === ':put' ? 'put' : 'append', key, value: written };
  },
  output: ({ kind }, value) => {
    if (kind !== 'get') return kind === 'cas' ? SWAPPED : { kind: 'done' };
    const seen = unquoted(value);
    return seen === undefined ? undefined : { kind: 'value', value: seen };
  },
  onlyReads: ({ kind }) => kind === 'get',
  refused: REFUSED,
};

export const MUTEX: Dialect<MutexInput, 'done'> = {
  functions: [
    [':acquire', 'nil'],
    [':release', 'nil'],
  ],
  input: (f, _, key) => keyed({ kind: f === ':acquire' ? 'acquire' : 'release' }, key),
  output: () => 'done',
  onlyReads: () => false,
};

export const MULTI_REGISTER: Dialect<Transaction, readonly RegisterValue[]> = {
  functions: [[':txn', '[[:read :x 1] [:write :y 2]] or [[:r 0 1] [:w 1 2]]']],
  input: (_, value, key) => {
    const accesses = accessesOf(value)?.map((each) => (each.kind === 'read' ? { ...each, value: null } : each));
    return accesses === undefined ? undefined : keyed({ kind: 'txn', accesses }, key);
  },
  output: (_, value) => accessesOf(value)?.map((each) => each.value),
  onlyReads: ({ accesses }) => accesses.every(({ kind }) => kind === 'read'),
};

function accessesOf(steps: Edn): Access[] | undefined {
  if (!Array.isArray(steps)) return undefined;
  const accesses: Access[] = [];
  for (const step of steps) {
    if (!Array.isArray(step) || step.length !== 3) return undefined;
    const value = registerValue(step[2]!);
    const reads = step[0] === ':read' || step[0] === ':r';
    if (value === undefined || !(reads || step[0] === ':write' || step[0] === ':w')) return undefined;
    accesses.push({ kind: reads ? 'read' : 'write', register: ednText(step[1]!), value });
  }
  return accesses;
}

function keyed<const Input>(input: Input, key: string | undefined): Input {
  return key === undefined ? input : { ...input, key };
}

/** The string that a quoted text stands for; a fresh one that does not keep its line in memory. */
export function unquoted(value: Edn): string | undefined {
  if (typeof value !== 'string' || !value.startsWith('"')) return undefined;
  return attempt(() => JSON.parse(value) as string, undefined);
}

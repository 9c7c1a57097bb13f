/** Computes a node's state from the integers in its memory. */
import type { Variable } from '../../linux/symbols/variable-paths.ts';
import type { Memory } from '../../linux/tracing/memory.ts';
import { UserError } from '../../plan/user-error.ts';
import type { NodeState, StateVariables } from '../../system/definition/cluster.ts';

type Formula = string | readonly string[];
/** By path. Ids may need all 64 bits. */
export type Values = ReadonlyMap<string, bigint>;

const NUMBERS = ['term', 'commit_number', 'op_number'] as const;
/** Neighbouring variables are fetched in one call. It divides the size of a page. */
const BLOCK_BYTES = 1_024;

const isPath = (word: string): boolean => !/^([+-]|\d+)$/.test(word);

export function pathsIn({ role, vote, term, commit_number, op_number, extra = {} }: StateVariables): string[] {
  const sums = [role, vote, term, commit_number, op_number, ...Object.values(extra)].flat();
  return [...new Set(sums.flatMap((sum) => sum?.split(' ').filter(isPath) ?? []))];
}

/** The values, and their addresses as a text. Undefined if a pointer on the way is null or invalid. */
export function readValues(
  memory: Memory,
  base: number,
  variables: ReadonlyMap<string, Variable>,
): { values: Values; addresses: string } | undefined {
  const blocks = new Map<number, Buffer>();
  const integerAt = (address: number, bytes: number, isSigned: boolean): bigint | undefined => {
    const start = (address % BLOCK_BYTES) + bytes > BLOCK_BYTES ? address : address - (address % BLOCK_BYTES);
    const block = blocks.get(start) ?? memory.peek(start, BLOCK_BYTES);
    const at = address - start;
    blocks.set(start, block);
    if (at + bytes > block.length) return undefined;
    // Programs use the largest unsigned number for "none", so it counts as -1.
    if (bytes === 8) return block.readBigInt64LE(at);
    return BigInt(isSigned ? block.readIntLE(at, bytes) : block.readUIntLE(at, bytes));
  };
  const values = new Map<string, bigint>();
  let addresses = '';
  for (const [path, { offsets, bytes, isSigned }] of variables) {
    let address = base + offsets[0]!;
    for (const offset of offsets.slice(1)) {
      const pointer = Number(integerAt(address, 8, false));
      if (!Number.isSafeInteger(pointer) || pointer <= 0) return undefined;
      address = pointer + offset;
    }
    const value = integerAt(address, bytes, isSigned);
    if (value === undefined) return undefined;
    values.set(path, value);
    if (offsets.length > 1) addresses += ` ${address}`;
  }
  return { values, addresses };
}

function sumOf(sum: string, values: Values): bigint {
  let [total, sign] = [0n, 1n];
  for (const word of sum.split(' '))
    if (word === '+' || word === '-') sign = word === '+' ? 1n : -1n;
    else total += sign * (values.get(word) ?? BigInt(word));
  return total;
}

const numberOf = (formula: Formula, values: Values): number =>
  Math.max(...[formula].flat().map((sum) => Number(sumOf(sum, values))));

/** The error is returned, because memory that is not initialised yet may hold anything. */
export function stateOf(variables: StateVariables, values: Values): NodeState | UserError | null {
  const state: { -readonly [Key in keyof NodeState]: NodeState[Key] } = {};
  if (variables.role !== undefined) {
    const value = numberOf(variables.role, values);
    const role = variables.roles![value];
    if (role === null) return null;
    if (role === undefined)
      return new UserError(`${variables.role} is ${value}`, 'give that value a role under `roles`');
    state.role = role;
  }
  for (const field of NUMBERS) {
    if (variables[field] === undefined) continue;
    state[field] = numberOf(variables[field], values);
    if (!Number.isSafeInteger(state[field]))
      return new UserError(`${field} is ${state[field]}`, 'name a counter that stays below 2 ** 53');
  }
  const extra = Object.entries(variables.extra ?? {}).map(([name, formula]) => [name, numberOf(formula, values)]);
  return extra.length === 0 ? state : { ...state, extra: Object.fromEntries(extra) };
}

/** The id for which a node has voted, or ''. */
export function voteOf({ vote, noVote = 0 }: StateVariables, values: Values): string {
  const id = vote === undefined ? undefined : sumOf(vote, values);
  return id === undefined || id === BigInt(noVote) || id === -1n ? '' : String(BigInt.asUintN(64, id));
}

/** The counters that are one variable each. No thread can be halfway through storing such a value. */
export function plainCountersOf(variables: StateVariables, values: Values, state: NodeState): NodeState {
  const plain = NUMBERS.filter((field) => Number(values.get(String(variables[field]))) === state[field]);
  return Object.fromEntries(plain.map((field) => [field, state[field]]));
}

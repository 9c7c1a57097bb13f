/** Computes a node's state from the integers in its memory. */
import { UserError } from '../../plan/user-error.ts';
import type { NodeState, StateVariables } from '../../system/definition/cluster.ts';

type Formula = string | readonly string[];
/** By path. Ids may need all 64 bits. */
export type Values = ReadonlyMap<string, bigint>;

const NUMBERS = ['term', 'commit_number', 'op_number'] as const;

const isPath = (word: string): boolean => !/^([+-]|\d+)$/.test(word);

export function pathsIn({ role, vote, term, commit_number, op_number, extra = {} }: StateVariables): string[] {
  const sums = [role, vote, term, commit_number, op_number, ...Object.values(extra)].flat();
  return [...new Set(sums.flatMap((sum) => sum?.split(' ').filter(isPath) ?? []))];
}

function sumOf(sum: string, values: Values): bigint {
  if (values.has(sum)) return values.get(sum)!;
  let [total, sign] = [0n, 1n];
  for (const word of sum.split(' '))
    if (word === '+' || word === '-') sign = word === '+' ? 1n : -1n;
    else total += sign * (values.get(word) ?? BigInt(word));
  return total;
}

const numberOf = (formula: Formula, values: Values): number =>
  typeof formula === 'string'
    ? Number(sumOf(formula, values))
    : Math.max(...formula.map((sum) => numberOf(sum, values)));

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

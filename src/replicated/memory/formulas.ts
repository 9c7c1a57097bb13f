/** Computes a node's state from the integers in its memory. */
import { UserError } from '../../plan/user-error.ts';
import type { NodeState, StateVariables } from '../../system/definition/cluster.ts';

type Formula = string | readonly string[];
type OpenState = { -readonly [Key in keyof NodeState]: NodeState[Key] };

/** A variable, which always has the value that was read last. */
export interface Integer {
  /** It is rounded beyond 2 ** 53. */
  readonly value: number;
  /** Ids may need all 64 bits. */
  exact(): bigint;
}

const NUMBERS = ['term', 'commit_number', 'op_number'] as const;

const isPath = (word: string): boolean => !/^([+-]|\d+)$/.test(word);

export function pathsIn({ role, vote, term, commit_number, op_number, extra = {} }: StateVariables): string[] {
  const sums = [role, vote, term, commit_number, op_number, ...Object.values(extra)].flat();
  return [...new Set(sums.flatMap((sum) => sum?.split(' ').filter(isPath) ?? []))];
}

function sumOf(sum: string, integers: ReadonlyMap<string, Integer>): Integer {
  if (integers.has(sum)) return integers.get(sum)!;
  const terms = sum.split(' ').flatMap((word, at, words) => {
    if (word === '+' || word === '-') return [];
    const integer = integers.get(word) ?? { exact: () => BigInt(word) };
    return { integer, sign: words[at - 1] === '-' ? -1n : 1n };
  });
  const exact = (): bigint => terms.reduce((total, { integer, sign }) => total + sign * integer.exact(), 0n);
  return {
    exact,
    get value(): number {
      return Number(exact());
    },
  };
}

function largestOf(sums: readonly Integer[]): number {
  let largest = -Infinity;
  for (const { value } of sums) largest = Math.max(largest, value);
  return largest;
}

/** The formulas are parsed once for a process, because its state changes thousands of times in a run. */
export class Formulas {
  private readonly variables: StateVariables;
  private readonly role: readonly Integer[] | undefined;
  private readonly votedFor: Integer | undefined;
  private readonly numbers: readonly { field: (typeof NUMBERS)[number]; sums: readonly Integer[] }[];
  private readonly extra: readonly { name: string; sums: readonly Integer[] }[];
  private readonly plainTerm: Integer | undefined;
  private readonly plainCommit: Integer | undefined;

  constructor(variables: StateVariables, integers: ReadonlyMap<string, Integer>) {
    const { role, vote, extra = {} } = variables;
    const sumsOf = (formula: Formula): Integer[] => [formula].flat().map((sum) => sumOf(sum, integers));
    this.variables = variables;
    this.role = role === undefined ? undefined : sumsOf(role);
    this.votedFor = vote === undefined ? undefined : sumOf(vote, integers);
    this.numbers = NUMBERS.flatMap((field) => (variables[field] ? { field, sums: sumsOf(variables[field]) } : []));
    this.extra = Object.entries(extra).map(([name, formula]) => ({ name, sums: sumsOf(formula) }));
    this.plainTerm = integers.get(String(variables.term));
    this.plainCommit = integers.get(String(variables.commit_number));
  }

  /** The error is returned, because memory that is not initialised yet may hold anything. */
  state(): NodeState | UserError | null {
    const state: OpenState = {};
    if (this.role !== undefined) {
      const value = largestOf(this.role);
      const role = this.variables.roles![value];
      if (role === null) return null;
      if (role === undefined)
        return new UserError(`${this.variables.role} is ${value}`, 'give that value a role under `roles`');
      state.role = role;
    }
    for (const { field, sums } of this.numbers) {
      const value = largestOf(sums);
      if (!Number.isSafeInteger(value))
        return new UserError(`${field} is ${value}`, 'name a counter that stays below 2 ** 53');
      state[field] = value;
    }
    if (this.extra.length > 0)
      state.extra = Object.fromEntries(this.extra.map(({ name, sums }) => [name, largestOf(sums)]));
    return state;
  }

  /** The id for which the node has voted, or ''. */
  vote(): string {
    const id = this.votedFor?.value ?? -1;
    if (id === -1 || id === (this.variables.noVote ?? 0)) return '';
    return String(id >= 0 && Number.isSafeInteger(id) ? id : BigInt.asUintN(64, this.votedFor!.exact()));
  }

  /** The rising counters that are one variable each. No thread can be halfway through storing such a value. */
  plainCountersOf({ term, commit_number }: NodeState): NodeState {
    const counters: OpenState = {};
    if (term !== undefined && term === this.plainTerm?.value) counters.term = term;
    if (commit_number !== undefined && commit_number === this.plainCommit?.value)
      counters.commit_number = commit_number;
    return counters;
  }
}

/** Computes a node's state from the integers in its memory. */
import { UserError } from '../../plan/user-error.ts';
import type { NodeState, StateVariables } from '../../system/definition/cluster.ts';

type Formula = string | readonly string[];
type OpenState = { -readonly [Key in keyof NodeState]: NodeState[Key] };

/** A variable, which always has the value that was read last. */
export interface Integer {
  /** It is rounded beyond 2 ** 53. */
  readonly value: number;
  /** Whether it is -1, or the largest number of an unsigned type. */
  readonly hasAllBits: boolean;
  /** Ids may need all 64 bits. */
  exact(): bigint;
}

const NUMBERS = ['term', 'commit_number', 'op_number', 'applied_number', 'synced_number'] as const;

const isPath = (word: string): boolean => !/^([+-]|\d+)$/.test(word);

export function pathsIn(variables: StateVariables): string[] {
  const { role, vote, term, ballot, digest, extra = {} } = variables;
  const numbers = [term, ballot?.number, ballot?.node, ...NUMBERS.map((field) => variables[field])];
  const sums = [role, vote, ...numbers, digest, ...Object.values(extra)].flat();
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
    get hasAllBits(): boolean {
      return exact() === -1n;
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
  readonly votedFor: Integer | undefined;
  private readonly variables: StateVariables;
  private readonly role: readonly Integer[] | undefined;
  private readonly ballotNode: Integer | undefined;
  private readonly digest: Integer | undefined;
  private readonly numbers: readonly { field: (typeof NUMBERS)[number]; sums: readonly Integer[] }[];
  private readonly extra: readonly { name: string; sums: readonly Integer[] }[];
  private readonly plainTerm: Integer | undefined;
  private readonly plainCommit: Integer | undefined;

  constructor(given: StateVariables, integers: ReadonlyMap<string, Integer>) {
    const variables = given.ballot ? { ...given, term: given.ballot.number } : given;
    const { role, vote, ballot, digest, extra = {} } = variables;
    const sumsOf = (formula: Formula): Integer[] => [formula].flat().map((sum) => sumOf(sum, integers));
    this.variables = variables;
    this.role = role === undefined ? undefined : sumsOf(role);
    this.votedFor = vote === undefined ? undefined : sumOf(vote, integers);
    this.ballotNode = ballot && sumOf(ballot.node, integers);
    this.digest = digest === undefined ? undefined : sumOf(digest, integers);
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
    if (this.ballotNode !== undefined) {
      const { value } = this.ballotNode;
      const node = Number.isSafeInteger(value) ? value : String(BigInt.asUintN(64, this.ballotNode.exact()));
      state.ballot = { number: state.term!, node };
    }
    if (this.digest !== undefined) state.digest = BigInt.asUintN(64, this.digest.exact()).toString(16);
    if (this.extra.length > 0)
      state.extra = Object.fromEntries(this.extra.map(({ name, sums }) => [name, largestOf(sums)]));
    return state;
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

/** What docs/reference/workloads.md promises about keys, revisions and their watches. */
import type { Attempt, WatchEvent } from '../../../../src/engine/histories/workloads/attempt.ts';
import { highestNumber, isPossible, type Outcome, prefixes, range, type Specification } from './search.ts';

interface Store {
  readonly revision: number;
  readonly changes: readonly WatchEvent[];
}

/** What an operation writes when it meets `value`, or undefined if it writes nothing. */
function written({ input }: Attempt, value: string | null): string | null | undefined {
  if (input.op === 'cas') return value === input.from ? input.to : undefined;
  if (input.op === 'put') return input.value;
  return input.op === 'delete' ? null : undefined;
}

const keyOf = ({ input }: Attempt): string => ('key' in input ? input.key! : '');

export function plainKeys(): Specification<Record<string, string | null>> {
  return {
    start: {},
    outcomes(state, attempt) {
      const value = state[keyOf(attempt)] ?? null;
      const next = written(attempt, value);
      if (next === undefined) return [{ state, output: attempt.input.op === 'get' ? value : false }];
      return [{ state: { ...state, [keyOf(attempt)]: next }, output: attempt.input.op === 'cas' || null }];
    },
  };
}

function polled<State extends Store>(state: State, from: number, isFinal: boolean, top: number): Outcome<State>[] {
  const events = state.changes.filter(({ revision }) => revision >= from);
  // Other data may have used revisions, so a compaction can be ahead of the last change.
  const compactions = range(1, Math.max(top, state.revision + 1))
    .filter((compacted) => !isFinal || events.every(({ revision }) => revision < compacted))
    .map((compacted) => ({
      state: { ...state, revision: Math.max(state.revision, compacted - 1) },
      output: { compacted },
    }));
  return [...(isFinal ? [events] : prefixes(events)).map((output) => ({ state, output })), ...compactions];
}

function accessed<State extends Store>(
  state: State,
  attempt: Attempt,
  value: string | null,
  top: number,
): Outcome<State>[] {
  const next = written(attempt, value);
  if (next === undefined) return [{ state, output: attempt.input.op === 'get' ? value : false }];
  const writes = range(state.revision + 1, Math.max(top, state.revision + 2)).map((revision) => ({
    state: { ...state, revision, changes: [...state.changes, { revision, key: keyOf(attempt), value: next }] },
    output: revision,
  }));
  return value === null && next === null ? [{ state, output: false }, ...writes] : writes;
}

export function keysWithRevisions(history: readonly Attempt[]): Specification<Store> {
  const top = highestNumber(history) + 1;
  return {
    start: { revision: 0, changes: [] },
    outcomes(state, attempt) {
      if (attempt.input.op === 'poll') return polled(state, attempt.input.from, attempt.isFinal === true, top);
      const last = state.changes.findLast(({ key }) => key === keyOf(attempt));
      return accessed(state, attempt, last?.value ?? null, top);
    },
  };
}

function asPut(attempt: Attempt): Attempt {
  const { input } = attempt;
  return input.op === 'cas' ? { ...attempt, input: { op: 'put', key: input.key, value: input.to } } : attempt;
}

function withoutRevision(attempt: Attempt): Attempt {
  const { input, output } = attempt;
  if (input.op === 'delete' && output === false)
    return { ...attempt, input: { op: 'get', key: input.key }, output: null };
  return typeof output === 'number' ? { ...attempt, output: input.op === 'cas' || null } : attempt;
}

/**
 * Whether the keys are linearizable, and the revisions explain each answer on its own about the keys that have a write
 * of unknown revision. That is all that the checker promises for such keys.
 */
export function isEachAnswerPossible(history: readonly Attempt[]): boolean {
  const accesses = history.filter(({ input }) => input.op !== 'poll');
  const events = history.flatMap(({ output }): WatchEvent[] => (Array.isArray(output) ? output : []));
  const unnumbered = accesses.filter((each) => {
    const value = written(asPut(each), null);
    return (
      each.outcome === 'unknown' &&
      value !== undefined &&
      !events.some((event) => value !== null && event.value === value)
    );
  });
  const doubtful = accesses.filter((each) => each.outcome === 'ok' && unnumbered.map(keyOf).includes(keyOf(each)));
  const isPossibleAlone = (answer: Attempt | undefined): boolean => {
    const rest = history.flatMap((each) => {
      if (each === answer || !unnumbered.map(keyOf).includes(keyOf(each))) return each;
      return each.input.op === 'get' || each.output === false ? [] : asPut(each);
    });
    return isPossible(keysWithRevisions(rest), rest);
  };
  return isPossible(plainKeys(), accesses.map(withoutRevision)) && [undefined, ...doubtful].every(isPossibleAlone);
}

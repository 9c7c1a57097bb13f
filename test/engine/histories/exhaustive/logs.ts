/** What docs/reference/workloads.md promises about logs, committed offsets and sets. */
import type { Attempt, LogEntry } from '../../../../src/engine/histories/workloads/attempt.ts';
import { highestNumber, type Outcome, prefixes, range, type Specification, subsets } from './search.ts';

interface Log {
  readonly entries: readonly LogEntry[];
  /** Entries below this offset may be missing from any read. */
  readonly trimmed: number;
  /** Offsets that a read has reported as gone although no trim allowed that. No entry may ever have one. */
  readonly unused: readonly number[];
}

function read(state: Log, from: number, isFinal: boolean, top: number): Outcome<Log>[] {
  const asked = state.entries.filter(({ offset }) => offset >= from);
  const kept = asked.filter(({ offset }) => offset >= state.trimmed);
  const outcomes: Outcome<Log>[] = subsets(asked.filter(({ offset }) => offset < state.trimmed)).flatMap((old) =>
    (isFinal ? [kept] : prefixes(kept)).map((part) => ({ state, output: [...old, ...part] })),
  );
  if (isFinal && kept.length > 0) return outcomes;
  for (const compacted of range(1, kept[0]?.offset ?? Math.max(top, state.trimmed))) {
    const unused = [...state.unused, ...range(Math.max(from, state.trimmed), compacted - 1)];
    outcomes.push({ state: { ...state, unused }, output: { compacted } });
  }
  return outcomes;
}

export function log(history: readonly Attempt[]): Specification<Log> {
  const top = highestNumber(history) + 1;
  return {
    start: { entries: [], trimmed: 0, unused: [] },
    outcomes(state, { input, isFinal }) {
      if (input.op === 'read' || input.op === 'poll') return read(state, input.from, isFinal === true, top);
      if (input.op === 'trim')
        return [{ state: { ...state, trimmed: Math.max(state.trimmed, input.before) }, output: null }];
      if (input.op !== 'append') return [];
      const next = (state.entries.at(-1)?.offset ?? -1) + 1;
      return range(next, Math.max(top, Math.max(next, ...state.unused) + 1))
        .filter((offset) => !state.unused.includes(offset))
        .flatMap((offset) => {
          const longer = { ...state, entries: [...state.entries, { offset, value: input.value }] };
          return [offset, null].map((output) => ({ state: longer, output }));
        });
    },
  };
}

/** A log that never again has an entry at an offset which a read has skipped. */
export function strictLog(history: readonly Attempt[]): Specification<Log> {
  const store = log(history);
  const afterRead = ({ state, output }: Outcome<Log>, from: number): Outcome<Log> => {
    const start = Array.isArray(output) ? (output[0]?.offset ?? from) : (output as { compacted: number }).compacted;
    const entries = state.entries.filter(({ offset }) => offset < from || offset >= start);
    return { state: { ...state, entries, unused: [...state.unused, ...range(from, start - 1)] }, output };
  };
  return {
    ...store,
    outcomes(state, attempt, nowUs) {
      const { input } = attempt;
      const outcomes = store.outcomes(state, attempt, nowUs);
      return input.op === 'read' ? outcomes.map((each) => afterRead(each, input.from)) : outcomes;
    },
  };
}

/** Gives each of two partitions a state of its own. */
export function partitioned<State>(one: Specification<State>): Specification<State[]> {
  return {
    start: [one.start, one.start],
    outcomes(states, attempt, nowUs) {
      const at = 'partition' in attempt.input ? attempt.input.partition! : 0;
      return one
        .outcomes(states[at]!, attempt, nowUs)
        .map(({ state, output }) => ({ state: states.with(at, state), output }));
    },
  };
}

/** `current` has the offsets that no higher one has replaced, because a store may keep the highest or the latest. */
export function commits(): Specification<{ ever: number[]; current: number[] }> {
  return {
    start: { ever: [0], current: [0] },
    outcomes(state, { input, isFinal }) {
      const raisedTo = (offset: number) => [offset, ...state.current.filter((each) => each > offset)];
      if (input.op === 'commit')
        return [{ state: { ever: [input.offset, ...state.ever], current: raisedTo(input.offset) }, output: null }];
      const offsets = isFinal ? state.current : state.ever;
      return [...offsets, ...(offsets.includes(0) ? [null] : [])].map((output) => ({ state, output }));
    },
  };
}

/** A list may have any order, and may repeat a value. A final one has every value that an earlier answer shows. */
export function set(history: readonly Attempt[]): Specification<string[]> {
  return {
    start: [],
    outcomes(state, { input, isFinal, output, callSeq }) {
      if (input.op === 'add') return [{ state: [...state, input.value].sort(), output: null }];
      const due = history
        .filter(({ outcome, returnSeq }) => isFinal && outcome === 'ok' && returnSeq < callSeq)
        .flatMap((each) => (each.input.op === 'add' ? each.input.value : (each.output as string[])));
      const listed = Array.isArray(output) ? [...new Set(output)].sort().join() : undefined;
      return subsets(state)
        .reverse()
        .filter((part) => due.every((value) => part.includes(value)))
        .map((part) => ({ state, output: part.join() === listed ? output : part }));
    },
  };
}

/** A set that lists no value twice. */
export function strictSet(history: readonly Attempt[]): Specification<string[]> {
  const store = set(history);
  const hasRepeats = (output: unknown): boolean => Array.isArray(output) && new Set(output).size < output.length;
  return { ...store, outcomes: (...given) => store.outcomes(...given).filter(({ output }) => !hasRepeats(output)) };
}

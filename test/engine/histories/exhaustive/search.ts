/** A plain search over all orders and outcomes of a small history. It takes only types from the checkers. */
import type { Attempt } from '../../../../src/engine/histories/workloads/attempt.ts';

export interface Outcome<State> {
  readonly state: State;
  readonly output: unknown;
}

/** What a correct store may do, one operation at a time. States are JSON, and are never changed in place. */
export interface Specification<State> {
  readonly start: State;
  /** Every answer that the operation may get at the time `nowUs`, with the state after it. */
  outcomes(state: State, attempt: Attempt, nowUs: number): Outcome<State>[];
  /** Whether the time of an operation matters, and not only its place in the order. */
  readonly isTimed?: boolean;
  readonly ignoresRealTime?: boolean;
}

export const TICK_US = 1_000;

export function range(first: number, last: number): number[] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, at) => first + at);
}

/** The longest comes first. */
export function prefixes<Item>(items: readonly Item[]): Item[][] {
  return range(0, items.length).map((cut) => items.slice(0, items.length - cut));
}

export function subsets<Item>(items: readonly Item[]): Item[][] {
  return range(0, 2 ** items.length - 1).map((bits) => items.filter((_, at) => (bits >> at) & 1));
}

/** The highest offset, revision or token in a history. All higher ones are alike, so a search needs only a few of them. */
export function highestNumber(history: readonly Attempt[]): number {
  const text = JSON.stringify(history.map(({ input, output }) => [input, output])).replaceAll(/"[^"]*"/g, '');
  return Math.max(0, ...(text.match(/\d+/g) ?? []).map(Number));
}

/** An operation without an answer may take effect at any time after its call, with any outcome, or never. */
export function isPossible<State>(specification: Specification<State>, history: readonly Attempt[]): boolean {
  const visited = new Set<string>();
  const search = (state: State, left: readonly Attempt[], nowUs: number): boolean => {
    const answered = left.filter(({ outcome }) => outcome === 'ok');
    if (answered.length === 0) return true;
    const key = JSON.stringify([state, left.map(({ callSeq }) => callSeq), nowUs]);
    if (visited.has(key)) return false;
    visited.add(key);
    for (const next of left) {
      if (!specification.ignoresRealTime && answered.some(({ returnSeq }) => returnSeq < next.callSeq)) continue;
      if (specification.isTimed && nowUs < next.callUs) continue;
      const rest = left.filter((each) => each !== next);
      const answer = JSON.stringify(next.output);
      for (const outcome of specification.outcomes(state, next, nowUs)) {
        const fits = next.outcome === 'unknown' || JSON.stringify(outcome.output) === answer;
        if (fits && search(outcome.state, rest, nowUs)) return true;
      }
    }
    const mayWait = specification.isTimed === true && answered.every(({ returnUs }) => nowUs < returnUs!);
    return mayWait && search(state, left, nowUs + TICK_US);
  };
  const possible = history.filter(({ outcome }) => outcome !== 'not-done');
  return search(specification.start, possible, 0);
}

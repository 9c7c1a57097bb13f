/** What docs/reference/workloads.md promises about locks, and about a key with a lease. */
import type { Attempt } from '../../../../src/engine/histories/workloads/attempt.ts';
import { highestNumber, type Outcome, range, type Specification } from './search.ts';

export const LEASE_MS = 6;

interface Lock {
  readonly holder: string | null;
  readonly sinceUs: number;
  readonly token: number;
}

/** This lock may refuse any request. */
export function lock(history: readonly Attempt[], leaseMs: number, hasTokens: boolean): Specification<Lock> {
  const top = highestNumber(history);
  return {
    start: { holder: null, sinceUs: 0, token: 0 },
    isTimed: true,
    outcomes(state, { input, callUs, outcome }, nowUs) {
      const owner = 'owner' in input ? input.owner! : '';
      const refusal = { state, output: false };
      const holds = state.holder === owner;
      if (input.op === 'release') return [{ state: holds ? { ...state, holder: null } : state, output: null }];
      if (input.op === 'renew')
        return holds
          ? [{ state: { ...state, sinceUs: Math.max(state.sinceUs, callUs) }, output: true }, refusal]
          : [refusal];
      if (state.holder !== null && nowUs < state.sinceUs + leaseMs * 1_000) return [refusal];
      const held = { ...state, holder: owner, sinceUs: callUs };
      // A token that no client has received fences nothing.
      if (!hasTokens || outcome === 'unknown') return [{ state: held, output: true }, refusal];
      const tokens = range(state.token + 1, Math.max(top, state.token + 2));
      return [...tokens.map((token) => ({ state: { ...held, token }, output: token })), refusal];
    },
  };
}

/** Takes the answer from each release that overlaps its owner's `acquire`, so that it may still take effect later. */
export function withEarlyReleasesOpen(history: readonly Attempt[]): Attempt[] {
  return history.map((release) => {
    const { input, outcome, callSeq, returnSeq } = release;
    if (input.op !== 'release' || outcome !== 'ok') return release;
    const acquire = history.find((each) => each.input.op === 'acquire' && each.input.owner === input.owner);
    const overlaps = acquire !== undefined && callSeq < acquire.returnSeq && acquire.callSeq < returnSeq;
    return overlaps ? { ...release, outcome: 'unknown' } : release;
  });
}

interface Lease {
  readonly value: string | null;
  /** The key may end from then on. */
  readonly earliestUs: number;
}

/** Whether a read was sent more than a lease after every request that may have extended the key. */
function isOverdue(read: Attempt, history: readonly Attempt[]): boolean {
  const requests = history.filter(
    ({ input, outcome, output }) => input.op !== 'get' && outcome !== 'not-done' && output !== false,
  );
  const over = requests.filter(
    ({ callSeq, callUs, returnUs }) =>
      callSeq > read.returnSeq || (returnUs ?? callUs) + LEASE_MS * 1_000 < read.callUs,
  );
  return requests.length > 0 && over.length === requests.length;
}

export function leasedKey(history: readonly Attempt[]): Specification<Lease> {
  return {
    start: { value: null, earliestUs: 0 },
    isTimed: true,
    outcomes(state, attempt, nowUs) {
      const { input, callUs, isFinal } = attempt;
      const extended = {
        value: input.op === 'lease' ? input.value : state.value,
        earliestUs: Math.max(state.earliestUs, callUs + LEASE_MS * 1_000),
      };
      if (input.op === 'lease') return [{ state: extended, output: null }];
      const outcomes: Outcome<Lease>[] = [];
      if (input.op === 'renew') {
        if (state.value !== null) outcomes.push({ state: extended, output: true });
        return [...outcomes, { state, output: false }];
      }
      if (!isFinal || !isOverdue(attempt, history)) outcomes.push({ state, output: state.value });
      if (nowUs >= state.earliestUs) outcomes.push({ state: { ...state, value: null }, output: null });
      return outcomes;
    },
  };
}

/** The same store, but it answers `false` only in the states in which `mayRefuse` allows that. */
function refusingOnly<State>(
  store: Specification<State>,
  mayRefuse: (state: State, attempt: Attempt, nowUs: number) => boolean,
): Specification<State> {
  return {
    ...store,
    outcomes: (state, attempt, nowUs) =>
      store
        .outcomes(state, attempt, nowUs)
        .filter(({ output }) => output !== false || mayRefuse(state, attempt, nowUs)),
  };
}

/** A lease may end late, so a lock that has a holder may always refuse another owner. */
export const strictLock = (history: readonly Attempt[], leaseMs: number, hasTokens: boolean) =>
  refusingOnly(lock(history, leaseMs, hasTokens), ({ holder, sinceUs }, { input }, nowUs) =>
    input.op === 'renew' ? holder !== input.owner || nowUs >= sinceUs + leaseMs * 1_000 : holder !== null,
  );

export const strictLeasedKey = (history: readonly Attempt[]) =>
  refusingOnly(leasedKey(history), ({ value, earliestUs }, _, nowUs) => value === null || nowUs >= earliestUs);

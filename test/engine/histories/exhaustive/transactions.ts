/** The levels of isolation, as stores that run transactions. The checker looks for cycles of dependencies instead. */
import type { Attempt, ListStep } from '../../../../src/engine/histories/workloads/attempt.ts';
import type { Isolation } from '../../../../src/engine/histories/workloads/transactions.ts';
import { prefixes, type Specification } from './search.ts';

/** The committed transactions, in their order. */
type Commits = readonly (readonly ListStep[])[];

const stepsOf = ({ input }: Attempt): readonly ListStep[] => (input.op === 'transact' ? input.steps : []);

function listIn(commits: Commits, key: string): string[] {
  return commits.flat().flatMap((step) => (step.op === 'append' && step.key === key ? step.value : []));
}

export function valuesReadBy({ output }: Attempt): unknown[] {
  return Array.isArray(output) ? output.flat() : [];
}

/** Each read sees any committed state. An append locks its list, so a read after it sees the latest. */
function committedReads(state: Commits, steps: readonly ListStep[]): unknown[][] {
  let outputs: unknown[][] = [[]];
  for (const [at, { op, key }] of steps.entries()) {
    const own = steps.slice(0, at);
    const views = listIn([own], key).length > 0 ? [[...state, own]] : prefixes(state);
    const lists = new Map(views.map((view) => [listIn(view, key).length, listIn(view, key)]));
    const items = op === 'append' ? [null] : [...lists.values()];
    outputs = outputs.flatMap((output) => items.map((item) => [...output, item]));
  }
  return outputs;
}

/** At every level, nobody reads a value before it is sent, and a final read has all commits that an earlier answer shows. */
function fitsRealTime(reader: Attempt, history: readonly Attempt[]): boolean {
  const earlier = history.filter(({ outcome, returnSeq }) => outcome === 'ok' && returnSeq < reader.callSeq);
  return history.every((writer) => {
    const values = stepsOf(writer).flatMap((step) => (step.op === 'append' ? step.value : []));
    const sees = (each: Attempt): boolean => values.some((value) => valuesReadBy(each).includes(value));
    if (writer.callSeq > reader.returnSeq) return !sees(reader);
    if (!reader.isFinal || reader.outcome !== 'ok' || !(earlier.includes(writer) || earlier.some(sees))) return true;
    const lists = reader.output as string[][];
    return stepsOf(reader).every(({ key }, at) =>
      listIn([stepsOf(writer)], key).every((value) => lists[at]!.includes(value)),
    );
  });
}

/** Under snapshot isolation, a transaction must have seen each earlier append to its lists that `conflicts`. */
export function transactions(
  history: readonly Attempt[],
  isolation: Isolation,
  conflicts: (value: string) => boolean = () => true,
): Specification<Commits> {
  const untimely = history.filter((each) => !fitsRealTime(each, history));
  return {
    start: [],
    ignoresRealTime: isolation !== 'strict-serializable',
    outcomes(state, attempt) {
      if (untimely.includes(attempt)) return [];
      const steps = stepsOf(attempt);
      const appends = steps.filter(({ op }) => op === 'append');
      const next = appends.length > 0 ? [...state, appends] : state;
      if (isolation === 'read-committed')
        return committedReads(state, steps).map((output) => ({ state: next, output }));
      return (isolation === 'snapshot-isolation' ? prefixes(state) : [state])
        .filter(({ length }) => !appends.some(({ key }) => listIn(state.slice(length), key).some(conflicts)))
        .map((snapshot) => ({
          state: next,
          output: steps.map(({ op, key }, at) =>
            op === 'read' ? listIn([...snapshot, steps.slice(0, at)], key) : null,
          ),
        }));
    },
  };
}

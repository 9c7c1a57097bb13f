/** The history of a user's system in the form of docs/reference/histories.md. */
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import type { History, Observer } from '../../engine/system.ts';
import { UserError } from '../../plan/user-error.ts';

const attemptsOf = new WeakMap<Observer, readonly Attempt<unknown>[]>();

/** Gives the history that has this observer the list in which a run records its operations. */
export function feedHistory(observer: Observer | null, attempts: readonly Attempt<unknown>[]): void {
  if (observer !== null) attemptsOf.set(observer, attempts);
}

function timesOf({ client, node, callSeq, returnSeq, callUs, returnUs }: Attempt<unknown>): object {
  return { client, node, call: callSeq, return: returnUs === null ? null : returnSeq, callUs, returnUs };
}

const isKeyValue = ({ input }: Attempt<unknown>): boolean => ['get', 'put', 'cas'].includes(Object(input).op);

/** The format has only strings. If any value is something else, all are written as JSON, so that 1 and '1' stay apart. */
function keyValueLines(attempts: readonly Attempt<unknown>[]): object[] {
  const valuesOf = ({ input, output }: Attempt<unknown>): Record<string, unknown> => {
    const { op, value, from, to } = Object(input);
    return op === 'get' ? { result: output } : op === 'put' ? { value } : { from, to };
  };
  const arePlain = attempts.every((each) =>
    Object.values(valuesOf(each)).every((value) => typeof (value ?? '') === 'string'),
  );
  const text = (value: unknown): unknown => (arePlain || value === null ? value : JSON.stringify(value));
  return attempts.map((attempt) => {
    const { op, key = '' } = Object(attempt.input);
    const values = Object.fromEntries(
      Object.entries(valuesOf(attempt)).map(([name, value]) => [name, text(value ?? null)]),
    );
    const line = { ...timesOf(attempt), op, key: String(key) };
    return values['value'] === null ? { ...line, op: 'delete' } : { ...line, result: attempt.output, ...values };
  });
}

function workloadLine(attempt: Attempt<unknown>): object {
  const { input, output, outcome, isFinal, process, epoch, calmSinceUs } = attempt;
  const ending = outcome === 'not-done' ? { notDone: true } : { result: output };
  return {
    ...timesOf(attempt),
    process,
    epoch,
    calmSinceUs,
    ...Object(input),
    ...ending,
    ...(isFinal && { final: true }),
  };
}

export function historyOf(workload: WorkloadKind | undefined): History {
  const observer = { id: 'history' };
  const attempts = (): Attempt<unknown>[] =>
    (attemptsOf.get(observer) ?? []).filter(({ node, input }) => !workload || (node && Object(input).op !== 'action'));
  const { adapter: _, clients: _clients, everyMs: _everyMs, timeoutMs: _timeoutMs, ...kind } = Object(workload);
  return {
    observer,
    ...(workload && { workload: kind }),
    get model() {
      return attempts().every(isKeyValue) && !kind.revisions && !kind.readLevels ? 'kv' : workload ? 'workload' : 'own';
    },
    operations() {
      if (attempts().length === 0)
        throw new UserError(
          'this run has recorded no operation',
          'give the system a `workload`, or call operation() in its clients',
        );
      if (this.model === 'kv') return keyValueLines(attempts().filter(({ outcome }) => outcome !== 'not-done'));
      return attempts().map(
        workload ? workloadLine : (each) => ({ ...timesOf(each), input: each.input, result: each.output }),
      );
    },
  };
}

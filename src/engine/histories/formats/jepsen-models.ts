/**
 * From paired events to operations. `:ok` is an answer; `:fail` says that the operation had no effect, and it is left
 * out; after `:info`, or without a completion, nobody knows. A read without an answer is left out, too.
 */

import { NEVER_RETURNED } from '../sequential-model.ts';
import { type Edn, ednText } from './edn.ts';
import {
  fault,
  type HistoryFault,
  quote,
  type Reading,
  type RecordedHistory,
  type RecordedOperation,
  type Report,
} from './history-record.ts';
import type { Call, Calls, JepsenEvent } from './jepsen-calls.ts';
import { type Dialect, isPair, KV, MULTI_REGISTER, MUTEX, REGISTER, unquoted } from './jepsen-dialects.ts';

/** The first operation that only one model has says the model. */
export function historyOfCalls(
  calls: Calls,
  format: 'jepsen' | 'edn',
  reading: Reading,
  report: Report,
): RecordedHistory {
  const common = { kind: 'history', format, positions: calls.oneToALine ? 'line' : 'position' } as const;
  const telling = (calls.all.find(({ invoke }) => invoke.f !== ':cas') ?? calls.all[0])?.invoke;
  const has = ({ functions }: Pick<typeof KV, 'functions'>) => functions.some(([f]) => f === telling?.f);
  const tupled = hasTuples(calls.all);
  const read = <Input, Output>(dialect: Dialect<Input, Output>) =>
    calls.all.flatMap((call) => {
      const operation = operationOf(call, dialect, { ...reading, tupled, byLine: calls.oneToALine });
      if (operation === undefined || !('problem' in operation)) return operation ?? [];
      report(operation);
      return [];
    });
  if (has(MUTEX)) return { ...common, model: 'mutex', operations: read(MUTEX) };
  if (has(MULTI_REGISTER)) return { ...common, model: 'multi-register', operations: read(MULTI_REGISTER) };
  if (has(KV) && (telling?.key !== undefined || (tupled && !has(REGISTER)))) {
    return { ...common, format: tupled ? format : 'kv-text', model: 'kv', operations: read(KV), absent: '' };
  }
  return { ...common, model: 'register', operations: read(REGISTER) };
}

/** Whether values are `[key value]`, as `jepsen.independent` and Maelstrom's `lin-kv` write them. */
function hasTuples(calls: readonly Call[]): boolean {
  return calls.some(({ invoke: { f, value } }) => {
    if (!isPair(value) || f === ':write') return false;
    return f === ':cas' || f === ':txn'
      ? value[0] !== null && !Array.isArray(value[0]) && Array.isArray(value[1])
      : value[1] === null;
  });
}

function operationOf<Input, Output>(
  { process, invoke, completion, invokedAt, completedAt }: Call,
  dialect: Dialect<Input, Output>,
  { failedCas, tupled, byLine }: Reading & { readonly tupled: boolean; readonly byLine: boolean },
): RecordedOperation<Input, Output> | HistoryFault | undefined {
  const { f } = invoke;
  const example = dialect.functions.find(([name]) => name === f)?.[1];
  if (example === undefined) {
    const known = dialect.functions.map(([name]) => name).join(', ');
    return at(
      invoke,
      `unknown operation ${f}`,
      `this history's model has ${known}; docs/reference/histories.md lists the models`,
    );
  }
  const inner = ({ value }: JepsenEvent): Edn => (tupled && isPair(value) ? value[1] : value);
  const inputOf = (event: JepsenEvent): Input | undefined => {
    const key = tupled ? (isPair(event.value) ? event.value[0] : undefined) : event.key;
    if (key === undefined) return tupled ? undefined : dialect.input(f, event.value, undefined);
    return dialect.input(f, inner(event), unquoted(key) ?? ednText(key));
  };
  const form = `give ${tupled ? '[key value] with ' : ''}a value such as ${example}`;
  const input = inputOf(invoke);
  if (input === undefined) return at(invoke, `${f} is invoked with ${shown(invoke)}`, form);
  const callSeq = byLine ? invoke.line : invokedAt;
  // Jepsen's first test of etcd wrote `:fail` for a time-out, too.
  if (
    completion === undefined ||
    completion.type === ':info' ||
    (completion.type === ':fail' && completion.value === ':timed-out')
  ) {
    return dialect.onlyReads(input)
      ? undefined
      : { process, input, output: undefined, callSeq, returnSeq: NEVER_RETURNED };
  }
  const returnSeq = byLine ? completion.line : completedAt;
  const same = JSON.stringify(inputOf(completion)) === JSON.stringify(input);
  if (completion.type === ':fail') {
    return failedCas === 'compared' && f === ':cas' && same
      ? { process, input, output: dialect.refused, callSeq, returnSeq }
      : undefined;
  }
  if (!same) {
    const problem = `the ${f} of line ${invoke.line} is completed with other arguments: ${shown(completion)}`;
    return at(completion, problem, 'repeat the key and the arguments of the :invoke');
  }
  const output = dialect.output(input, inner(completion));
  return output === undefined
    ? at(completion, `${f} returned ${shown(completion)}`, form)
    : { process, input, output, callSeq, returnSeq };
}

function shown({ value }: JepsenEvent): string {
  return quote(ednText(value));
}

function at({ line, column }: JepsenEvent, problem: string, remedy: string): HistoryFault {
  return { ...fault(problem, remedy), line, column };
}

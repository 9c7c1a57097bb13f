// Calls the functions of a JavaScript adapter. It runs on a client's host, in the simulated Node or in the real one.
import type { Operation, Perform, Result } from './messages.ts';

/** JSON would turn NaN into null, which is a valid result of some operations. */
function plain(_: string, value: unknown): unknown {
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof Set) return [...value];
  return Number.isNaN(value) ? 'NaN' : value;
}

/** The result of a write is not checked, and may be any object of the client library. */
function asJson(output: unknown): unknown {
  try {
    return JSON.parse(JSON.stringify({ output }, plain)).output;
  } catch (error) {
    return { notJson: String(error) };
  }
}

function errorText(error: unknown): string {
  const { cause, stack } = Object(error);
  const place = /\/app\/(?!node_modules\/)([^\s:)]+:\d+)/.exec(stack)?.[1];
  return `${error}${cause === undefined ? '' : ` (${cause})`}${place === undefined ? '' : ` at ${place}`}`;
}

const malformed = (error: string): Result => ({ outcome: 'malformed', error });

/** `reject` is told what is wrong with the adapter itself, because the end of a client says nothing about the system. */
export async function loadFunctions(file: string, reject: (problem: string) => void): Promise<Perform> {
  let crash = '';
  process.on('uncaughtExceptionMonitor', (error) => (crash = `crashes with ${errorText(error)}`));
  process.on('exit', (code) => reject(crash || `ends its process with exit code ${code}`));
  const exported = await import(file).catch((error) => {
    reject(`cannot be loaded: ${errorText(error)}`);
    return {};
  });
  // A default export that was compiled to CommonJS is nested once more.
  const adapter = exported.default?.default ?? exported.default ?? exported;

  async function call({ input, node }: Operation, signal: AbortSignal): Promise<Result> {
    const [holder, name] = input.op === 'action' ? [adapter.actions, input.name] : [adapter, input.op];
    if (typeof holder?.[name] !== 'function')
      return malformed(`has no function ${input.op === 'action' ? 'actions.' : ''}${name}`);
    try {
      return { outcome: 'ok', output: asJson(await holder[name]({ ...input, node, signal })) };
    } catch (error) {
      if (error instanceof ReferenceError) return malformed(`throws ${errorText(error)}`);
      if (await adapter.wrong?.(error)) return { outcome: 'wrong', error: errorText(error) };
      return { outcome: (await adapter.notDone?.(error)) ? 'not-done' : 'unknown', error: errorText(error) };
    }
  }

  return (operation) =>
    new Promise((resolve) => {
      const controller = new AbortController();
      const timer = setTimeout(() => {
        resolve({ outcome: 'unknown', error: `no answer in ${operation.timeoutMs} ms` });
        controller.abort();
      }, operation.timeoutMs);
      call(operation, controller.signal)
        .then(resolve, (error) => resolve(malformed(`has a notDone or wrong that throws ${errorText(error)}`)))
        .finally(() => clearTimeout(timer));
    });
}

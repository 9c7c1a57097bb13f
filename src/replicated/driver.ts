// The program of a workload's client. It runs inside the simulation, and does what the run orders with the user's adapter,
// whose file is its argument. It imports only types from firedrill's own files.
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Order, Result } from './messages.ts';

type Operation = Exclude<Order, { pauseMs: number }>;

const probes = createRequire(import.meta.url)('firedrill/probes');
const ask = (result?: Result): Order => JSON.parse(probes.ask(JSON.stringify({ result }, plain)));

/** JSON would turn NaN into null, which is a valid result of some operations. */
function plain(_: string, value: unknown): unknown {
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof Set) return [...value];
  return Number.isNaN(value) ? 'NaN' : value;
}

function errorText(error: unknown): string {
  const { cause, stack } = Object(error);
  const place = /\/app\/(?!node_modules\/)([^\s:)]+:\d+)/.exec(stack)?.[1];
  return `${error}${cause === undefined ? '' : ` (${cause})`}${place === undefined ? '' : ` at ${place}`}`;
}

const malformed = (error: string): Result => ({ outcome: 'malformed', error });

// The end of a client says nothing about the system under test.
let crash = '';
process.on('uncaughtExceptionMonitor', (error) => (crash = `crashes with ${errorText(error)}`));
process.on('exit', (code) => ask(malformed(crash || `ends its process with exit code ${code}`)));

const exported = await import(process.argv[2]!).catch((error) =>
  ask(malformed(`cannot be loaded: ${errorText(error)}`)),
);
// A default export that was compiled to CommonJS is nested once more.
const adapter = exported.default?.default ?? exported.default ?? exported;

async function perform({ input, node }: Operation, signal: AbortSignal): Promise<Result> {
  const [holder, name] = input.op === 'action' ? [adapter.actions, input.name] : [adapter, input.op];
  if (typeof holder?.[name] !== 'function')
    return malformed(`has no function ${input.op === 'action' ? 'actions.' : ''}${name}`);
  try {
    const output = await holder[name]({ ...input, node, signal });
    // What these return is not checked, and may be an object that JSON cannot hold.
    return { outcome: 'ok', output: ['put', 'add', 'release', 'action'].includes(input.op) ? null : output };
  } catch (error) {
    if (error instanceof ReferenceError) return malformed(`throws ${errorText(error)}`);
    return { outcome: (await adapter.notDone?.(error)) ? 'not-done' : 'unknown', error: errorText(error) };
  }
}

function inTime(operation: Operation): Promise<Result> {
  const controller = new AbortController();
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      resolve({ outcome: 'unknown', error: `no answer in ${operation.timeoutMs} ms` });
      controller.abort();
    }, operation.timeoutMs);
    perform(operation, controller.signal)
      .then(resolve, (error) => resolve(malformed(`has a notDone that throws ${errorText(error)}`)))
      .finally(() => clearTimeout(timer));
  });
}

for (let order = ask(); ; )
  order = ask('pauseMs' in order ? await sleep(order.pauseMs, undefined) : await inTime(order));

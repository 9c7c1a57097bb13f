// The thread through which a run asks the model. A run cannot await, so it blocks while this thread does the waiting.
// It imports only types from the rest of firedrill.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { type MessagePort, workerData } from 'node:worker_threads';

/** How the adapter is started outside the simulation: as a command, or as a module of JavaScript. */
export type Launch = { readonly root: string; readonly env: Readonly<Record<string, string>> } & (
  | { readonly command: readonly string[] }
  | { readonly entry: string }
);

/** A line that the model has answered, something else that it has printed, or why it can answer no more. */
export type Message = { readonly line: string } | { readonly printed: string } | { readonly end: string };

export interface ThreadData {
  readonly launch: Launch;
  readonly port: MessagePort;
  /** Counts the messages, so that the other side can wait for the next. */
  readonly sent: Int32Array;
}

const { launch, port, sent }: ThreadData = workerData;

function post(message: Message): void {
  port.postMessage(message);
  Atomics.add(sent, 0, 1);
  Atomics.notify(sent, 0);
}

function serveCommand([executable, ...args]: readonly string[]): void {
  const child = spawn(executable!, args, { cwd: launch.root, env: launch.env });
  createInterface({ input: child.stdout }).on('line', (line) => line.trim() !== '' && post({ line }));
  createInterface({ input: child.stderr }).on('line', (printed) => post({ printed }));
  child.stdin.on('error', () => {});
  child.on('error', (error) => post({ end: `cannot be started: ${error.message}` }));
  child.on('close', (code, signal) => post({ end: `ends with ${signal ?? `exit code ${code}`}` }));
  port.on('message', (line) => child.stdin.write(`${line}\n`));
  port.on('close', () => child.kill('SIGKILL'));
}

async function serveModule(entry: string): Promise<void> {
  const exported = await import(pathToFileURL(entry).href);
  const adapter = exported.default?.default ?? exported.default ?? exported;
  port.on('message', async (line) => {
    const { id, op, ...request } = JSON.parse(line);
    try {
      const has = typeof adapter[op] === 'function';
      const answer = has ? { result: (await adapter[op](request)) ?? null } : { unsupported: true };
      post({ line: JSON.stringify({ id, ...answer }) });
    } catch (error) {
      post({ line: JSON.stringify({ id, error: String(Object(error).stack ?? error) }) });
    }
  });
}

process.on('uncaughtException', (error) => post({ end: `crashes with ${error}` }));
process.on('exit', (code) => post({ end: `ends with exit code ${code}` }));
if ('command' in launch) serveCommand(launch.command);
else await serveModule(launch.entry);

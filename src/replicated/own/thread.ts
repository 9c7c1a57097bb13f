// The thread through which a run asks the model. A run cannot await, so it blocks while this thread does the waiting.
// It imports only types from the rest of firedrill.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { type MessagePort, workerData } from 'node:worker_threads';

/** How the adapter is started outside the simulation. The command confines it (workload.ts). */
export interface Launch {
  readonly command: readonly string[];
  readonly root: string;
  readonly env: Readonly<Record<string, string>>;
  /** The descriptor on which it answers, which is stdout by default. */
  readonly answersOn?: 3;
}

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

process.on('uncaughtException', (error) => post({ end: `cannot be started: ${error}` }));
const { command, root, env, answersOn = 1 } = launch;
const child = spawn(command[0]!, command.slice(1), { cwd: root, env, stdio: ['pipe', 'pipe', 'pipe', 'pipe'] });
for (const fd of [1, 2, 3])
  createInterface({ input: child.stdio[fd] as Readable }).on('line', (line) => {
    if (line.trim() !== '') post(fd === answersOn ? { line } : { printed: line });
  });
child.stdin.on('error', () => {});
child.on('error', (error) => post({ end: `cannot be started: ${error.message}` }));
child.on('close', (code, signal) => post({ end: `ends with ${signal ?? `exit code ${code}`}` }));
port.on('message', (line) => child.stdin.write(`${line}\n`));
port.on('close', () => child.kill('SIGKILL'));

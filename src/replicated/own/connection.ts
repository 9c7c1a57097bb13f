/** Asks a copy of the adapter that runs outside the simulation, where its answers cost no simulated time and no traced calls. */
import { extname } from 'node:path';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { attempt } from '../../plan/attempt.ts';
import type { Launch, Message, ThreadData } from './thread.ts';

/** Real time for one answer. It is below the time after which a campaign takes a worker for hung. */
const PATIENCE_MS = 12_000;
const LAST_LINES = 15;
const LINE_LENGTH_MAX = 300;

/** This file is TypeScript until firedrill is built. */
type Answer = { id?: unknown; result?: unknown; error?: unknown; unsupported?: unknown };

const THREAD = new URL(`./thread${extname(import.meta.url)}`, import.meta.url);

/** The message completes a sentence about the adapter. */
export class ModelError extends Error {}

export const UNSUPPORTED = Symbol('the adapter has no such function');

/** A model has no state of its own, so its process can be ended whenever another run needs one. */
let latest: Connection | undefined;

export class Connection {
  private readonly launch: Launch;
  private readonly patienceMs: number;
  private readonly sent = new Int32Array(new SharedArrayBuffer(4));
  private open: MessagePort | undefined;
  private printed: string[] = [];
  private lastId = 0;

  constructor(launch: Launch, patienceMs = PATIENCE_MS) {
    this.launch = launch;
    this.patienceMs = patienceMs;
  }

  /** `fields` is the JSON of the request's further fields, each after a comma. States are kept as texts, and go in as they are. */
  ask(op: string, fields = ''): unknown {
    const port = (this.open ??= this.start());
    const id = ++this.lastId;
    port.postMessage(`{"id":${id},"op":"${op}"${fields}}`);
    const line = this.nextLine(port, op);
    const answer: Answer | undefined = attempt(() => JSON.parse(line), undefined);
    if (answer?.id !== id)
      this.fail(`printed a line that is no answer to ${op} (logs belong on stderr): ${line.slice(0, LINE_LENGTH_MAX)}`);
    if (typeof answer.error === 'string') this.fail(`fails in ${op}: ${answer.error}`);
    if (answer.unsupported === true) return UNSUPPORTED;
    if (!('result' in answer)) this.fail(`answers ${op} with neither \`result\` nor \`error\``);
    return answer.result;
  }

  close(): void {
    // The thread then ends its child.
    this.open?.close();
    this.open = undefined;
  }

  private start(): MessagePort {
    latest?.close();
    latest = this;
    this.printed = [];
    const { launch, sent } = this;
    const { port1, port2 } = new MessageChannel();
    const workerData: ThreadData = { launch, port: port2, sent };
    const apart = { execArgv: [], env: launch.env, stdout: true, stderr: true };
    const worker = new Worker(THREAD, { workerData, transferList: [port2], ...apart });
    worker.unref();
    return port1;
  }

  private nextLine(port: MessagePort, op: string): string {
    const untilMs = performance.now() + this.patienceMs;
    for (;;) {
      const count = Atomics.load(this.sent, 0);
      const message: Message | undefined = receiveMessageOnPort(port)?.message;
      if (message !== undefined && 'line' in message) return message.line;
      if (message !== undefined && 'end' in message) this.fail(`${message.end} in ${op}`);
      if (performance.now() > untilMs) this.fail(`has not answered ${op} within ${this.patienceMs / 1_000} s`);
      if (message === undefined) Atomics.wait(this.sent, 0, count, untilMs - performance.now());
      else if (this.printed.push(`\n  ${message.printed.slice(0, LINE_LENGTH_MAX)}`) > LAST_LINES) this.printed.shift();
    }
  }

  private fail(problem: string): never {
    this.close();
    throw new ModelError(problem + (this.printed.length === 0 ? '' : `, after printing:${this.printed.join('')}`));
  }
}

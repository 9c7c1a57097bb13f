import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Internal } from '../../outside.ts';
import type { Channel, Packed, Report, Standard } from '../../processes.ts';
import { pack, portOn, unpack } from '../bindings/messaging.ts';
import { Handle, Resource } from '../bindings/resources.ts';
import { binding, process, required } from '../library/library.ts';
import { thrownAt } from '../runtime/ending.ts';
import { life, perLife } from '../runtime/life.ts';
import { unsupported, unsupportedAll } from '../runtime/unsupported.ts';
import { inherited, launch } from './child-process.ts';
import { countOptions } from './command.ts';
import { attach } from './pipes.ts';

/** `node:worker_threads`. Node's own is mostly native, so this is ours. Each thread is a program of the host. */

const SHARE_ENV = Symbol.for('nodejs.worker_threads.SHARE_ENV');

const environment = perLife(() => new Map<unknown, unknown>());
const ownProcess = perLife(() => life.host.processes.birth?.thread?.process ?? { pid: life.host.pid, threads: 0 });

/** An error that a thread dies of, for its parent. A clone alone would lack the error's own properties. */
export function packError(error: Internal): Packed {
  try {
    return pack(error instanceof Error ? [error, { ...error }, error.name] : [error], []);
  } catch {
    return pack([error instanceof Error ? new Error(error.message) : required('util').inspect(error)], []);
  }
}

function unpackError(packed: Packed): unknown {
  const [error, own, name] = unpack(packed)[0] as Internal[];
  if (own !== undefined && error.name !== name)
    Object.defineProperty(error, 'name', { value: name, writable: true, configurable: true });
  return own === undefined ? error : Object.assign(error, own);
}

function entryOf(file: Internal, options: Internal): { argv: string[]; code?: string } {
  const { ERR_INVALID_ARG_TYPE, ERR_WORKER_PATH } = required('internal/errors').codes;
  const args = (options.argv ?? []).map(String);
  if (options.eval) return { argv: ['[worker eval]', ...args], code: `${file}` };
  if (file?.href !== undefined)
    return { argv: [file.protocol === 'data:' ? file.href : fileURLToPath(file.href), ...args] };
  if (typeof file !== 'string') throw new ERR_INVALID_ARG_TYPE('filename', ['string', 'URL'], file);
  if (!/^\.{0,2}\//.test(file)) throw new ERR_WORKER_PATH(file);
  return { argv: [posix.resolve(life.folder, file), ...args] };
}

/** The threads of these pools block in `Atomics.wait` between tasks. A variable of their own makes them wait for messages. */
function variablesOfPool(file: string): Record<string, string> {
  const pool = /\/node_modules\/(piscina|tinypool)\//.exec(file)?.[1];
  if (pool === undefined) return {};
  life.host.caveat(`The threads of ${pool} waited without Atomics, so their timers also ran between tasks.`);
  return { PISCINA_DISABLE_ATOMICS: '1' };
}

/** The parent's side of a standard stream. Like Node's, it keeps the parent running only while the thread does. */
function streamOn(channel: Channel | undefined, isInput: boolean): Internal {
  if (channel === undefined) return isInput ? null : required('stream').Readable.from([]);
  const handle = attach(new (binding('pipe_wrap').Pipe)(0), channel, 'its thread');
  return new (required('net').Socket)({ handle, readable: !isInput, writable: isInput }).unref();
}

/** It gets its base class, `EventEmitter`, when Node's library is there. */
class Worker {
  declare on: Internal;
  declare once: Internal;
  declare emit: Internal;
  declare listenerCount: Internal;
  threadId: number;
  readonly threadName: string | null;
  readonly resourceLimits = {};
  readonly stdin: Internal;
  readonly stdout: Internal;
  readonly stderr: Internal;
  readonly #handle = new Handle('WORKER');
  readonly #port: Internal;
  readonly #pid: number;
  #isKilled = false;

  constructor(file: unknown, options: Internal = {}) {
    required('events').call(this);
    if (!life.host.isOffered()) unsupported('worker_threads.Worker');
    const { processes } = life.host;
    const entry = entryOf(file, options);
    if (options.env === SHARE_ENV) unsupported('worker_threads.SHARE_ENV');
    const execArgv: string[] = [...(options.execArgv ?? (process._eval === undefined ? process.execArgv : []))];
    countOptions(execArgv);
    const variables = { ...(options.env ?? process.env), ...variablesOfPool(entry.argv[0]!) };
    const env = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, `${value}`]));
    const data = pack([options.workerData, environment()], options.transferList ?? []);
    const [own, port] = processes.channel();
    const pipes = [options.stdin, options.stdout, options.stderr].map((is) => (is ? processes.channel() : undefined));
    const stdio = pipes.map((pair, fd): Standard => pair?.[1] ?? inherited(fd));
    const ends = [port, ...data.ports, ...pipes.flatMap((pair): Channel[] => (pair ? [pair[1]] : []))];
    const thread = { id: ++ownProcess().threads, process: ownProcess(), port, data };
    const hear = (report: Report): void => Resource.call(this.#handle, () => this.#hear(report));
    this.#pid = launch({ ...entry, execArgv, env, folder: life.folder, stdio, ends, thread }, hear);
    this.threadId = thread.id;
    this.threadName = options.name ?? null;
    [this.stdin, this.stdout, this.stderr] = pipes.map((pair, fd) => streamOn(pair?.[0], fd === 0));
    this.#port = portOn(own);
    this.#handle.setActive(true);
    // Messages wait until somebody listens, and a listener keeps the parent running even after `unref`.
    const forward = (message: unknown): void => this.emit('message', message);
    const isOnly = (name: unknown): boolean => name === 'message' && this.listenerCount(name) === 0;
    this.on('newListener', (name: unknown) => isOnly(name) && this.#port.on('message', forward));
    this.on('removeListener', (name: unknown) => isOnly(name) && this.#port.off('message', forward));
    process.nextTick(() => process.emit('worker', this));
  }

  postMessage(...args: unknown[]): void {
    this.#port.postMessage(...args);
  }

  terminate(): Promise<number | undefined> {
    if (this.threadId < 0) return Promise.resolve(undefined);
    this.#handle.ref();
    life.host.kill(this.#pid, 'SIGKILL');
    return new Promise((resolve) => this.once('exit', resolve));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.terminate();
  }

  ref(): void {
    this.#handle.ref();
  }

  unref(): void {
    this.#handle.unref();
    this.#port.unref();
  }

  #hear({ isOnline, signal, error, site = '', exitCode }: Report): void {
    if (isOnline) return void this.emit('online');
    this.#isKilled ||= signal !== undefined;
    const { receiveMessageOnPort } = required('internal/worker/io');
    for (let next = receiveMessageOnPort(this.#port); next !== undefined; next = receiveMessageOnPort(this.#port))
      this.emit('message', next.message);
    if (error !== undefined) {
      const thrown = unpackError(error);
      if (Object(thrown) === thrown) thrownAt.set(thrown as object, site);
      this.emit('error', thrown);
    }
    if (exitCode === undefined) return;
    this.threadId = -1;
    this.#handle.close();
    this.#port.close();
    this.emit('exit', this.#isKilled ? 1 : exitCode);
  }
}

/** The module as the main thread has it. */
export function workerThreads(): object {
  const { MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort } = required('internal/worker/io');
  const { markAsUntransferable, isMarkedAsUntransferable } = required('internal/buffer');
  Object.setPrototypeOf(Worker, required('events'));
  Object.setPrototypeOf(Worker.prototype, required('events').prototype);
  Object.assign(
    Worker.prototype,
    unsupportedAll('Worker', 'getHeapSnapshot getHeapStatistics cpuUsage startCpuProfile'),
  );
  return {
    ...{ isMainThread: true, isInternalThread: false, threadId: 0, parentPort: null, workerData: null },
    ...{ Worker, MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort, SHARE_ENV, resourceLimits: {} },
    ...{ markAsUntransferable, isMarkedAsUntransferable },
    ...unsupportedAll('worker_threads', 'moveMessagePortToContext postMessageToThread'),
    markAsUncloneable(): void {},
    getEnvironmentData: (key: unknown) => environment().get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void environment().set(key, value),
  };
}

/** The module as a worker thread has it. */
export const ownThread = perLife((): object => {
  const { id, port, data } = life.host.processes.birth!.thread!;
  const [workerData, given] = unpack(data)[0] as [unknown, Map<unknown, unknown>];
  for (const [key, value] of given) environment().set(key, value);
  return { ...required('worker_threads'), isMainThread: false, threadId: id, parentPort: portOn(port), workerData };
});

import { life, perLife } from '../runtime/life.ts';
import { importFrom } from './es-modules.ts';
import { builtin, fileAt, type Loose } from './files.ts';

/** A stand-in for the package thread-stream, on which pino's transports run. The transport runs in the program's own thread. */

/** The message in which pino tells its latest transport about levels and keys. */
const latest = perLife((): { config?: unknown } => ({}));

/** What pino-abstract-transport uses of `node:worker_threads`. */
export const transportThread = () => ({
  workerData: { workerData: { pinoWillSendConfig: true } },
  parentPort: {
    on: (_: string, listener: (message: unknown) => void) =>
      globalThis.process.nextTick(listener, latest().config ?? { code: 'PINO_CONFIG', config: {} }),
    off() {},
  },
});

async function openTransport(filename: string, options: unknown): Promise<Loose> {
  let build: Loose = await importFrom(fileAt(`${life.folder}/[none]`), filename);
  // Compiled modules have their default export one level further down.
  for (let level = 0; level < 2 && typeof build === 'object'; level++) build = build.default;
  return build(options);
}

class ThreadStream {
  declare on: Loose;
  declare once: Loose;
  declare emit: Loose;
  ready = false;
  closed = false;
  destroyed = false;
  writable = true;
  writableEnded = false;
  writableFinished = false;
  writableNeedDrain = false;
  private destination: Loose = null;
  private readonly early: string[] = [];

  constructor({ filename, workerData }: { filename: string; workerData: unknown }) {
    this.on('message', (message: unknown) => (latest().config = message));
    globalThis.process.once('exit', () => this.abandon());
    openTransport(filename, workerData).then(
      (destination) => this.begin(destination),
      (error) => this.close(error),
    );
  }

  write(data: string): boolean {
    if (this.destination === null) this.early.push(data);
    else if (this.writable) this.destination.write(data);
    return true;
  }

  end(): void {
    if (!this.writable) return;
    this.writable = false;
    this.writableEnded = true;
    this.destination?.end();
  }

  flush(done: () => void = () => {}): void {
    if (!this.ready) this.once('ready', () => this.flush(done));
    else globalThis.setImmediate(done);
  }

  flushSync(): void {}
  ref(): void {}
  unref(): void {}

  private begin(destination: Loose): void {
    destination.on('error', (error: unknown) => this.close(error)).on('close', () => this.close());
    for (const data of this.early.splice(0)) destination.write(data);
    this.destination = destination;
    this.ready = true;
    this.emit('ready');
    if (this.writableEnded) destination.end();
  }

  /** pino would block until a thread has started. None will, so the lines that wait for it are printed as they are. */
  private abandon(): void {
    if (this.ready || this.closed) return;
    this.closed = true;
    for (const data of this.early) globalThis.process.stdout.write(data);
  }

  private close(error?: unknown): void {
    if (this.closed) return;
    Object.assign(this, { closed: true, destroyed: true, writable: false, writableFinished: error === undefined });
    if (error === undefined) this.emit('finish');
    else this.emit('error', error);
    this.emit('close');
  }
}

/** The built-in modules exist only once the realm is set up, so the class gets its base class here. */
export function threadStream(): unknown {
  Object.setPrototypeOf(ThreadStream.prototype, builtin('events').prototype);
  return ThreadStream;
}

import { life } from '../runtime/life.ts';
import { importFrom } from './es-modules.ts';
import { builtin, fileAt, type Loose } from './files.ts';

/** A stand-in for the package thread-stream, on which pino's transports run. The transport runs in the program's own thread. */

async function openTransport(filename: string, options: unknown): Promise<Loose> {
  let build: Loose = await importFrom(fileAt(`${life.folder}/[none]`), filename);
  // Compiled modules have their default export one level further down.
  for (let level = 0; level < 2 && typeof build === 'object'; level++) build = build.default;
  return build(options);
}

export function threadStream(): unknown {
  return class ThreadStream extends builtin('events') {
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
      super();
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
      if (!this.ready) this['once']('ready', () => this.flush(done));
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
      this['emit']('ready');
      if (this.writableEnded) destination.end();
    }

    private close(error?: unknown): void {
      if (this.closed) return;
      Object.assign(this, { closed: true, destroyed: true, writable: false, writableFinished: error === undefined });
      if (error === undefined) this['emit']('finish');
      else this['emit']('error', error);
      this['emit']('close');
    }
  };
}

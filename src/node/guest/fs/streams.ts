import { Readable, Writable } from 'node:stream';
import type { Callback } from '../runtime/life.ts';
import { CONTENTS, type Options, optionsOf, pathToOpen } from './contents.ts';
import { type Path, runLater, type Steps } from './steps.ts';

/** Functions, not classes: `graceful-fs`, which very many packages use, calls them on objects of its own. */

interface StreamOptions extends Options {
  readonly flags?: string;
  readonly fd?: number | { fd: number };
  readonly start?: number;
  readonly end?: number;
  readonly autoClose?: boolean;
}

interface FileStream extends Readable {
  path: Path;
  fd: number | null;
  flags: string;
  flush: boolean;
  pos: number | undefined;
  bytesLeft: number;
  bytesRead: number;
  bytesWritten: number;
}

function fieldsOf(path: Path, { fd, flags, flush, start }: StreamOptions, usualFlags: string): object {
  // It is opened a tick later, when the program's line is no longer on the stack.
  if (fd === undefined || fd === null) pathToOpen(path, flags ?? usualFlags);
  return { path, fd: (typeof fd === 'object' ? fd?.fd : fd) ?? null, flags: flags ?? usualFlags, flush, pos: start };
}

export function ReadStream(this: FileStream, path: Path, given?: StreamOptions): void {
  const options = optionsOf(given);
  const { start = 0, end = Infinity, autoClose = true } = options;
  Object.assign(this, fieldsOf(path, options, 'r'), { bytesRead: 0, bytesLeft: end - start + 1 });
  Reflect.apply(Readable, this, [{ highWaterMark: 65_536, ...options, autoDestroy: autoClose }]);
}

export function WriteStream(this: FileStream, path: Path, given?: StreamOptions): void {
  const options = optionsOf(given);
  Object.assign(this, fieldsOf(path, options, 'w'), { bytesWritten: 0 });
  Reflect.apply(Writable, this, [
    { ...options, defaultEncoding: options.encoding, autoDestroy: options.autoClose ?? true },
  ]);
}

function* closing(fd: number, flushes: boolean): Steps {
  try {
    if (flushes) yield* CONTENTS.fsync(fd);
  } finally {
    yield ['close', fd];
  }
}

const SHARED = {
  _construct(this: FileStream, done: Callback) {
    if (this.fd !== null) return void done();
    runLater(CONTENTS.open(this.path, this.flags), (error, fd) => {
      if (error) return void done(error);
      this.fd = fd as number;
      done();
      this.emit('open', fd);
      this.emit('ready');
    });
  },
  _destroy(this: FileStream, error: unknown, done: Callback) {
    if (this.fd === null) done(error);
    else runLater(closing(this.fd, this.flush), (failed) => done(error ?? failed));
    this.fd = null;
  },
  close(this: Readable | Writable, callback?: Callback) {
    if (callback !== undefined) this.once('close', callback);
    if ('end' in this) this.end(() => this.destroy());
    else this.destroy();
  },
};

Object.assign(Object.setPrototypeOf(ReadStream.prototype, Readable.prototype), SHARED, {
  _read(this: FileStream, size: number) {
    const buffer = Buffer.alloc(Math.min(size, this.bytesLeft));
    runLater(CONTENTS.read(this.fd as number, buffer, { position: this.pos }), (error, result) => {
      if (error) return void this.destroy(error as Error);
      const count = result as number;
      this.bytesRead += count;
      this.bytesLeft -= count;
      if (this.pos !== undefined) this.pos += count;
      this.push(count === 0 ? null : buffer.subarray(0, count));
    });
  },
});

Object.assign(Object.setPrototypeOf(WriteStream.prototype, Writable.prototype), SHARED, {
  _writev(this: FileStream, parts: { chunk: Buffer }[], done: Callback) {
    const chunks = parts.map(({ chunk }) => chunk);
    runLater(CONTENTS.writev(this.fd as number, chunks, this.pos), (error, count = 0) => {
      this.bytesWritten += count as number;
      if (this.pos !== undefined) this.pos += count as number;
      done(error);
    });
  },
});

export const createReadStream = (...args: unknown[]): Readable => Reflect.construct(ReadStream, args);
export const createWriteStream = (...args: unknown[]): Writable => Reflect.construct(WriteStream, args);

import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { life, perRealm } from '../../runtime/life.ts';
import { loop } from '../../runtime/loop.ts';
import { errno } from '../constants.ts';
import { complete, Handle, Resource, requestClass } from '../resources.ts';

/** Places in the array through which a stream tells Node's library how a read or write went. */
const STATE = {
  kReadBytesOrError: 0,
  kArrayBufferOffset: 1,
  kBytesWritten: 2,
  kLastWriteWasAsync: 3,
  kLastWriteErr: 4,
};
const state = new Int32Array(5);
const WriteWrap = requestClass('WRITEWRAP');

export const EOF = errno('EOF');
/** What {@link Stream.send} answers when the write has to wait. */
export const WAITS = 1;

export const buffers = perRealm((): typeof Buffer => required('buffer').Buffer);

export const streamBinding = (): object => ({
  ...STATE,
  streamBaseState: state,
  WriteWrap,
  ShutdownWrap: requestClass('SHUTDOWNWRAP'),
  LibuvStreamWrap: Stream,
});

/** Who takes over what a stream reads, as TLS does. A number is an error or the end. */
export type Reader = (bytes: Uint8Array | number) => void;

/** Node's `StreamBase`: what sockets, TLS and streams of JavaScript have in common. */
export abstract class Stream extends Handle {
  bytesRead = 0;
  bytesWritten = 0;
  reader: Reader | null = null;
  #userBuffer: Uint8Array | null = null;

  get isStreamBase(): boolean {
    return true;
  }

  /** Returns 0, an error, or {@link WAITS}, after which it calls `done` in a later step. */
  abstract send(bytes: Uint8Array, done: (status: number) => void): number;
  /** Ends the writing side after all writes. Returns an error, or 0 and calls `done` in a later step. */
  abstract finish(done: (status: number) => void): number;
  abstract readStart(): number;
  abstract readStop(): number;

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  shutdown(request: Resource): number {
    const status = this.finish((later) => complete(request, later));
    if (status === 0) life.holds++;
    return status;
  }

  /** Node 26 passes no request, and takes one back if the write has to wait. */
  writeBuffer(given: Resource | null, bytes: Uint8Array): Internal {
    let request = given;
    const status = this.send(bytes, (later) => complete(request as Resource, later));
    this.bytesWritten += bytes.length;
    state[STATE.kBytesWritten] = bytes.length;
    state[STATE.kLastWriteWasAsync] = Number(status === WAITS);
    if (status !== WAITS) return status;
    life.holds++;
    request ??= Object.assign(new WriteWrap(), { writeStatus: null });
    return given === null ? request : 0;
  }

  writev(request: Resource | null, chunks: Internal[], areBuffers: boolean): Internal {
    const parts: Uint8Array[] = areBuffers ? chunks : [];
    for (let at = 0; !areBuffers && at < chunks.length; at += 2)
      parts.push(typeof chunks[at] === 'string' ? buffers().from(chunks[at], chunks[at + 1]) : chunks[at]);
    return this.writeBuffer(request, buffers().concat(parts));
  }

  writeUtf8String(request: Resource | null, text: string): Internal {
    return this.writeBuffer(request, buffers().from(text, 'utf8'));
  }

  writeLatin1String(request: Resource | null, text: string): Internal {
    return this.writeBuffer(request, buffers().from(text, 'latin1'));
  }

  writeAsciiString(request: Resource | null, text: string): Internal {
    return this.writeLatin1String(request, text);
  }

  writeUcs2String(request: Resource | null, text: string): Internal {
    return this.writeBuffer(request, buffers().from(text, 'ucs2'));
  }

  /** Hands on what was read. Returns what is left over, because the program's own buffer was too small. */
  emitRead(read: Uint8Array | number): Uint8Array | null {
    const buffer = this.#userBuffer;
    if (typeof read === 'number' || this.reader !== null || buffer === null) {
      if (typeof read !== 'number') this.bytesRead += read.length;
      if (this.reader !== null) this.reader(read);
      else if (typeof read === 'number') this.#onRead(read, undefined);
      else this.#onRead(read.length, new Uint8Array(read).buffer);
      return null;
    }
    const count = Math.min(read.length, buffer.length);
    buffer.set(read.subarray(0, count));
    this.bytesRead += count;
    this.#userBuffer = this.#onRead(count, undefined) ?? buffer;
    return count < read.length ? read.subarray(count) : null;
  }

  #onRead(count: number, bytes: ArrayBufferLike | undefined): Internal {
    state[STATE.kReadBytesOrError] = count;
    return Resource.call(this, 'onread', bytes);
  }
}

/** The handle below a socket that is made of any duplex stream. Node's library supplies the `on…` functions. */
class JSStream extends Stream {
  readonly #waiting = new Map<object, (status: number) => void>();

  constructor() {
    super('JSSTREAM');
  }

  send(bytes: Uint8Array, done: (status: number) => void): number {
    return this['onwrite'](this.#request(done), [buffers().from(bytes)]) || WAITS;
  }

  finish(done: (status: number) => void): number {
    return this['onshutdown'](this.#request(done));
  }

  readStart(): number {
    return this['onreadstart']();
  }

  readStop(): number {
    return this['onreadstop']();
  }

  readBuffer(bytes: Uint8Array): void {
    for (let rest: Uint8Array | null = bytes; rest !== null;) rest = this.emitRead(rest);
  }

  emitEOF(): void {
    this.emitRead(EOF);
  }

  finishWrite(request: object, status: number): void {
    const done = this.#waiting.get(request);
    this.#waiting.delete(request);
    if (done !== undefined) loop.finished.push(() => done(status));
  }

  finishShutdown(request: object, status: number): void {
    this.finishWrite(request, status);
  }

  #request(done: (status: number) => void): object {
    const request = {};
    this.#waiting.set(request, done);
    return request;
  }
}

export const jsStreamBinding = (): object => ({ JSStream });

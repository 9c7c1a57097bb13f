import { Duplex } from 'node:stream';
import type { StreamEnd, StreamEvents } from '../../syscalls.ts';
import { coded, refuse, stackless, systemError } from '../runtime/errors.ts';
import { type Callback, carry, Hold, life } from '../runtime/life.ts';
import { note, recordedSite } from '../runtime/sites.ts';
import { setImmediate, setTimeout, type Timeout } from '../runtime/timers.ts';
import { addressOf } from './dns.ts';

/** Linux's tcp_keepalive_time. */
const KEEP_ALIVE_MS = 7_200_000;

type Done = (error?: Error | null) => void;

export interface SocketOptions {
  readonly port?: number | string | undefined;
  readonly host?: string | undefined;
  readonly path?: string | null;
  readonly allowHalfOpen?: boolean | undefined;
  readonly timeout?: number | undefined;
  readonly keepAlive?: boolean;
  readonly keepAliveInitialDelay?: number;
  readonly signal?: AbortSignal | undefined;
}

/** The arguments of `connect` and `listen` in any of their forms. */
export function endpointOf(args: readonly unknown[]): [SocketOptions & { port: number }, Callback | undefined] {
  const [first, second] = args;
  let options: SocketOptions = { host: typeof second === 'string' ? second : undefined };
  if (typeof first === 'object' && first !== null) options = first;
  else if (typeof first === 'string' && Number.isNaN(Number(first))) options = { path: first };
  else if (typeof first !== 'function') options = { ...options, port: first as number };
  if (options.path) refuse(`a Unix socket (${options.path})`);
  const port = Number(options.port ?? 0);
  if (port !== (port & 0xffff))
    throw coded('ERR_SOCKET_BAD_PORT', `Port should be >= 0 and < 65536. Received ${options.port}.`, RangeError);
  return [{ ...options, port }, args.find((each) => typeof each === 'function') as Callback | undefined];
}

/** The beginning of what is sent or written, for the story. */
export function glimpse(bytes: Uint8Array): string {
  const text = Buffer.from(bytes.subarray(0, 72)).toString('latin1');
  if (/[^\t\r\n -~]/.test(text))
    return `${bytes.length} B (${Buffer.from(bytes.subarray(0, 8)).toString('hex')}${bytes.length > 8 ? '...' : ''})`;
  return `${text.trimEnd().replace(/\r?\n/g, '\\n')}${bytes.length > text.length ? '...' : ''}`;
}

/** Of a message of HTTP the first line and the body say most. */
const withoutHeaders = (bytes: Buffer): Buffer =>
  Buffer.from(bytes.toString('latin1').replace(/^(.*HTTP\/1\.1.*)\r\n(.+\r\n)*\r\n/, '$1 '), 'latin1');

export class Socket extends Duplex {
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout: number | undefined;
  remoteAddress: string | undefined;
  remotePort: number | undefined;
  remoteFamily: string | undefined;
  localAddress: string | undefined;
  localPort: number | undefined;
  /** A protocol above tells the story in its own words. */
  isNarrated = true;
  readonly #hold = new Hold();
  #end: StreamEnd | null = null;
  #idle: Timeout | null = null;
  #unsent: Uint8Array = new Uint8Array(0);
  #drained: Done | null = null;
  #keepAliveMs = 0;

  constructor({ allowHalfOpen = false, signal }: SocketOptions = {}) {
    super({ allowHalfOpen, emitClose: false, highWaterMark: 65_536, ...(signal && { signal }) });
  }

  /** Takes over a connection that a server has accepted. */
  static accept(socket: Socket, end: StreamEnd, onOpen: () => void): StreamEvents {
    socket.#attach(end);
    return { ...socket.#events(''), onOpen };
  }

  connect(...args: unknown[]): this {
    const [{ host, port, keepAlive, keepAliveInitialDelay }, callback] = endpointOf(args);
    const address = addressOf(host || 'localhost', port);
    if (this.destroyed) Object(this)._undestroy();
    if (callback !== undefined) this.once('connect', callback);
    this.connecting = true;
    this.#attach(life.host.connect({ address, port }, this.#events(recordedSite())));
    return keepAlive ? this.setKeepAlive(true, keepAliveInitialDelay) : this;
  }

  get pending(): boolean {
    return this.#end === null || this.connecting;
  }

  get readyState(): string {
    if (this.connecting) return 'opening';
    if (this.readable) return this.writable ? 'open' : 'readOnly';
    return this.writable ? 'writeOnly' : 'closed';
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  address(): object {
    return { address: this.localAddress, family: 'IPv4', port: this.localPort };
  }

  setTimeout(ms: number, callback?: Callback): this {
    this.timeout = ms;
    this.#idle?.close();
    this.#idle = ms > 0 && !this.destroyed ? setTimeout(() => this.emit('timeout'), ms).unref() : null;
    if (callback === undefined) return this;
    return ms > 0 ? this.once('timeout', callback) : this.off('timeout', callback);
  }

  setKeepAlive(isOn = false, delayMs = 0): this {
    this.#keepAliveMs = isOn ? Math.floor(delayMs / 1_000) * 1_000 || KEEP_ALIVE_MS : 0;
    this.#end?.keepAlive(this.#keepAliveMs * 1_000);
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    this.#hold.setRef(true);
    return this;
  }

  unref(): this {
    this.#hold.setRef(false);
    return this;
  }

  resetAndDestroy(): this {
    this.#end?.reset();
    return this.destroy();
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {
    this.#end?.setReading(true);
  }

  override _write(bytes: Buffer, _: unknown, done: Done): void {
    if (this.isNarrated && bytes.length > 0) note(() => `sends ${glimpse(withoutHeaders(bytes))}`);
    this.#idle?.refresh();
    this.bytesWritten += bytes.length;
    if (this.#end === null) done(coded('ERR_SOCKET_CLOSED', 'Socket is closed'));
    else if (!this.#send(bytes)) this.#drained = done;
    else if (this.connecting) this.once('connect', done);
    else done();
  }

  override _writev(parts: { chunk: Buffer }[], done: Done): void {
    this._write(Buffer.concat(parts.map(({ chunk }) => chunk)), null, done);
  }

  override _final(done: Done): void {
    this.#end?.end();
    if (this.connecting) this.once('connect', done);
    else done();
  }

  override _destroy(error: Error | null, done: Done): void {
    this.connecting = false;
    this.#end?.close();
    this.#end = null;
    this.#idle?.close();
    this.#hold.setActive(false);
    if (this.#drained !== null) this.#drain(error ?? systemError('ECANCELED', 'write'));
    done(error);
    setImmediate(() => this.emit('close', Boolean(error)));
  }

  #attach(end: StreamEnd): void {
    this.#end = end;
    this.#hold.setActive(true);
    ({ address: this.remoteAddress, port: this.remotePort } = end.remote);
    ({ address: this.localAddress, port: this.localPort } = end.local);
    this.remoteFamily = 'IPv4';
    end.keepAlive(this.#keepAliveMs * 1_000);
  }

  #send(bytes: Uint8Array): boolean {
    this.#unsent = bytes.subarray(this.#end?.write(bytes));
    return this.#unsent.length === 0;
  }

  #drain(error?: Error): void {
    const done = this.#drained;
    this.#drained = null;
    done?.(error);
  }

  #events(site: string): StreamEvents {
    return {
      onOpen: carry(() => {
        this.connecting = false;
        this.#idle?.refresh();
        this.emit('connect');
        this.emit('ready');
      }),
      onData: carry((bytes: Uint8Array) => {
        this.#idle?.refresh();
        this.bytesRead += bytes.length;
        if (!this.push(bytes)) this.#end?.setReading(false);
      }),
      onEnd: () => {
        this.push(null);
        this.read(0);
      },
      onDrain: () => void (this.#send(this.#unsent) && this.#drain()),
      onError: carry((code: string) => {
        const { remoteAddress: address, remotePort: port } = this;
        const error = stackless(() =>
          this.connecting
            ? systemError(code, 'connect', `connect ${code} ${address}:${port}`, { address, port })
            : systemError(code, code === 'EPIPE' ? 'write' : 'read'),
        );
        if (this.isNarrated) note(() => error.message, site);
        this.destroy(error);
      }),
    };
  }
}

export function connect(...args: unknown[]): Socket {
  const [options] = endpointOf(args);
  const socket = new Socket(options);
  if (options.timeout) socket.setTimeout(options.timeout);
  return socket.connect(...args);
}

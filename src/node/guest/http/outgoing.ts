import { validateHeaderName, validateHeaderValue } from 'node:http';
import { Stream } from 'node:stream';
import { bytesOf } from '../fs/contents.ts';
import { glimpse, type Socket } from '../io/socket.ts';
import { coded, refuse, TAKE_NODES } from '../runtime/errors.ts';
import { type Callback, nextTick } from '../runtime/life.ts';
import { note } from '../runtime/sites.ts';

export type HeaderValue = string | number | readonly string[];
export type HeaderList = Readonly<Record<string, HeaderValue>> | readonly unknown[];

/** What requests and responses share. Members that begin with `_` are Node's own, and packages use them. */
export abstract class OutgoingMessage extends Stream {
  socket: Socket | null = null;
  writable = true;
  finished = false;
  writableFinished = false;
  writableNeedDrain = false;
  destroyed = false;
  closed = false;
  chunkedEncoding = false;
  shouldKeepAlive = true;
  _header: string | null = null;
  protected _hasBody = true;
  protected useChunkedEncodingByDefault = true;
  readonly #headers = new Map<string, [string, HeaderValue]>();
  #length: number | null = null;
  #isHeadSent = false;
  #trailer = '';
  /** Written before there was a socket. */
  readonly #waiting: [Buffer, Callback | undefined][] = [];

  abstract _implicitHeader(): void;
  /** The message in a few words, for the story. */
  protected abstract _told(): string;

  get connection(): Socket | null {
    return this.socket;
  }

  get headersSent(): boolean {
    return this._header !== null;
  }

  get writableEnded(): boolean {
    return this.finished;
  }

  get writableLength(): number {
    return this.socket?.writableLength ?? 0;
  }

  setHeader(name: string, value: HeaderValue): this {
    this._checkUnsent('set');
    validateHeaderName(name);
    validateHeaderValue(name, value as string);
    this.#headers.set(name.toLowerCase(), [name, value]);
    return this;
  }

  setHeaders(headers: Iterable<[string, HeaderValue]>): this {
    for (const [name, value] of headers) this.setHeader(name, value);
    return this;
  }

  appendHeader(name: string, value: HeaderValue): this {
    const [first, values] = this.#headers.get(name.toLowerCase()) ?? [];
    return this.setHeader(first ?? name, first === undefined ? value : [values, value].flat().map(String));
  }

  getHeader(name: string): HeaderValue | undefined {
    return this.#headers.get(name.toLowerCase())?.[1];
  }

  hasHeader(name: string): boolean {
    return this.#headers.has(name.toLowerCase());
  }

  removeHeader(name: string): void {
    this._checkUnsent('remove');
    this.#headers.delete(name.toLowerCase());
  }

  getHeaderNames(): string[] {
    return [...this.#headers.keys()];
  }

  getHeaders(): object {
    return Object.fromEntries([...this.#headers].map(([name, [, value]]) => [name, value]));
  }

  getRawHeaderNames(): string[] {
    return [...this.#headers.values()].map(([name]) => name);
  }

  addTrailers(trailers: Record<string, string> | [string, string][]): void {
    this.#trailer = linesOf(Array.isArray(trailers) ? trailers : Object.entries(trailers));
  }

  flushHeaders(): void {
    this.#send(bytesOf(''), false, undefined);
  }

  /** What is written in one turn leaves together anyway. */
  cork(): void {}

  uncork(): void {}

  setTimeout(ms: number, callback?: Callback): this {
    this._withSocket((socket) => socket.setTimeout(ms));
    return callback === undefined ? this : this.once('timeout', callback);
  }

  write(...args: unknown[]): boolean {
    const [bytes, callback] = contentOf(args);
    if (!this.finished && !this.destroyed) return this.#send(bytes, false, callback);
    const error = this.finished
      ? coded('ERR_STREAM_WRITE_AFTER_END', 'write after end')
      : coded('ERR_STREAM_DESTROYED', 'Cannot call write after a stream was destroyed');
    if (callback !== undefined) nextTick(callback, error);
    if (!this.destroyed) nextTick(() => this.emit('error', error));
    return false;
  }

  end(...args: unknown[]): this {
    const [bytes, callback] = contentOf(args);
    if (this.finished) {
      if (bytes.length > 0) this.write(bytes, callback);
      else if (callback !== undefined) nextTick(callback);
      return this;
    }
    if (callback !== undefined) this.once('finish', callback);
    this.#length = bytes.length;
    this.#send(bytes, true, (error) => {
      this.writableFinished = !error;
      if (!error) this.emit('finish');
    });
    this.finished = true;
    return this;
  }

  destroy(error?: Error): this {
    if (!this.destroyed) this._withSocket((socket) => socket.destroy(error));
    this.destroyed = true;
    return this;
  }

  assignSocket(socket: Socket): void {
    this.socket = socket;
    this.emit('socket', socket);
    for (const [bytes, callback] of this.#waiting.splice(0)) this.#put(bytes, callback);
  }

  /** The exchange is over, well or badly. */
  _close(): void {
    if (this.closed) return;
    this.closed = this.destroyed = true;
    this.emit('close');
  }

  protected _withSocket(use: (socket: Socket) => void): void {
    if (this.socket === null) this.once('socket', use);
    else use(this.socket);
  }

  protected _checkUnsent(verb: string): void {
    if (this.headersSent)
      throw coded('ERR_HTTP_HEADERS_SENT', `Cannot ${verb} headers after they are sent to the client`);
  }

  protected _takeHeaders(headers: HeaderList | undefined): void {
    if (!Array.isArray(headers)) this.setHeaders(Object.entries(headers ?? {}) as [string, HeaderValue][]);
    else {
      const flat = Array.isArray(headers[0]) ? headers.flat() : headers;
      for (let at = 0; at < flat.length; at += 2) this.appendHeader(flat[at], flat[at + 1]);
    }
  }

  protected _storeHeader(firstLine: string, always = '', ifKeptAlive = ''): void {
    let head = `${firstLine}\r\n${linesOf(this.#headers.values())}${always}`;
    if (this.hasHeader('connection')) this.shouldKeepAlive = !/close/i.test(String(this.getHeader('connection')));
    else head += this.shouldKeepAlive ? `Connection: keep-alive\r\n${ifKeptAlive}` : 'Connection: close\r\n';
    if (this.hasHeader('transfer-encoding')) this.chunkedEncoding = this._hasBody;
    else if (this._hasBody && this.useChunkedEncodingByDefault && !this.hasHeader('content-length')) {
      this.chunkedEncoding = this.#length === null || this.hasHeader('trailer');
      head += this.chunkedEncoding ? 'Transfer-Encoding: chunked\r\n' : `Content-Length: ${this.#length}\r\n`;
    }
    this._header = `${head}\r\n`;
  }

  #send(bytes: Buffer, isLast: boolean, callback: Callback | undefined): boolean {
    if (this._header === null) this._implicitHeader();
    if (!this.#isHeadSent) note(() => `${this._told()} ${glimpse(bytes)}`.trimEnd());
    let text = this._hasBody ? bytes.toString('latin1') : '';
    if (this.chunkedEncoding && text !== '') text = `${text.length.toString(16)}\r\n${text}\r\n`;
    if (this.chunkedEncoding && isLast) text += `0\r\n${this.#trailer}\r\n`;
    if (!this.#isHeadSent) text = this._header + text;
    this.#isHeadSent = true;
    return this.#put(Buffer.from(text, 'latin1'), callback);
  }

  #put(bytes: Buffer, callback: Callback | undefined): boolean {
    const { socket } = this;
    if (socket === null) return this.#waiting.push([bytes, callback]) > 0;
    if (!socket.writable) return false;
    if (socket.write(bytes, callback)) return true;
    if (this.writableNeedDrain) return false;
    this.writableNeedDrain = true;
    socket.once('drain', () => {
      this.writableNeedDrain = false;
      this.emit('drain');
    });
    return false;
  }
}

export function linesOf(headers: Iterable<[string, HeaderValue]>): string {
  let lines = '';
  for (const [name, value] of headers) {
    if (!Array.isArray(value)) lines += `${name}: ${value}\r\n`;
    else for (const each of /^cookie$/i.test(name) ? [value.join('; ')] : value) lines += `${name}: ${each}\r\n`;
  }
  return lines;
}

/** An option that was passed over in silence would test another program. */
export function refuseOptions(options: object, names: readonly string[]): void {
  for (const name of names) if (Reflect.get(options, name)) refuse(`the option ${name} of node:http`, TAKE_NODES);
}

function contentOf(args: unknown[]): [Buffer, Callback | undefined] {
  const [data, encoding] = args.filter((each) => typeof each !== 'function');
  return [bytesOf(data ?? '', encoding as BufferEncoding), args.find((each) => typeof each === 'function') as Callback];
}

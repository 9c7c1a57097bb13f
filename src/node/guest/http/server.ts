import { STATUS_CODES } from 'node:http';
import { Server as TcpServer } from '../io/server.ts';
import type { Socket } from '../io/socket.ts';
import { monotonicUs, unixMs } from '../runtime/clocks.ts';
import { coded } from '../runtime/errors.ts';
import { type Callback, nextTick } from '../runtime/life.ts';
import { type Timeout, timers } from '../runtime/timers.ts';
import { connectionReset, FOLLOWS, type IncomingMessage, readMessages } from './incoming.ts';
import { type HeaderList, type HeaderValue, linesOf, OutgoingMessage, refuseOptions } from './outgoing.ts';

/** Node closes an idle connection so much later than it has announced. */
const GRACE_MS = 1_000;
const STATUS_OF_ERRORS: Readonly<Record<string, number>> = { HPE_HEADER_OVERFLOW: 431, ERR_HTTP_REQUEST_TIMEOUT: 408 };

interface ServerOptions {
  readonly keepAliveTimeout?: number;
  readonly headersTimeout?: number;
  readonly requestTimeout?: number;
  readonly connectionsCheckingInterval?: number;
  readonly requireHostHeader?: boolean;
}

/** What a server knows of a connection. */
interface Served {
  /** The responses that it still owes, in their order. */
  readonly owed: ServerResponse[];
  /** The latest request; null while its head is awaited. */
  request: IncomingMessage | null;
  beganUs: number;
}

let date = { second: 0, line: '' };

function dateLine(): string {
  const second = Math.floor(unixMs() / 1_000);
  if (date.second !== second) date = { second, line: `Date: ${new Date(second * 1_000).toUTCString()}\r\n` };
  return date.line;
}

export class ServerResponse extends OutgoingMessage {
  readonly req: IncomingMessage;
  statusCode = 200;
  statusMessage: string | undefined;
  sendDate = true;
  awaitsContinue = false;
  _keepAliveTimeout = 0;

  constructor(request: IncomingMessage) {
    super();
    this.req = request;
    this._hasBody = request.method !== 'HEAD';
    this.useChunkedEncodingByDefault = request.httpVersionMinor > 0;
    this.shouldKeepAlive = request.shouldKeepAlive && this.useChunkedEncodingByDefault;
  }

  writeHead(status: number, reason?: string | HeaderList, headers?: HeaderList): this {
    this._checkUnsent('write');
    if (!(status >= 100 && status <= 999))
      throw coded('ERR_HTTP_INVALID_STATUS_CODE', `Invalid status code: ${status}`, RangeError);
    this.statusCode = status;
    this.statusMessage =
      typeof reason === 'string' ? reason : this.statusMessage || (STATUS_CODES[status] ?? 'unknown');
    this._takeHeaders(typeof reason === 'object' ? reason : headers);
    if (status === 204 || status === 304 || status < 200) this._hasBody = false;
    if (this.awaitsContinue) this.shouldKeepAlive = false;
    this._storeHeader(
      `HTTP/1.1 ${status} ${this.statusMessage}`,
      this.sendDate && !this.hasHeader('date') ? dateLine() : '',
      this._keepAliveTimeout > 0 ? `Keep-Alive: timeout=${Math.floor(this._keepAliveTimeout / 1_000)}\r\n` : '',
    );
    return this;
  }

  writeContinue(callback?: Callback): void {
    this.awaitsContinue = false;
    this.#inform(100, '', callback);
  }

  writeProcessing(callback?: Callback): void {
    this.#inform(102, '', callback);
  }

  writeEarlyHints({ link, ...others }: Record<string, HeaderValue>, callback?: Callback): void {
    if (link) this.#inform(103, linesOf(Object.entries({ Link: [link].flat().join(', '), ...others })), callback);
  }

  #inform(status: number, lines: string, callback: Callback | undefined): void {
    this._withSocket((socket) => socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines}\r\n`, callback));
  }

  _implicitHeader(): void {
    this.writeHead(this.statusCode);
  }

  protected _told(): string {
    return `answers ${this.destroyed ? 'too late ' : ''}${this.statusCode}`;
  }
}

export class Server extends TcpServer {
  timeout = 0;
  keepAliveTimeout: number;
  headersTimeout: number;
  requestTimeout: number;
  requireHostHeader: boolean;
  maxRequestsPerSocket = 0;
  readonly #served = new Map<Socket, Served>();
  #checks: Timeout | undefined;

  constructor(first?: ServerOptions | Callback, listener?: Callback) {
    const [options, onRequest] = typeof first === 'function' ? [{}, first] : [first ?? {}, listener];
    super({ ...options, allowHalfOpen: true });
    refuseOptions(options, [
      'IncomingMessage',
      'ServerResponse',
      'maxHeaderSize',
      'joinDuplicateHeaders',
      'uniqueHeaders',
      'shouldUpgradeCallback',
    ]);
    this.keepAliveTimeout = options.keepAliveTimeout ?? 5_000;
    this.requestTimeout = options.requestTimeout ?? 300_000;
    this.headersTimeout = options.headersTimeout ?? Math.min(60_000, this.requestTimeout);
    this.requireHostHeader = options.requireHostHeader ?? true;
    this.on('listening', () => {
      this.#checks = timers.setInterval(() => this.#expire(), options.connectionsCheckingInterval ?? 30_000).unref();
    });
    if (onRequest !== undefined) this.on('request', onRequest);
    this.on('connection', (socket) => this.#serve(socket));
  }

  setTimeout(ms: number, callback?: Callback): this {
    this.timeout = ms;
    return callback === undefined ? this : this.on('timeout', callback);
  }

  override close(callback?: Callback): this {
    this.#checks?.close();
    this.closeIdleConnections();
    return super.close(callback);
  }

  closeIdleConnections(): void {
    for (const [socket, { owed, request }] of this.#served)
      if (owed.length === 0 && (request?.complete || socket.bytesRead === 0)) socket.destroy();
  }

  closeAllConnections(): void {
    for (const socket of this.#served.keys()) socket.destroy();
  }

  #expire(): void {
    for (const [socket, { request, beganUs }] of this.#served) {
      const limitMs = (request === null && this.headersTimeout) || this.requestTimeout;
      if (!request?.complete && limitMs > 0 && monotonicUs() - beganUs > limitMs * 1_000)
        socket.emit('error', coded('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'));
    }
  }

  #serve(socket: Socket): void {
    refuseOptions(this, ['maxRequestsPerSocket']);
    const owed: ServerResponse[] = [];
    const served: Served = { owed, request: null, beganUs: monotonicUs() };
    this.#served.set(socket, served);
    const listeners = {
      data: () => {
        if (!served.request?.complete) return;
        served.request = null;
        served.beganUs = monotonicUs();
      },
      end: () => socket.end(),
      error: (error: Error) => {
        if (this.emit('clientError', error, socket)) return;
        const status = STATUS_OF_ERRORS[Object(error).code] ?? 400;
        if (socket.writable && !owed[0]?.headersSent)
          socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`);
        socket.destroy();
      },
      timeout: () => {
        const heard = [owed[0]?.req, owed[0], this].map((each) => each?.emit('timeout', socket));
        if (!heard.includes(true)) socket.destroy();
      },
      close: () => {
        this.#served.delete(socket);
        for (const response of owed) {
          response.req.destroy(connectionReset('aborted'));
          response._close();
        }
      },
    };
    for (const [name, listener] of Object.entries(listeners)) socket.on(name, listener);
    readMessages(socket, 'REQUEST', {
      onHead: (request) => this.#onRequest((served.request = request), owed),
      onError: listeners.error,
      onUpgrade: (request, rest) => {
        for (const [name, listener] of Object.entries(listeners)) socket.off(name, listener);
        this.#served.delete(socket);
        this.emit(upgradeEvent(request), request, socket, rest);
      },
    });
    socket.setTimeout(this.timeout);
  }

  #onRequest(request: IncomingMessage, owed: ServerResponse[]): number {
    const { socket } = request;
    socket.setTimeout(this.timeout);
    if (request.upgrade && this.listenerCount(upgradeEvent(request)) > 0) return FOLLOWS.otherProtocol;
    const response = new ServerResponse(request);
    response._keepAliveTimeout = this.keepAliveTimeout;
    if (owed.push(response) === 1) response.assignSocket(socket);
    response.on('finish', () => {
      owed.shift();
      if (!request.readableDidRead) request.resume();
      nextTick(() => response._close());
      if (!response.shouldKeepAlive) socket.destroySoon();
      else if (owed.length > 0) owed[0]?.assignSocket(socket);
      else if (this.keepAliveTimeout > 0) socket.setTimeout(this.keepAliveTimeout + GRACE_MS);
    });
    this.#dispatch(request, response);
    return FOLLOWS.body;
  }

  #dispatch(request: IncomingMessage, response: ServerResponse): void {
    const { host, expect } = request.headers;
    if (host === undefined && this.requireHostHeader && request.httpVersionMinor === 1)
      response.writeHead(400, { Connection: 'close' }).end();
    else if (expect === undefined) this.emit('request', request, response);
    else if (/100-continue/i.test(`${expect}`)) {
      response.awaitsContinue = true;
      if (this.emit('checkContinue', request, response)) return;
      response.writeContinue();
      this.emit('request', request, response);
    } else if (!this.emit('checkExpectation', request, response)) response.writeHead(417).end();
  }
}

const upgradeEvent = ({ method }: IncomingMessage): string => (method === 'CONNECT' ? 'connect' : 'upgrade');

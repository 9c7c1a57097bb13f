import { STATUS_CODES } from 'node:http';
import { Server as TcpServer } from '../io/server.ts';
import type { Socket } from '../io/socket.ts';
import { coded } from '../runtime/errors.ts';
import { type Callback, nextTick } from '../runtime/life.ts';
import { connectionReset, FOLLOWS, type IncomingMessage, readMessages } from './incoming.ts';
import { type HeaderList, OutgoingMessage } from './outgoing.ts';

/** Node closes an idle connection so much later than it has announced. */
const GRACE_MS = 1_000;

export class ServerResponse extends OutgoingMessage {
  readonly req: IncomingMessage;
  statusCode = 200;
  statusMessage: string | undefined;
  sendDate = true;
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
    this._storeHeader(
      `HTTP/1.1 ${status} ${this.statusMessage}`,
      this.sendDate && !this.hasHeader('date') ? `Date: ${new Date().toUTCString()}\r\n` : '',
      this._keepAliveTimeout > 0 ? `Keep-Alive: timeout=${Math.floor(this._keepAliveTimeout / 1_000)}\r\n` : '',
    );
    return this;
  }

  writeContinue(): void {
    this._withSocket((socket) => socket.write('HTTP/1.1 100 Continue\r\n\r\n'));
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
  /** The responses that each connection still owes, in their order. */
  readonly #owed = new Map<Socket, ServerResponse[]>();

  constructor(options?: { keepAliveTimeout?: number } | Callback, listener?: Callback) {
    super({ allowHalfOpen: true });
    const onRequest = typeof options === 'function' ? options : listener;
    this.keepAliveTimeout = Object(options).keepAliveTimeout ?? 5_000;
    if (onRequest !== undefined) this.on('request', onRequest);
    this.on('connection', (socket) => this.#serve(socket));
  }

  setTimeout(ms: number, callback?: Callback): this {
    this.timeout = ms;
    return callback === undefined ? this : this.on('timeout', callback);
  }

  override close(callback?: Callback): this {
    this.closeIdleConnections();
    return super.close(callback);
  }

  closeIdleConnections(): void {
    for (const [socket, owed] of this.#owed) if (owed.length === 0) socket.destroy();
  }

  closeAllConnections(): void {
    for (const socket of this.#owed.keys()) socket.destroy();
  }

  #serve(socket: Socket): void {
    const owed: ServerResponse[] = [];
    this.#owed.set(socket, owed);
    const listeners = {
      end: () => socket.end(),
      error: (error: Error) => {
        if (this.emit('clientError', error, socket)) return;
        if (socket.writable && !owed[0]?.headersSent)
          socket.write('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n');
        socket.destroy();
      },
      timeout: () => {
        const heard = [owed[0]?.req, owed[0], this].map((each) => each?.emit('timeout', socket));
        if (!heard.includes(true)) socket.destroy();
      },
      close: () => {
        this.#owed.delete(socket);
        for (const response of owed) {
          response.req.destroy(connectionReset('aborted'));
          response._close();
        }
      },
    };
    readMessages(socket, 'REQUEST', {
      onHead: (request) => this.#onRequest(request, owed),
      onError: listeners.error,
      onUpgrade: (request, rest) => {
        for (const [name, listener] of Object.entries(listeners)) socket.off(name, listener);
        this.#owed.delete(socket);
        this.emit(upgradeEvent(request), request, socket, rest);
      },
    });
    for (const [name, listener] of Object.entries(listeners)) socket.on(name, listener);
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
    if (request.headers['expect'] === '100-continue') {
      if (this.emit('checkContinue', request, response)) return FOLLOWS.body;
      response.writeContinue();
    }
    this.emit('request', request, response);
    return FOLLOWS.body;
  }
}

const upgradeEvent = ({ method }: IncomingMessage): string => (method === 'CONNECT' ? 'connect' : 'upgrade');

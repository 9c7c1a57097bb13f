import { EventEmitter } from 'node:events';
import type { Bound, StreamEnd, StreamEvents } from '../../syscalls.ts';
import { coded, systemError } from '../runtime/errors.ts';
import { type Callback, Hold, life, nextTick } from '../runtime/life.ts';
import { addressOf } from './dns.ts';
import { endpointOf, Socket, type SocketOptions } from './socket.ts';

const ANY = '0.0.0.0';

/** A base class that can make an existing object the instance. */
function Emitter(this: object, existing = this): object {
  Reflect.apply(EventEmitter, existing, []);
  return existing;
}
Emitter.prototype = EventEmitter.prototype;

export class Server extends (Emitter as unknown as new (existing?: object) => EventEmitter) {
  maxConnections: number | undefined;
  readonly #options: SocketOptions;
  readonly #hold = new Hold();
  #bound: Bound | null = null;
  #address = ANY;
  #connections = 0;

  constructor(options?: SocketOptions | Callback, listener?: Callback, existing?: object) {
    super(existing);
    this.#options = typeof options === 'function' ? {} : (options ?? {});
    const onConnection = typeof options === 'function' ? options : listener;
    if (onConnection !== undefined) this.on('connection', onConnection);
  }

  get listening(): boolean {
    return this.#bound !== null;
  }

  listen(...args: unknown[]): this {
    if (this.listening)
      throw coded('ERR_SERVER_ALREADY_LISTEN', 'Listen method has been called more than once without closing.');
    const [{ host, port, signal }, callback] = endpointOf(args);
    const address = !host || host === ANY || host === '::' ? ANY : addressOf(host, port);
    if (callback !== undefined) this.once('listening', callback);
    signal?.addEventListener('abort', () => this.close());
    this.#address = address;
    const bound = life.host.listen({ address, port }, (end) => this.#accept(end));
    this.#bound = typeof bound === 'string' ? null : bound;
    this.#hold.setActive(this.listening);
    if (this.listening) nextTick(() => this.emit('listening'));
    else {
      const error = systemError(
        'EADDRINUSE',
        'listen',
        `listen EADDRINUSE: address already in use ${address}:${port}`,
        { address, port },
      );
      nextTick(() => this.emit('error', error));
    }
    return this;
  }

  address(): object | null {
    return this.#bound && { address: this.#address, family: 'IPv4', port: this.#bound.port };
  }

  close(callback?: Callback): this {
    const errors = this.listening ? [] : [coded('ERR_SERVER_NOT_RUNNING', 'Server is not running.')];
    if (typeof callback === 'function') this.once('close', () => callback(...errors));
    this.#bound?.close();
    this.#bound = null;
    this.#hold.setActive(false);
    this.#closeIfEmpty();
    return this;
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return new Promise((resolve) => this.close(resolve));
  }

  getConnections(callback: Callback): void {
    nextTick(callback, null, this.#connections);
  }

  ref(): this {
    this.#hold.setRef(true);
    return this;
  }

  unref(): this {
    this.#hold.setRef(false);
    return this;
  }

  #accept(end: StreamEnd): StreamEvents {
    const { allowHalfOpen, keepAlive, keepAliveInitialDelay } = this.#options;
    const socket = Object.assign(new Socket({ allowHalfOpen }), { server: this });
    socket.setKeepAlive(keepAlive, keepAliveInitialDelay).once('close', () => {
      this.#connections--;
      this.#closeIfEmpty();
    });
    const isTooMany = ++this.#connections > (this.maxConnections ?? Infinity);
    return Socket.accept(socket, end, () => (isTooMany ? socket.destroy() : this.emit('connection', socket)));
  }

  #closeIfEmpty(): void {
    if (!this.listening && this.#connections === 0) nextTick(() => this.emit('close'));
  }
}

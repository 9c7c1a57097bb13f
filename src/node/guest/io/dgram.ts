import { EventEmitter } from 'node:events';
import type { Address, DatagramPort } from '../../syscalls.ts';
import { coded, refuse, refusing, systemError } from '../runtime/errors.ts';
import { type Callback, Hold, life, nextTick } from '../runtime/life.ts';
import { note } from '../runtime/sites.ts';
import { addressOf } from './dns.ts';
import { endpointOf, glimpse } from './socket.ts';

/** What fits into one IPv4 packet. */
const DATAGRAM_BYTES_MAX = 65_507;

class Socket extends EventEmitter {
  readonly #hold = new Hold();
  #port: DatagramPort | null = null;
  #peer: Address | null = null;
  #isClosed = false;

  constructor(type: string | { type: string }, listener?: Callback) {
    super();
    if ((typeof type === 'string' ? type : type.type) !== 'udp4') refuse('IPv6');
    if (listener !== undefined) this.on('message', listener);
  }

  bind(...args: unknown[]): this {
    this.#checkRunning();
    if (this.#port !== null) throw coded('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound');
    const [{ port }, callback] = endpointOf(args);
    if (callback !== undefined) this.once('listening', callback);
    const bound = life.host.bind({ address: '0.0.0.0', port }, (from, bytes) => {
      this.emit('message', Buffer.from(bytes), {
        address: from.address,
        family: 'IPv4',
        port: from.port,
        size: bytes.length,
      });
    });
    this.#port = typeof bound === 'string' ? null : bound;
    this.#hold.setActive(this.#port !== null);
    const error = this.#port === null ? systemError('EADDRINUSE', 'bind') : null;
    nextTick(() => (error === null ? this.emit('listening') : this.emit('error', error)));
    return this;
  }

  connect(...args: unknown[]): void {
    const [{ host = 'localhost', port }, callback] = endpointOf(args);
    this.#peer = { address: addressOf(host, port), port };
    if (callback !== undefined) this.once('connect', callback);
    nextTick(() => this.emit('connect'));
  }

  send(message: string | Uint8Array | (string | Uint8Array)[], ...args: unknown[]): void {
    this.#checkRunning();
    let bytes = Array.isArray(message) ? Buffer.concat(message.map((part) => Buffer.from(part))) : Buffer.from(message);
    if (typeof args[1] === 'number') {
      const [offset, length] = args.splice(0, 2) as [number, number];
      bytes = bytes.subarray(offset, offset + length);
    }
    const [{ host, port }, callback] = endpointOf(args);
    const to = this.#peer ?? { address: addressOf(host || 'localhost', port), port };
    if (this.#port === null) this.bind();
    const error = bytes.length > DATAGRAM_BYTES_MAX ? systemError('EMSGSIZE', 'send') : null;
    note(() => `sends to ${host ?? to.address}:${to.port} ${glimpse(bytes)}`);
    if (error === null) this.#port?.send(to, bytes);
    if (callback !== undefined) nextTick(callback, error, bytes.length);
  }

  address(): object {
    if (this.#port === null) throw systemError('EBADF', 'getsockname');
    return { address: '0.0.0.0', family: 'IPv4', port: this.#port.port };
  }

  close(callback?: Callback): this {
    this.#checkRunning();
    this.#isClosed = true;
    this.#port?.close();
    this.#hold.setActive(false);
    if (callback !== undefined) this.once('close', callback);
    nextTick(() => this.emit('close'));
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

  #checkRunning(): void {
    if (this.#isClosed) throw coded('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running');
  }
}

for (const name of ['setBroadcast', 'addMembership', 'setMulticastTTL', 'setMulticastLoopback', 'setTTL']) {
  Reflect.set(Socket.prototype, name, refusing(`node:dgram.Socket.${name}`));
}

export const dgram = { Socket, createSocket: (type: string, listener?: Callback) => new Socket(type, listener) };

import { EventEmitter } from 'node:events';
import { connect, type Socket, type SocketOptions } from '../io/socket.ts';
import { perLife } from '../runtime/life.ts';

interface AgentOptions {
  readonly keepAlive?: boolean;
  readonly keepAliveMsecs?: number;
  readonly maxSockets?: number;
  readonly timeout?: number;
}

interface Asker {
  onSocket(socket: Socket): void;
  reusedSocket: boolean;
}

/** A pool of connections by host and port. A request gives its socket back by the event `free`, as in Node. */
export class Agent extends EventEmitter {
  readonly options: AgentOptions;
  readonly protocol = 'http:';
  readonly defaultPort = 80;
  keepAlive: boolean;
  maxSockets: number;
  readonly sockets: Record<string, Socket[]> = {};
  readonly freeSockets: Record<string, Socket[]> = {};
  readonly requests: Record<string, Asker[]> = {};

  constructor(options: AgentOptions = {}) {
    super();
    this.options = options;
    this.keepAlive = options.keepAlive ?? false;
    this.maxSockets = options.maxSockets ?? Infinity;
  }

  getName({ host, port }: SocketOptions): string {
    return `${host}:${port}:`;
  }

  createConnection(options: SocketOptions): Socket {
    return connect(options);
  }

  addRequest(request: Asker, options: SocketOptions): void {
    const name = this.getName(options);
    const busy = (this.sockets[name] ??= []);
    const free = (this.freeSockets[name] ??= []);
    while (free.at(-1)?.writable === false) free.pop();
    if (free.length === 0 && busy.length >= this.maxSockets) {
      (this.requests[name] ??= []).push(request);
      return;
    }
    request.reusedSocket = free.length > 0;
    const socket = free.pop() ?? this.#open(options, busy, free);
    busy.push(socket.ref().setTimeout(this.options.timeout ?? 0));
    request.onSocket(socket);
  }

  destroy(): void {
    for (const socket of [this.sockets, this.freeSockets].flatMap((lists) => Object.values(lists).flat()))
      socket.destroy();
  }

  #open(options: SocketOptions, busy: Socket[], free: Socket[]): Socket {
    const { keepAlive } = this;
    const socket = this.createConnection({
      ...options,
      keepAlive,
      keepAliveInitialDelay: this.options.keepAliveMsecs ?? 1_000,
    });
    const release = (isKept: boolean): void => {
      for (const list of [busy, free]) if (list.includes(socket)) list.splice(list.indexOf(socket), 1);
      if (isKept) free.push(socket);
      const next = this.requests[this.getName(options)]?.shift();
      if (next !== undefined) this.addRequest(next, options);
    };
    socket.on('free', (announcedMs: number = Infinity) => {
      const idleMs = Math.min(this.options.timeout || Infinity, announcedMs - 1_000);
      if (!keepAlive || idleMs <= 0) return void socket.destroy();
      socket.unref().setTimeout(Number.isFinite(idleMs) ? idleMs : 0);
      release(true);
    });
    socket.on('timeout', () => free.includes(socket) && socket.destroy());
    socket.on('error', () => {});
    return socket.on('close', () => release(false)).on('agentRemove', () => release(false));
  }
}

export const usual = perLife(() => ({ agent: new Agent({ keepAlive: true, timeout: 5_000 }) }));

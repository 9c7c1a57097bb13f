import { EventEmitter } from 'node:events';
import { connect, type Socket, type SocketOptions } from '../io/socket.ts';
import { nextTick, perLife } from '../runtime/life.ts';

interface AgentOptions {
  readonly keepAlive?: boolean;
  readonly keepAliveMsecs?: number;
  readonly maxSockets?: number;
  readonly timeout?: number;
}

interface Asker {
  onSocket(socket: Socket): void;
  emit(event: string, error?: Error): unknown;
  reusedSocket: boolean;
}

type Created = (error: Error | null, socket: Socket) => void;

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

  /** This and the next four are there for subclasses, as in Node. */
  createConnection(options: SocketOptions, _?: Created): Socket | undefined {
    return connect(options);
  }

  createSocket(_: Asker, options: SocketOptions, created: Created): void {
    let isCreated = false;
    const once: Created = (error, socket) => {
      if (isCreated) return;
      isCreated = true;
      created(error, socket);
    };
    const socket = this.createConnection(options, once);
    if (socket) once(null, socket);
  }

  keepSocketAlive(socket: Socket): boolean {
    socket.unref();
    return true;
  }

  reuseSocket(socket: Socket, request: Asker): void {
    request.reusedSocket = true;
    socket.ref().setTimeout(this.options.timeout ?? 0);
  }

  removeSocket(socket: Socket): void {
    socket.emit('agentRemove');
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
    const socket = free.pop();
    if (socket === undefined) this.#open(request, options, busy, free);
    else {
      this.reuseSocket(socket, request);
      busy.push(socket);
      request.onSocket(socket);
    }
  }

  destroy(): void {
    for (const socket of [this.sockets, this.freeSockets].flatMap((lists) => Object.values(lists).flat()))
      socket.destroy();
  }

  #open(request: Asker, options: SocketOptions, busy: Socket[], free: Socket[]): void {
    const { timeout, keepAliveMsecs: keepAliveInitialDelay = 1_000 } = this.options;
    const { host, port } = options;
    this.createSocket(
      request,
      { host, port, timeout, keepAlive: this.keepAlive, keepAliveInitialDelay },
      (error, socket) => {
        if (error) return nextTick(() => request.emit('error', error));
        busy.push(this.#watch(socket, options, busy, free));
        request.onSocket(socket);
      },
    );
  }

  #watch(socket: Socket, options: SocketOptions, busy: Socket[], free: Socket[]): Socket {
    const release = (isKept: boolean): void => {
      for (const list of [busy, free]) if (list.includes(socket)) list.splice(list.indexOf(socket), 1);
      if (isKept) free.push(socket);
      const next = this.requests[this.getName(options)]?.shift();
      if (next !== undefined) this.addRequest(next, options);
    };
    socket.on('free', (announcedMs: number = Infinity) => {
      const idleMs = Math.min(this.options.timeout || Infinity, announcedMs - 1_000);
      if (!this.keepAlive || idleMs <= 0) return void socket.destroy();
      socket.setTimeout(Number.isFinite(idleMs) ? idleMs : 0);
      if (!this.keepSocketAlive(socket)) return void socket.destroy();
      release(true);
      this.emit('free', socket, options);
    });
    socket.on('timeout', () => free.includes(socket) && socket.destroy());
    socket.on('error', () => {});
    return socket.on('close', () => release(false)).on('agentRemove', () => release(false));
  }
}

export const usual = perLife(() => ({ agent: new Agent({ keepAlive: true, timeout: 5_000 }) }));

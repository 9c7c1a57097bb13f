import { urlToHttpOptions } from 'node:url';
import type { Socket, SocketOptions } from '../io/socket.ts';
import { abortError, coded, refuse, stackless } from '../runtime/errors.ts';
import { type Callback, carry, nextTick } from '../runtime/life.ts';
import { note, recordedSite } from '../runtime/sites.ts';
import { Agent, usual } from './agent.ts';
import { connectionReset, FOLLOWS, type IncomingMessage, readMessages } from './incoming.ts';
import { type HeaderList, OutgoingMessage, refuseOptions } from './outgoing.ts';

interface RequestOptions extends SocketOptions {
  readonly protocol?: string;
  readonly hostname?: string;
  readonly method?: string;
  readonly headers?: HeaderList;
  readonly auth?: string;
  readonly agent?: Agent | false;
  readonly socketPath?: string;
  readonly createConnection?: (options: object) => Socket;
}

function optionsOf([first, second]: unknown[]): RequestOptions {
  if (typeof first !== 'string' && !(first instanceof URL)) return first as RequestOptions;
  return { ...urlToHttpOptions(new URL(first)), ...(second as object) } as RequestOptions;
}

export class ClientRequest extends OutgoingMessage {
  readonly method: string;
  readonly path: string;
  readonly host: string;
  readonly protocol = 'http:';
  readonly agent: Agent | undefined;
  res: IncomingMessage | null = null;
  reusedSocket = false;
  aborted = false;
  readonly #site = recordedSite();
  #hasFailed = false;
  #letGo = (): void => {};

  constructor(...args: unknown[]) {
    super();
    const options = optionsOf(args);
    const { agent, auth, signal, timeout, createConnection } = options;
    if (options.protocol === 'https:') refuse(`TLS (https://${options.hostname})`);
    if (options.socketPath) refuse(`a Unix socket (${options.socketPath})`);
    const port = Number(options.port || 80);
    this.host = options.hostname || options.host || 'localhost';
    this.method = (options.method || 'GET').toUpperCase();
    this.path = options.path || '/';
    if (/[^!-\xff]/.test(this.path))
      throw coded('ERR_UNESCAPED_CHARACTERS', 'Request path contains unescaped characters', TypeError);
    refuseOptions(options, ['joinDuplicateHeaders', 'uniqueHeaders']);
    this.useChunkedEncodingByDefault = !/^(GET|HEAD|DELETE|OPTIONS|TRACE|CONNECT)$/.test(this.method);
    this.agent = agent === false ? new Agent() : (agent ?? (createConnection ? undefined : usual().agent));
    this.shouldKeepAlive = this.agent?.keepAlive ?? false;
    this._takeHeaders(options.headers);
    if (!this.hasHeader('host')) this.setHeader('Host', port === 80 ? this.host : `${this.host}:${port}`);
    if (auth && !this.hasHeader('authorization'))
      this.setHeader('Authorization', `Basic ${Buffer.from(auth).toString('base64')}`);
    if (typeof args.at(-1) === 'function') this.once('response', args.at(-1) as Callback);
    if (timeout !== undefined) this.setTimeout(timeout);
    if (signal) this.#follow(signal);
    if (this.hasHeader('expect')) this.flushHeaders();
    const target = { host: this.host, port };
    if (this.agent !== undefined) this.agent.addRequest(this, target);
    else this.onSocket(createConnection!(target));
  }

  onSocket(socket: Socket): void {
    const listeners = Object.entries({
      error: (error: Error) => this.#fail(error),
      timeout: () => [this, this.res].map((each) => each?.emit('timeout')),
      end: () => socket.destroy(),
      close: () => {
        if (this.res === null) this.#fail(connectionReset('socket hang up'));
        else if (!this.res.complete) this.res.destroy(connectionReset('aborted'));
        this._close();
      },
    });
    const stop = readMessages(socket, 'RESPONSE', {
      onHead: carry((response: IncomingMessage) => this.#onResponse(response)),
      onError: (error) => socket.destroy(error),
      onUpgrade: (response, rest) => {
        this.#letGo();
        socket.emit('agentRemove');
        if (!this.emit(this.method === 'CONNECT' ? 'connect' : 'upgrade', response, socket, rest)) socket.destroy();
        this._close();
      },
    });
    for (const [name, listener] of listeners) socket.on(name, listener);
    this.#letGo = () => {
      stop();
      for (const [name, listener] of listeners) socket.off(name, listener);
    };
    nextTick(() => this.assignSocket(socket));
  }

  abort(): void {
    if (!this.aborted) nextTick(() => this.emit('abort'));
    this.aborted = true;
    this.destroy();
  }

  setNoDelay(): void {}

  setSocketKeepAlive(isOn?: boolean, delayMs?: number): void {
    this._withSocket((socket) => socket.setKeepAlive(isOn, delayMs));
  }

  _implicitHeader(): void {
    this._storeHeader(`${this.method} ${this.path} HTTP/1.1`);
  }

  protected _told(): string {
    return `${this.method} ${this.getHeader('host')}${this.path}`;
  }

  #follow(signal: AbortSignal): void {
    const abort = (): void => void this.destroy(stackless(() => abortError(signal)));
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    this.once('close', () => signal.removeEventListener('abort', abort));
  }

  #fail(error: Error): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    note(() => `${this._told()} fails: ${Object(error.cause).message ?? error.message}`, this.#site);
    this.emit('error', error);
  }

  #onResponse(response: IncomingMessage): number {
    if (response.upgrade || this.method === 'CONNECT') return FOLLOWS.otherProtocol;
    if (Number(response.statusCode) < 200) {
      if (response.statusCode === 100) this.emit('continue');
      this.emit('information', response);
      return FOLLOWS.nothing;
    }
    const { socket } = response;
    this.res = Object.assign(response, { req: this });
    response.on('end', () => {
      if (!this.shouldKeepAlive || !response.shouldKeepAlive || !this.finished || !socket.writable)
        return socket.destroySoon();
      const announced = /timeout=(\d+)/.exec(String(response.headers['keep-alive']));
      this.destroyed = true;
      nextTick(() => {
        this.#letGo();
        this._close();
        socket.emit('free', Number(announced?.[1] ?? Infinity) * 1_000);
      });
    });
    if (!this.emit('response', response)) response.resume();
    return this.method === 'HEAD' ? FOLLOWS.nothing : FOLLOWS.body;
  }
}

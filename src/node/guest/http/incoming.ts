import { Readable } from 'node:stream';
import { HTTPParser } from 'http-parser-js';
import type { Socket } from '../io/socket.ts';
import { coded, stackless } from '../runtime/errors.ts';
import type { Callback } from '../runtime/life.ts';

Reflect.set(HTTPParser, 'encoding', 'latin1');

export class IncomingMessage extends Readable {
  readonly socket: Socket;
  headers: Record<string, string | string[]> = {};
  rawHeaders: string[] = [];
  trailers = {};
  rawTrailers = [];
  httpVersion = '1.1';
  httpVersionMajor = 1;
  httpVersionMinor = 1;
  method: string | null = null;
  url = '';
  statusCode: number | null = null;
  statusMessage: string | null = null;
  upgrade = false;
  shouldKeepAlive = false;
  complete = false;
  aborted = false;

  constructor(socket: Socket) {
    super({ highWaterMark: 65_536 });
    this.socket = socket;
  }

  get connection(): Socket {
    return this.socket;
  }

  setTimeout(ms: number, callback?: Callback): this {
    this.socket.setTimeout(ms);
    return callback === undefined ? this : this.on('timeout', callback);
  }

  override _read(): void {
    this.socket.resume();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.readableEnded || !this.complete) {
      this.aborted = true;
      this.emit('aborted');
      this.socket?.destroy(error ?? undefined);
    }
    done(this.listenerCount('error') > 0 ? error : null);
  }
}

export const connectionReset = (message: string): Error => stackless(() => coded('ECONNRESET', message));

interface Head {
  readonly headers: string[];
  readonly method?: number;
  readonly url?: string;
  readonly statusCode?: number;
  readonly statusMessage?: string;
  readonly versionMinor: number;
  readonly upgrade: boolean;
  readonly shouldKeepAlive: boolean;
}

function messageOf(socket: Socket, head: Head): IncomingMessage {
  const message = new IncomingMessage(socket);
  const { headers } = message;
  message.rawHeaders = head.headers;
  for (let at = 0; at < head.headers.length; at += 2) {
    const name = head.headers[at]!.toLowerCase();
    const value = head.headers[at + 1]!;
    if (name === 'set-cookie') headers[name] = [...(headers[name] ?? []), value];
    else
      headers[name] = Object.hasOwn(headers, name)
        ? `${headers[name]}${name === 'cookie' ? ';' : ','} ${value}`
        : value;
  }
  message.method = HTTPParser.methods[head.method ?? -1] ?? null;
  message.url = head.url ?? '';
  message.statusCode = head.statusCode ?? null;
  message.statusMessage = head.statusMessage ?? null;
  message.httpVersionMinor = head.versionMinor;
  message.httpVersion = `1.${head.versionMinor}`;
  message.upgrade = head.upgrade;
  message.shouldKeepAlive = head.shouldKeepAlive;
  return message;
}

/** What follows the head of a message, in the parser's numbers. */
export const FOLLOWS = { body: 0, nothing: 1, otherProtocol: 2 } as const;

interface Reader {
  onHead(message: IncomingMessage): number;
  onUpgrade(message: IncomingMessage, rest: Buffer): void;
  onError(error: Error): void;
}

/** Reads requests or responses from a socket; returns what stops that. */
export function readMessages(socket: Socket, kind: 'REQUEST' | 'RESPONSE', reader: Reader): () => void {
  const parser = new HTTPParser(kind);
  let message: IncomingMessage;
  let follows: number = FOLLOWS.body;
  parser[HTTPParser.kOnHeadersComplete] = (head: Head) => {
    message = messageOf(socket, head);
    return (follows = reader.onHead(message));
  };
  parser[HTTPParser.kOnBody] = (bytes: Buffer) => void (message.push(bytes) || socket.pause());
  parser[HTTPParser.kOnMessageComplete] = () => {
    message.complete = true;
    message.push(null);
    if (follows !== FOLLOWS.otherProtocol) socket.resume();
  };
  const onData = (bytes: Buffer): void => {
    const used = parser.execute(bytes);
    if (typeof used !== 'number') reader.onError(used);
    else if (follows === FOLLOWS.otherProtocol) {
      stop();
      Object.assign(socket, { readableFlowing: null, isNarrated: true });
      reader.onUpgrade(message, bytes.subarray(used));
    }
  };
  const onEnd = (): void => void parser.finish();
  const stop = (): void => void socket.off('data', onData).off('end', onEnd);
  socket.isNarrated = false;
  socket.on('data', onData).on('end', onEnd);
  return stop;
}

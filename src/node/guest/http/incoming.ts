import { Readable } from 'node:stream';
import { HTTPParser } from 'http-parser-js';
import type { Socket } from '../io/socket.ts';
import { coded, stackless } from '../runtime/errors.ts';
import type { Callback } from '../runtime/life.ts';

Reflect.set(HTTPParser, 'encoding', 'latin1');
HTTPParser.methods.push('QUERY' as never);

export const HEAD_BYTES_MAX = 16_384;
/** Of these a second line is dropped. */
const SINGLE =
  /^(age|(proxy-)?authorization|content-(length|type)|etag|expires|from|host|if-(un)?modified-since|last-modified|location|max-forwards|referer|retry-after|server|user-agent)$/;

export class IncomingMessage extends Readable {
  readonly socket: Socket;
  headers: Record<string, string | string[]> = {};
  rawHeaders: string[] = [];
  trailers = {};
  rawTrailers: string[] = [];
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

  get headersDistinct(): Record<string, string[]> {
    const { rawHeaders: raw } = this;
    const distinct = Object.create(null);
    for (let at = 0; at < raw.length; at += 2) (distinct[raw[at]!.toLowerCase()] ??= []).push(raw[at + 1]);
    return distinct;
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

function joined(raw: readonly string[]): IncomingMessage['headers'] {
  const headers: IncomingMessage['headers'] = {};
  for (let at = 0; at < raw.length; at += 2) {
    const name = raw[at]!.toLowerCase();
    const value = raw[at + 1]!;
    if (name === 'set-cookie') headers[name] = [...(headers[name] ?? []), value];
    else if (!Object.hasOwn(headers, name)) headers[name] = value;
    else if (!SINGLE.test(name)) headers[name] += `${name === 'cookie' ? ';' : ','} ${value}`;
  }
  return headers;
}

/** What llhttp rejects and our parser lets pass, by its code. */
function flawOf({ headers, rawHeaders, url }: IncomingMessage): string | null {
  if (rawHeaders.reduce((sum, { length }) => sum + length, url.length) >= HEAD_BYTES_MAX) return 'HPE_HEADER_OVERFLOW';
  const length = headers['content-length'];
  const isSound = length === undefined || (/^\d+$/.test(`${length}`) && headers['transfer-encoding'] === undefined);
  return isSound ? null : 'HPE_INVALID_CONTENT_LENGTH';
}

function messageOf(socket: Socket, head: Head): IncomingMessage {
  const message = new IncomingMessage(socket);
  message.rawHeaders = head.headers;
  message.headers = joined(head.headers);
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
  let flaw: string | null = null;
  parser[HTTPParser.kOnHeaders] = (raw: string[]) =>
    Object.assign(message, { rawTrailers: raw, trailers: joined(raw) });
  parser[HTTPParser.kOnHeadersComplete] = (head: Head) => {
    message = messageOf(socket, head);
    flaw = flawOf(message);
    return (follows = flaw === null ? reader.onHead(message) : FOLLOWS.otherProtocol);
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
    else if (flaw !== null) reader.onError(coded(flaw, 'Parse Error'));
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

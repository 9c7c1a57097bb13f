import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { required } from '../library/library.ts';
import { coded, refuse, stackless } from '../runtime/errors.ts';
import { perLife } from '../runtime/life.ts';
import { Headers } from './headers.ts';
import { Body, type Content, Request, type RequestInit, Response, TAKE_NODES } from './messages.ts';

/** A `fetch` on `node:http` that acts alike on every Node, which undici does not. These are undici's defaults. */
const CONNECT_MS = 10_000;
const SILENCE_MS = 300_000;
const REDIRECTS_MAX = 20;
const USUAL_HEADERS = Object.entries({
  accept: '*/*',
  'accept-language': '*',
  'sec-fetch-mode': 'cors',
  'user-agent': 'node',
  'accept-encoding': 'gzip, deflate',
});
const IDLE_MS = 4_000;
/** A connection is given up so much earlier than the server has announced, and at the latest after the maximum. */
const [EARLIER_MS, IDLE_MS_MAX] = [2_000, 600_000];

const idleMsOf = new WeakMap<object, number>();

function agentOf(module: string): object {
  const agent = new (required(module).Agent)({ keepAlive: true, keepAliveMsecs: 60_000 });
  agent.keepSocketAlive = (socket: Socket): boolean => {
    const idleMs = idleMsOf.get(socket) ?? IDLE_MS;
    if (idleMs > 0) socket.setKeepAlive(true, 60_000).setTimeout(idleMs).unref();
    return idleMs > 0;
  };
  return agent;
}

const AGENTS = { http: perLife(() => agentOf('http')), https: perLife(() => agentOf('https')) };

function noteAnnouncement({ socket, headers }: IncomingMessage): void {
  const seconds = /timeout=(\d+)/.exec(String(headers['keep-alive']))?.[1];
  if (seconds !== undefined) idleMsOf.set(socket, Math.min(Number(seconds) * 1_000 - EARLIER_MS, IDLE_MS_MAX));
}

const failure = (cause: Error, message = 'fetch failed'): Error => {
  const isHangUp = cause.message === 'socket hang up' || cause.message === 'aborted';
  return new TypeError(message, {
    cause: isHangUp ? stackless(() => coded('UND_ERR_SOCKET', 'other side closed')) : cause,
  });
};

function exchange(url: URL, { method, headers, signal }: Request, content: Content): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const module = url.protocol.slice(0, -1);
    if (module !== 'http' && module !== 'https') refuse(`fetch of ${url.protocol}`, TAKE_NODES);
    const request: ClientRequest = required(module).request(url, { method, signal, agent: AGENTS[module]() });
    for (const [name, value] of [...USUAL_HEADERS, ...headers]) request.setHeader(name, value);
    request.on('response', noteAnnouncement).on('response', resolve).on('error', reject);
    request.on('socket', (socket) => {
      socket.setTimeout(socket.connecting ? CONNECT_MS : SILENCE_MS);
      if (socket.connecting) socket.once('connect', () => socket.setTimeout(SILENCE_MS));
    });
    request.on('timeout', () => {
      const stage = request.socket?.connecting ? 'Connect' : Reflect.get(request, 'res') === null ? 'Headers' : 'Body';
      request.destroy(coded(`UND_ERR_${stage.toUpperCase()}_TIMEOUT`, `${stage} Timeout Error`));
    });
    if (content === null) request.end();
    else if (Buffer.isBuffer(content)) request.setHeader('content-length', content.length).end(content);
    else {
      required('stream')
        .Readable.from(content)
        .on('error', (error: Error) => request.destroy(error))
        .pipe(request.setHeader('transfer-encoding', 'chunked'));
    }
  });
}

async function* streamed(message: IncomingMessage, { signal }: Request): AsyncGenerator<Uint8Array> {
  try {
    message.socket?.ref();
    for await (const bytes of message) yield new Uint8Array(bytes);
  } catch (error) {
    throw signal.aborted ? signal.reason : failure(error as Error, 'terminated');
  }
}

async function* decoded(content: Buffer | AsyncIterable<unknown>, coding: string): AsyncGenerator<Uint8Array> {
  const { pipeline, Readable } = required('stream');
  const decoder = required('zlib')[coding === 'br' ? 'createBrotliDecompress' : 'createUnzip']();
  for await (const bytes of pipeline(Readable.from(content), decoder, () => {})) yield new Uint8Array(bytes);
}

function responseOf(message: IncomingMessage, request: Request): Response {
  const status = message.statusCode as number;
  // What has arrived whole frees its connection, whether anybody reads it or not. The rest keeps nobody alive unread.
  let content = message.complete ? (message.read() ?? Buffer.alloc(0)) : streamed(message, request);
  const coding = String(message.headers['content-encoding']);
  if (/^(gzip|deflate|br)$/.test(coding)) content = decoded(content, coding);
  if (!message.complete) message.socket.unref();
  const hasBody = request.method !== 'HEAD' && status !== 204 && status !== 304;
  const response = new Response(hasBody ? content : null, { status, statusText: message.statusMessage ?? '' });
  for (let at = 0; at < message.rawHeaders.length; at += 2)
    response.headers.append(message.rawHeaders[at]!, message.rawHeaders[at + 1]);
  return response;
}

export async function fetch(input: Request | URL | string, init?: RequestInit): Promise<Response> {
  if (Object(init).dispatcher !== undefined) refuse('the option dispatcher of the global fetch', TAKE_NODES);
  let request = new Request(input, init);
  for (let hops = 0; ; hops++) {
    const { signal, redirect, method } = request;
    signal.throwIfAborted();
    const url = new URL(request.url);
    const content = Body.take(request);
    let message: IncomingMessage;
    try {
      message = await exchange(url, request, content);
    } catch (error) {
      throw signal.aborted ? signal.reason : failure(error as Error);
    }
    const response = responseOf(message, request);
    const { status } = response;
    const location = response.headers.get('location');
    if (location === null || redirect === 'manual' || ![301, 302, 303, 307, 308].includes(status)) {
      return Object.assign(response, { url: request.url, redirected: hops > 0, type: 'basic' });
    }
    if (redirect === 'error') throw failure(new Error('unexpected redirect'));
    if (hops === REDIRECTS_MAX) throw failure(new Error('redirect count exceeded'));
    const next = new URL(location, url);
    const headers = new Headers(request.headers);
    const becomesGet = (status === 303 && method !== 'HEAD') || (status < 303 && method === 'POST');
    if (becomesGet) for (const name of ['content-type', 'content-length']) headers.delete(name);
    if (next.origin !== url.origin) for (const name of ['authorization', 'cookie', 'host']) headers.delete(name);
    request = new Request(next, { headers, signal, ...(becomesGet ? {} : { method, body: content }) });
  }
}

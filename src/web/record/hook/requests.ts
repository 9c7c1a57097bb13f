/** Observes the requests that a process answers: over a socket, or through the `inject()` of Fastify and hapi. */
import { subscribe } from 'node:diagnostics_channel';
import { type IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import type { Header, SeenRequest } from '../events.ts';
import { logEnvironment } from './environment.ts';
import { guarded, log, nowUs, observe, tap, textOf, unixMs } from './log.ts';

type Asked = Pick<SeenRequest, 'port' | 'method' | 'url' | 'headers'>;
type Answered = Pick<SeenRequest, 'body' | 'status' | 'answerHeaders' | 'answer' | 'pattern'>;

export interface OpenRequest extends Asked, Pick<SeenRequest, 'atUs' | 'unixMs'> {
  readonly writes: string[];
  readonly parameters: string[];
  scene?: string;
}

/** The requests that this process is answering. What it sends at other times is the test's own doing. */
const open = new Set<OpenRequest>();
let latest: OpenRequest | undefined;

/** A pool hands connections from one request to the next, so the async context cannot tell whose statement is sent. */
export function currentRequest(isWrite = false): OpenRequest | undefined {
  const all = [...open];
  return (isWrite ? all.findLast(({ method }) => method !== 'GET') : undefined) ?? all.at(-1);
}

/** The request that began last, even if it is answered. */
export const latestRequest = (): OpenRequest | undefined => latest;

export function begin(asked: Asked): OpenRequest {
  logEnvironment();
  latest = { ...asked, atUs: nowUs(), unixMs: unixMs(), writes: [], parameters: [] };
  open.add(latest);
  return latest;
}

/** From now on, statements are not this request's. False if that was so already. */
export const release = (request: OpenRequest): boolean => open.delete(request);

export const logRequest = (request: OpenRequest, answered: Answered): void =>
  log({ kind: 'request', ...request, ...answered });

function watch(incoming: IncomingMessage, response: ServerResponse, port: number): void {
  const { method = 'GET', url = '/' } = incoming;
  const headers = Object.entries(incoming.headers).map(([name, value]): Header => [name, String(value)]);
  // A stream of events never ends, and would be blamed for all later statements.
  if (incoming.headers.accept === 'text/event-stream') return;
  const [sent, answer] = [tap(incoming, 'push'), tap(response, 'write', 'end')];
  const request = begin({ port, method, url, headers });
  const finish = guarded(() => {
    if (!release(request) || !response.headersSent) return;
    // Headers that were given to `writeHead` are in no other place.
    const head = String(Reflect.get(response, '_header')).matchAll(/^([\w-]+): (.*)/gm);
    const answerHeaders = [...head].map(([, name, value]): Header => [name!.toLowerCase(), value!]);
    logRequest(request, {
      body: Buffer.concat(sent).toString('base64'),
      status: response.statusCode,
      answerHeaders,
      answer: textOf(answer, new Map(answerHeaders).get('content-encoding')),
      pattern: patternOf(incoming),
    });
  });
  response.prependListener('finish', finish).on('close', finish);
}

/** Express leaves the matched route on the request. It may lack the paths at which routers are mounted. */
function patternOf(incoming: IncomingMessage): string | undefined {
  const { path } = Object(Reflect.get(incoming, 'route'));
  return typeof path === 'string' ? path : undefined;
}

export function watchRequests(): void {
  subscribe(
    'http.server.request.start',
    guarded((message) => {
      const { request, response } = message as { request: IncomingMessage; response: ServerResponse };
      watch(request, response, request.socket.localPort ?? 0);
    }),
  );
  // `inject()` uses no socket. It marks a stream as its request, and then gives a ServerResponse a stand-in for one.
  let injected: IncomingMessage | undefined;
  for (const mark of ['_lightMyRequest', '_shot']) {
    Object.defineProperty(Readable.prototype, mark, {
      configurable: true,
      set(value: unknown) {
        injected = Object.defineProperty(this, mark, { value, writable: true, enumerable: true, configurable: true });
      },
    });
  }
  observe(ServerResponse.prototype, 'assignSocket', (response) => {
    const incoming = injected;
    injected = undefined;
    if (incoming !== undefined) watch(incoming, response, 0);
  });
}

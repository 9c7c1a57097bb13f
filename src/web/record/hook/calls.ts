/** Observes the calls to outside APIs, through `node:http` and through `fetch`. */
import { subscribe } from 'node:diagnostics_channel';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { bytesOf, guarded, log, observe, tap, textOf } from './log.ts';
import { currentRequest, latestRequest } from './requests.ts';

interface Call {
  readonly method: string;
  readonly url: string;
  readonly isInRequest: boolean;
  chunks: Buffer[];
  status?: number;
  header?: (name: string) => string | undefined;
}

/** What undici, the client behind `fetch`, publishes. */
interface UndiciMessage {
  readonly request: { readonly method: string; readonly origin: unknown; readonly path: string };
  readonly response: { readonly statusCode: number; readonly headers: readonly Buffer[] };
  readonly chunk: Uint8Array;
}

const calls = new WeakMap<object, Call>();

/** A service calls out while it answers a request, or while it starts. Other calls are those of the tests. */
function begin(request: object, method: string, url: string): void {
  const isInRequest = currentRequest() !== undefined;
  if (isInRequest || latestRequest() === undefined) calls.set(request, { method, url, isInRequest, chunks: [] });
}

function end(request: object): void {
  const call = calls.get(request);
  if (call?.header === undefined) return;
  const { chunks, header, status = 0, ...rest } = call;
  const answer = textOf(chunks, header('content-encoding'));
  log({ kind: 'call', ...rest, status, type: header('content-type'), answer });
}

const on = <Message>(channel: string, listener: (message: Message) => unknown): void =>
  subscribe(channel, guarded(listener) as (message: unknown) => void);

export function watchCalls(): void {
  on('http.client.request.start', ({ request }: { request: ClientRequest }) =>
    begin(request, request.method, `${request.protocol}//${request.getHeader('host')}${request.path}`),
  );
  on('http.client.response.finish', ({ request, response }: { request: ClientRequest; response: IncomingMessage }) => {
    const call = calls.get(request);
    if (call === undefined) return;
    const header = (name: string) => response.headers[name]?.toString();
    Object.assign(call, { status: response.statusCode, header, chunks: tap(response, 'push') });
    request.on(
      'close',
      guarded(() => end(request)),
    );
  });
  on('undici:request:create', ({ request }: UndiciMessage) => {
    begin(request, request.method, `${request.origin}${request.path}`);
    // Before Node 24 no channel has the body.
    if ('onData' in request) observe(request, 'onData', (_, args) => calls.get(request)?.chunks.push(bytesOf(args)));
  });
  on('undici:request:headers', ({ request, response: { statusCode: status, headers } }: UndiciMessage) => {
    const header = (name: string) =>
      headers.find((_, at) => at % 2 === 1 && String(headers[at - 1]).toLowerCase() === name)?.toString();
    Object.assign(calls.get(request) ?? {}, { status, header });
  });
  on('undici:request:bodyChunkReceived', ({ request, chunk }: UndiciMessage) => {
    if (!('onData' in request)) calls.get(request)?.chunks.push(Buffer.from(chunk));
  });
  on('undici:request:trailers', ({ request }: UndiciMessage) => end(request));
}

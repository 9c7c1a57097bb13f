// The program of an outside host. It runs inside the simulation, and serves the user's handler over HTTP and HTTPS.
// Its arguments are the handler's file and further ports. It imports only types from firedrill's own files.
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Instruction, Question } from './protocol.ts';

type Handler = (request: Request) => Response | undefined | Promise<Response | undefined>;

/** What we use of a handler of Mock Service Worker. */
interface MswHandler {
  run(options: {
    request: Request;
    requestId: string;
    resolutionContext: object;
  }): Promise<{ response?: Response } | null>;
}

/** A load balancer keeps an idle connection for about a minute. */
const KEEP_ALIVE_MS = 60_000;
const HOLD_LOOK_MS = 10;

const probes = createRequire(import.meta.url)('firedrill/probes');
const ask = (question: Question): Instruction => JSON.parse(probes.ask(JSON.stringify(question)));

function handlerIn(exported: unknown): Handler | undefined {
  const found = Object(exported);
  // A function that has `fetch`, such as a router, wants to be called through it.
  if (typeof found.fetch === 'function') return (request) => found.fetch(request);
  if (typeof exported === 'function') return exported as Handler;
  const isMsw = Array.isArray(exported) && exported.every((each) => typeof each?.run === 'function');
  return isMsw ? (request) => runMsw(exported, request) : undefined;
}

let mswRequests = 0;

async function runMsw(handlers: readonly MswHandler[], request: Request): Promise<Response | undefined> {
  const options = {
    request,
    requestId: `${++mswRequests}`,
    resolutionContext: { baseUrl: new URL(request.url).origin },
  };
  for (const each of handlers) {
    const response = (await each.run(options))?.response;
    // `passthrough()` asks for the real network, which is not there.
    if (response) return response.headers.has('x-msw-intention') ? undefined : response;
  }
  return undefined;
}

function fail(
  outgoing: ServerResponse,
  { status = 500, type = 'text/plain', body = '', retryAfterS }: Instruction,
): void {
  if (retryAfterS !== undefined) outgoing.setHeader('retry-after', retryAfterS);
  outgoing.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(body) }).end(body);
}

/** Reads the handler's body to its end, and streams it to the client unless `outgoing` is null. Returns its text. */
async function relay(response: Response, outgoing: ServerResponse | null): Promise<string> {
  const chunks: Uint8Array[] = [];
  outgoing?.writeHead(response.status, [...response.headers].flat());
  for await (const chunk of response.body ?? []) {
    chunks.push(chunk);
    outgoing?.write(chunk);
    // A stream of events need not end by itself.
    if (outgoing?.destroyed) break;
  }
  outgoing?.end();
  return Buffer.concat(chunks).toString();
}

async function serve(
  handler: Handler,
  scheme: string,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const { method = 'GET', socket } = incoming;
  const from = socket.remoteAddress ?? '';
  // A request that never arrives whole has no effect.
  const bytes = await buffer(incoming).catch(() => null);
  if (bytes === null) return;
  const url = URL.parse(`${scheme}://${incoming.headers.host ?? 'localhost'}${incoming.url}`)?.href;
  if (url === undefined) return fail(outgoing, { status: 400 });
  const headers = Object.fromEntries(Object.entries(incoming.headers).map(([name, value]) => [name, `${value}`]));
  const { id = 0, ...before } = ask({ step: 'arrives', from, method, url, headers, body: bytes.toString() });
  if (before.status !== undefined) fail(outgoing, before);
  else if (before.connection !== undefined) reset(incoming);
  else {
    if (before.delayMs !== undefined) await sleep(before.delayMs);
    while (before.isHeld && ask({ step: 'waits', id }).isHeld) await sleep(HOLD_LOOK_MS);
    ask({ step: 'begins', id });
    const hasBody = bytes.length > 0 && method !== 'GET' && method !== 'HEAD';
    const sent = before.instead ?? { url, headers, body: bytes };
    const request = new Request(sent.url, { method, headers: sent.headers, body: hasBody ? sent.body : null });
    await answer(id, await handler(request), outgoing, before);
  }
  ask({ step: 'done', id });
}

async function answer(
  id: number,
  given: Response | undefined,
  outgoing: ServerResponse,
  { needsBody }: Instruction,
): Promise<void> {
  if (typeof given?.status !== 'number') return void ask({ step: 'unhandled', id });
  const whole = needsBody && (await given.clone().text());
  const after = ask({ step: 'answers', id, status: given.status, etag: given.headers.get('etag') ?? '', body: whole });
  const response =
    after.rewritten === undefined
      ? given
      : new Response(after.rewritten, { headers: { 'content-type': 'application/xml' } });
  const isReset = after.connection === 'reset' || response.type === 'error';
  if (after.delayMs !== undefined) {
    // The run may end before the late answer is sent, and `atEnd` still needs its body.
    const record = (body: string) => ask({ step: 'ends', id, body });
    response
      .clone()
      .text()
      .then(record, () => {});
    await sleep(after.delayMs);
  }
  if (isReset) reset(outgoing.req);
  else if (after.connection === 'cut') await sendPart(response.clone(), outgoing);
  else if (after.status !== undefined) fail(outgoing, after);
  const isSent = !isReset && after.status === undefined && after.connection === undefined;
  ask({ step: 'ends', id, body: await relay(response, isSent ? outgoing : null) });
}

/** An answer without a body has no part that a client could use. */
async function sendPart(response: Response, outgoing: ServerResponse): Promise<void> {
  const bytes = Buffer.from(await response.arrayBuffer());
  if (bytes.length > 1 && outgoing.req.method !== 'HEAD') {
    outgoing.writeHead(response.status, { ...Object.fromEntries(response.headers), 'content-length': bytes.length });
    await new Promise((resolve) => outgoing.write(bytes.subarray(0, bytes.length >> 1), resolve));
  }
  reset(outgoing.req);
}

/** A TLS socket cannot be reset, but the TCP socket under it can. */
function reset({ socket }: IncomingMessage): void {
  (Object(socket)._parent ?? socket).resetAndDestroy();
}

const [file, ...ports] = process.argv.slice(2);
const exported = await import(file!);
const handler = handlerIn(exported.default) ?? handlerIn(exported.handlers) ?? handlerIn(exported.fetch);
if (handler === undefined) {
  if (exported.isUnreachable !== true) ask({ step: 'no-handler' });
} else {
  const options = { keepAliveTimeout: KEEP_ALIVE_MS };
  for (const port of [80, ...ports.map(Number)])
    http.createServer(options, (incoming, outgoing) => serve(handler, 'http', incoming, outgoing)).listen(port);
  https.createServer(options, (incoming, outgoing) => serve(handler, 'https', incoming, outgoing)).listen(443);
}

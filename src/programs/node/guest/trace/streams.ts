import type { RuntimeEvent } from '../../../../sim/events.ts';
import type { Internal } from '../../outside.ts';
import { life, perLife } from '../runtime/life.ts';
import { framesHere, note } from '../runtime/sites.ts';
import { glimpse, glimpseOfFrame, glimpseOfText, latin1 } from './glimpse.ts';

/** The lines of a trace about sockets and HTTP. Nothing here runs unless the run is recorded. */

/** Enough for the head of a message and the beginning of its body. */
const LOOKED_AT = 4_096;
const HTTP_HEAD = /^(?:([A-Z-]+) (\S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d+).*)\r\n((?:.+\r\n)*)\r\n/;

/** What `fetch` has reported already, so that its bytes are not reported again. */
const announced = perLife((): string[] => []);
/** What the bytes of a connection are at the moment, once an HTTP head has said so. */
const modes = new WeakMap<object, 'body' | 'chunks' | 'websocket'>();

/** The first thing that a connection has sent since it last received anything. */
export interface Unanswered {
  readonly text: string;
  readonly site: string;
  readonly atUs: number;
}

/** Those of closed connections stay, because a request that was lost with its connection is never answered either. */
export const unanswered = perLife(() => new Map<object, Unanswered>());
const UNANSWERED_MAX = 100;

/** All that follows the method and the path of a request may be secret. */
const afterPath = (line: string): string => line.replace(/^\S+ [^\s?]*/, '');

export function noteFetch(request: string, body: string, site: string): void {
  announced().push(request);
  const line = `${request} ${glimpseOfText(body)}`.trimEnd();
  note(() => line, site, { type: 'request', quoted: afterPath(line) });
}

export function noteFailedFetch(request: string, error: string, site: string): void {
  forgetFetch(request);
  const line = `${request} fails: ${error}`;
  note(() => line, site, { type: 'failed-request', quoted: afterPath(line) });
}

/** A request that failed before it was sent must not hide a later one. */
function forgetFetch(request: string): boolean {
  const at = announced().indexOf(request);
  if (at >= 0) announced().splice(at, 1);
  return at >= 0;
}

/** `isShown` is false for a real server, whose host reports what it is sent. */
export function noteWrite(stream: object, bytes: Uint8Array, site: string, peer: string, isShown: boolean): void {
  const [line, request, event] = isShown ? describeWrite(stream, bytes) : ['', glimpse(bytes)];
  if (line !== '') life.host.note(line, site, event);
  const all = unanswered();
  if (request === '' || peer === '' || all.has(stream)) return;
  all.set(stream, { text: `${request}, sent to ${peer}`, site, atUs: life.host.loopUs() });
  if (all.size > UNANSWERED_MAX) all.delete(all.keys().next().value as object);
}

/** Says why a program closes a connection where that can be seen, and which HTTP request it gives up with it. */
export function noteClose(peer: string, socket: Internal): void {
  const isTimer = framesHere().some((frame) => frame.getFunctionName() === 'listOnTimeout');
  const message = socket?._httpMessage;
  const isOpen = typeof message?.path === 'string' && message.res?.complete !== true;
  const line = `closes its connection to ${peer}${isTimer ? ' when a timer expires' : ''}`;
  const quoted = isOpen ? `${message.method} ${message.path} on it` : '';
  if (isOpen) note(() => `${line}, with the request ${quoted}`, undefined, { type: 'abandoned-request', quoted });
  else note(() => line, undefined, { type: 'close' });
}

export function noteRead(stream: object): void {
  unanswered().delete(stream);
}

/** The line for the trace, and the request that the bytes begin. Either may be ''. */
function describeWrite(stream: object, bytes: Uint8Array): [line: string, request: string, event: RuntimeEvent] {
  const text = latin1(bytes.subarray(0, LOOKED_AT));
  const [head, method, path, status, headers = ''] = HTTP_HEAD.exec(text) ?? [];
  const mode = modes.get(stream);
  if (head === undefined) {
    if (mode === 'chunks' && text.startsWith('0\r\n')) return ['ends the body', '', { type: 'body-end' }];
    if (mode === 'body' || mode === 'chunks') {
      const quoted = glimpse(mode === 'body' ? bytes : firstChunk(bytes));
      return [`writes ${quoted}`, '', { type: 'body', quoted }];
    }
    const frame = mode === 'websocket' ? glimpseOfFrame(bytes) : null;
    const what = frame === null ? glimpse(bytes) : `WebSocket ${frame}`;
    return [`sends ${what}`, what, { type: 'message', quoted: what }];
  }
  const isChunked = /^transfer-encoding/im.test(headers);
  if (/^upgrade: websocket/im.test(headers)) modes.set(stream, 'websocket');
  else if (/^upgrade:/im.test(headers) || method === 'CONNECT') modes.delete(stream);
  else modes.set(stream, isChunked ? 'chunks' : 'body');
  const rest = bytes.subarray(head.length);
  const body = glimpse(isChunked ? firstChunk(rest) : rest);
  if (status !== undefined)
    return [
      `answers ${status} ${body}`.trimEnd(),
      '',
      { type: 'response', status: Number(status), quoted: body.trimEnd() },
    ];
  const request = `${method} ${/^host: (.*)\r$/im.exec(headers)?.[1] ?? ''}${path}`;
  const whole = `${request} ${body}`.trimEnd();
  return [forgetFetch(request) ? '' : whole, whole, { type: 'request', quoted: afterPath(whole) }];
}

function firstChunk(bytes: Uint8Array): Uint8Array {
  const [line, size = ''] = /^(?:\r\n)?(\w+)\r\n/.exec(latin1(bytes.subarray(0, 16))) ?? [];
  return line === undefined ? bytes : bytes.subarray(line.length, line.length + Number.parseInt(size, 16));
}

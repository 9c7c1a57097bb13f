import { life, perLife } from '../runtime/life.ts';
import { note } from '../runtime/sites.ts';
import { glimpse, glimpseOfText, latin1 } from './glimpse.ts';

/** The lines of a trace about sockets and HTTP. Nothing here runs unless the run is recorded. */

/** Enough for the head of a message and the beginning of its body. */
const LOOKED_AT = 4_096;
const HTTP_HEAD = /^(?:([A-Z-]+) (\S+) HTTP\/1\.[01]|HTTP\/1\.[01] (\d+).*)\r\n((?:.+\r\n)*)\r\n/;

/** What `fetch` has reported already, so that its bytes are not reported again. */
const announced = perLife((): string[] => []);
/** Connections whose bytes at the moment are the body of a message that has been reported. */
const inBody = new WeakSet<object>();

export function noteFetch(request: string, body: string, site: string): void {
  announced().push(request);
  note(() => `${request} ${glimpseOfText(body)}`.trimEnd(), site);
}

/** A request that failed before it was sent must not hide a later one. */
export function forgetFetch(request: string): boolean {
  const at = announced().indexOf(request);
  if (at >= 0) announced().splice(at, 1);
  return at >= 0;
}

export function noteWrite(stream: object, bytes: Uint8Array, site: string): void {
  const text = latin1(bytes.subarray(0, LOOKED_AT));
  const [head, method, path, status, headers = ''] = HTTP_HEAD.exec(text) ?? [];
  if (head === undefined) {
    if (!inBody.has(stream)) life.host.note(`sends ${glimpse(bytes)}`, site);
    return;
  }
  const isStreamed = /^(upgrade:|content-type: text\/event-stream)/im.test(headers) || method === 'CONNECT';
  if (isStreamed) inBody.delete(stream);
  else inBody.add(stream);
  const request = `${method} ${/^host: (.*)\r$/im.exec(headers)?.[1] ?? ''}${path}`;
  if (status === undefined && forgetFetch(request)) return;
  let body = bytes.subarray(head.length);
  const [line, size = ''] = (/^transfer-encoding/im.test(headers) && /^(\w+)\r\n/.exec(text.slice(head.length))) || [];
  if (line !== undefined) body = body.subarray(line.length, line.length + Number.parseInt(size, 16));
  life.host.note(`${status === undefined ? request : `answers ${status}`} ${glimpse(body)}`.trimEnd(), site);
}

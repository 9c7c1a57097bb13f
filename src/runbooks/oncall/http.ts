/** HTTP/1.1 for curl and Prometheus. Node's own client needs promises and real sockets, so it cannot serve here. */
import type { HttpAnswer, HttpRequest } from '../../platform/host/host-fleet.ts';
import type { Steps } from '../../platform/host/tool.ts';
import { toBytes, toText } from '../../sim/byte-strings.ts';
import type { Us } from '../../sim/time.ts';
import { headerOf } from '../../system/http/messages.ts';
import { TLS_HELLO, undecodedIn } from '../../system/http/wire.ts';
import type { Link } from './link.ts';

export interface Asking extends HttpRequest {
  /** The header `Host`. */
  readonly authority: string;
  readonly agent: string;
  readonly isSecure: boolean;
}

function requestText({ method, path, query, headers, body, authority, agent }: Asking): string {
  const has = (name: string): boolean => headers.some((each) => each.toLowerCase().startsWith(name.toLowerCase()));
  const usual = [
    ['Host:', authority],
    ['User-Agent:', agent],
    ['Accept:', '*/*'],
    ...(body === '' ? [] : [['Content-Type:', 'application/x-www-form-urlencoded']]),
    ...(body === '' ? [] : [['Content-Length:', String(toBytes(body).length)]]),
  ].flatMap(([name = '', value]) => (has(name) ? [] : [`${name} ${value}`]));
  const target = query === '' ? path : `${path}?${query}`;
  return [`${method} ${target} HTTP/1.1`, ...usual, ...headers, '', body].join('\r\n');
}

/** Null while the answer is incomplete. `text` has one character for each byte. */
function answerIn(text: string, method: string, isOver: boolean): HttpAnswer | null {
  const answer = undecodedIn(text, method, isOver);
  if (answer === undefined) return null;
  const headers = answer.fields.split('\r\n').filter((line) => !/^(content-(type|length):|$)/i.test(line));
  const contentType = headerOf(answer.headers, 'content-type') ?? '';
  return { code: answer.status, contentType, headers, body: toText(answer.bytes.toString('latin1')) };
}

/** Sends one request and closes the connection. Null when no whole answer has come by `endUs`. */
export function* exchange(link: Link, asking: Asking, endUs: Us): Steps<HttpAnswer | null> {
  try {
    link.write(Buffer.from(toBytes((asking.isSecure ? TLS_HELLO : '') + requestText(asking)), 'latin1'));
    for (let text = ''; ;) {
      const bytes = yield* link.read(endUs);
      text += bytes?.toString('latin1') ?? '';
      const answer = answerIn(text, asking.method, bytes === null && link.isOver);
      if (answer !== null || bytes === null) return answer;
    }
  } finally {
    link.close();
  }
}

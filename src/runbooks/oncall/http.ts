/** HTTP/1.1 for curl and Prometheus. Node's own client needs promises and real sockets, so it cannot serve here. */
import type { HttpAnswer, HttpRequest } from '../../platform/host/host-fleet.ts';
import type { Steps } from '../../platform/host/tool.ts';
import type { Us } from '../../sim/time.ts';
import type { Link } from './link.ts';

/** The simulated TLS has one line in each direction, and plain bytes after them. */
const TLS_HELLO = 'FIREDRILL-TLS hello {}\n';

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
    ...(body === '' ? [] : [['Content-Length:', String(Buffer.byteLength(body))]]),
  ].flatMap(([name = '', value]) => (has(name) ? [] : [`${name} ${value}`]));
  const target = query === '' ? path : `${path}?${query}`;
  return [`${method} ${target} HTTP/1.1`, ...usual, ...headers, '', body].join('\r\n');
}

/** The body of chunks; null while the last one is missing. */
function unchunked(text: string): string | null {
  let body = '';
  for (let at = 0; ; ) {
    const lineEnd = text.indexOf('\r\n', at);
    const size = lineEnd < 0 ? Number.NaN : Number.parseInt(text.slice(at, lineEnd), 16);
    if (size === 0) return body;
    if (!(size > 0)) return null;
    at = lineEnd + 2 + size + 2;
    if (at > text.length) return null;
    body += text.slice(lineEnd + 2, at - 2);
  }
}

/** Null while the answer is incomplete. `text` has one character for each byte. */
function answerIn(text: string, method: string, isOver: boolean): HttpAnswer | null {
  const head =
    /^(?:FIREDRILL-TLS .*\n)?(?:HTTP\/1\.[01] 1\d\d.*?\r\n\r\n)*?HTTP\/1\.[01] ([2-9]\d\d)[^\r]*\r\n((?:[^\r]+\r\n)*)\r\n/s.exec(
      text,
    );
  if (head === null) return null;
  const [whole, status, fields = ''] = head;
  const field = (name: string): string | undefined => new RegExp(`^${name}: *([^\r]*)`, 'im').exec(fields)?.[1];
  const [code, rest, length] = [Number(status), text.slice(whole.length), field('content-length')];
  let body: string | null = isOver ? rest : null;
  if (method === 'HEAD' || code === 204 || code === 304) body = '';
  else if (/chunked/i.test(field('transfer-encoding') ?? '')) body = unchunked(rest);
  else if (length !== undefined) body = rest.length >= Number(length) ? rest.slice(0, Number(length)) : null;
  if (body === null) return null;
  const headers = fields.split('\r\n').filter((line) => !/^(content-(type|length):|$)/i.test(line));
  return { code, contentType: field('content-type') ?? '', headers, body: Buffer.from(body, 'latin1').toString() };
}

/** Sends one request and closes the connection. Null when no whole answer has come by `endUs`. */
export function* exchange(link: Link, asking: Asking, endUs: Us): Steps<HttpAnswer | null> {
  try {
    link.write(Buffer.from((asking.isSecure ? TLS_HELLO : '') + requestText(asking)));
    for (let text = ''; ; ) {
      const bytes = yield* link.read(endUs);
      text += bytes?.toString('latin1') ?? '';
      const answer = answerIn(text, asking.method, bytes === null && link.isOver);
      if (answer !== null || bytes === null) return answer;
    }
  } finally {
    link.close();
  }
}

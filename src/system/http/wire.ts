/** HTTP/1.1 as bytes. Node's own client needs promises, so it would have to run as a program, and every run would boot it. */
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { type Header, type HttpRequest, type HttpResponse, headerOf, noAnswer } from './messages.ts';

/** The simulated TLS has one line in each direction, and plain bytes after them. */
export const TLS_HELLO = 'FIREDRILL-TLS hello {}\n';
const HEAD =
  /^(?:FIREDRILL-TLS [^\n]*\n)?(?:HTTP\/1\.[01] 1\d\d.*?\r\n\r\n)*?HTTP\/1\.[01] ([2-9]\d\d)[^\r]*\r\n((?:[^\r]+\r\n)*)\r\n/s;

/** Each request has a connection of its own. */
export function bytesOf({ method, url, headers, body }: HttpRequest): Buffer {
  const { protocol, host, pathname, search } = new URL(url);
  const usual: Header[] = [
    ['Host', host],
    ['User-Agent', 'firedrill'],
  ];
  const hasLength = body.length > 0 || /^(POST|PUT|PATCH)$/.test(method);
  const all = [
    ...usual.filter(([name]) => headerOf(headers, name.toLowerCase()) === undefined),
    ...headers,
    ...(hasLength ? [['Content-Length', body.length]] : []),
    ['Connection', 'close'],
  ];
  const head = [`${method} ${pathname}${search} HTTP/1.1`, ...all.map((each) => each.join(': ')), '', ''].join('\r\n');
  return Buffer.concat([Buffer.from((protocol === 'https:' ? TLS_HELLO : '') + head), body]);
}

/** The answer in `text`, which has one character for each byte; undefined while it is incomplete. */
export function undecodedIn(text: string, method: string, isOver: boolean) {
  const [head, code, fields = ''] = HEAD.exec(text) ?? [];
  if (head === undefined) return undefined;
  const headers = [...fields.matchAll(/^([^:\r\n]+):[ \t]*([^\r]*)/gm)].map(
    ([, name = '', value = '']): Header => [name.toLowerCase(), value],
  );
  const [status, rest, length] = [Number(code), text.slice(head.length), headerOf(headers, 'content-length')];
  let body = isOver ? rest : undefined;
  if (method === 'HEAD' || status === 204 || status === 304) body = '';
  else if (/chunked/i.test(headerOf(headers, 'transfer-encoding') ?? '')) body = unchunked(rest);
  else if (length !== undefined) body = rest.length >= Number(length) ? rest.slice(0, Number(length)) : undefined;
  return body === undefined ? undefined : { status, fields, headers, bytes: Buffer.from(body, 'latin1') };
}

/** The same with its body decompressed. */
export function responseIn(text: string, method: string, isOver: boolean): HttpResponse | undefined {
  const answer = undecodedIn(text, method, isOver);
  if (answer === undefined) return undefined;
  const { status, headers, bytes } = answer;
  const encoding = bytes.length > 0 && headerOf(headers, 'content-encoding');
  const decode = encoding === 'br' ? brotliDecompressSync : /^(gzip|deflate)$/.test(`${encoding}`) ? unzipSync : null;
  try {
    return { status, headers, body: (decode?.(bytes) ?? bytes).toString() };
  } catch {
    return noAnswer(`the body of the answer ${status} is not valid ${encoding}`);
  }
}

function unchunked(text: string): string | undefined {
  let body = '';
  for (let at = 0; at < text.length;) {
    const lineEnd = text.indexOf('\r\n', at);
    const size = lineEnd < 0 ? Number.NaN : Number.parseInt(text.slice(at, lineEnd), 16);
    if (size === 0) return body;
    if (!(size > 0)) break;
    at = lineEnd + 2 + size + 2;
    body += text.slice(lineEnd + 2, at - 2);
  }
  return undefined;
}

import type { Header } from '../../../system/http/messages.ts';

interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly host: string;
  /** Whether it also goes to the hosts below `host`. */
  readonly hasDomain: boolean;
  readonly path: string;
  readonly expiresMs: number;
}

/**
 * A user's cookies as a value, so that a player can be copied. The usual libraries read the real clock. `Secure` is
 * ignored, as browsers do on localhost: in production a proxy would stand between the user and the service.
 */
export type Jar = readonly Cookie[];

/** The jar after an answer from `url`. */
export function withCookies(jar: Jar, url: URL, headers: readonly Header[], nowMs: number): Jar {
  let cookies = jar;
  for (const [name, text] of headers) {
    const cookie = name === 'set-cookie' ? cookieOf(text, url, nowMs) : undefined;
    if (cookie === undefined) continue;
    const isReplaced = (each: Cookie): boolean =>
      each.name === cookie.name && each.host === cookie.host && each.path === cookie.path;
    cookies = [...cookies.filter((each) => !isReplaced(each)), cookie];
  }
  return cookies;
}

/** The value of the header `Cookie` for a request; '' if there is none. */
export function cookieHeader(jar: Jar, { hostname, pathname }: URL, nowMs: number): string {
  return jar
    .filter(({ host, hasDomain }) => hostname === host || (hasDomain && hostname.endsWith(`.${host}`)))
    .filter(({ path, expiresMs }) => expiresMs > nowMs && `${pathname}/`.startsWith(path.replace(/\/?$/, '/')))
    .sort((one, other) => other.path.length - one.path.length)
    .map(({ name, value }) => `${name}=${value}`)
    .join('; ');
}

export function pairOf(text: string): [name: string, value: string] {
  const [name = '', ...value] = text.split('=');
  return [name.trim(), value.join('=').trim()];
}

function cookieOf(text: string, { hostname, pathname }: URL, nowMs: number): Cookie | undefined {
  const [[name, value] = ['', ''], ...rest] = text.split(';').map(pairOf);
  if (name === '') return undefined;
  const attributes = new Map(rest.map(([key, each]) => [key.toLowerCase(), each]));
  const domain = attributes.get('domain')?.replace(/^\./, '').toLowerCase() ?? '';
  // A service may name its production domain, under which the journey cannot reach it.
  const hasDomain = domain !== '' && `.${hostname}`.endsWith(`.${domain}`);
  const path = attributes.get('path') ?? '';
  const ends = [
    nowMs + 1_000 * Number.parseInt(attributes.get('max-age') ?? '', 10),
    Date.parse(attributes.get('expires') ?? ''),
  ];
  return {
    name,
    value,
    host: hasDomain ? domain : hostname,
    hasDomain,
    path: path.startsWith('/') ? path : pathname.replace(/\/[^/]*$/, '') || '/',
    expiresMs: ends.find(Number.isFinite) ?? Infinity,
  };
}

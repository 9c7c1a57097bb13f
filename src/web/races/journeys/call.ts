import type { Address, Closable } from '../../../programs/kernel/calls.ts';
import type { Kernel } from '../../../programs/supervisor/kernel.ts';
import { SECOND } from '../../../sim/time.ts';
import { type Header, type HttpRequest, type HttpResponse, headerOf, noAnswer } from '../../../system/http/messages.ts';
import { bytesOf, responseIn } from '../../../system/http/wire.ts';
import { latin1 } from '../../../system/work/exchanges.ts';
import { cookieHeader, pairOf, withCookies } from './cookies.ts';

/** Longer than the built-in checks wait, so that they see a request that is never answered. */
export const PATIENCE_US = 180 * SECOND;
const TIMED_OUT = `no answer in ${PATIENCE_US / SECOND} s`;

export const notConnected = (url: URL, why: string): HttpResponse =>
  noAnswer(`cannot connect to ${url.host} (${why})`, 'unsent');

const REDIRECTS_MAX = 10;
const BODY_SHOWN_MAX = 100;

export interface Way {
  readonly kernel: Kernel;
  /** The file and line that traces show. */
  readonly site: string;
  /** Where a URL leads, or why it leads nowhere. */
  route(url: URL): (Address & { readonly host: number }) | HttpResponse;
  /** Called within an event of the user's host. */
  onEnd?(): void;
}

/** One request from a user's host, with the redirects that it leads to. */
export class Call {
  /** Undefined until the call has ended. */
  response: HttpResponse | undefined;
  private readonly way: Way;
  private readonly cookies: Header[] = [];
  private connection: Closable | undefined;
  private timer: Closable | undefined;
  private redirects = 0;

  constructor(way: Way, request: HttpRequest) {
    this.way = way;
    this.way.kernel.act(() => {
      this.timer = way.kernel.agenda.after(PATIENCE_US, () => this.end(noAnswer(TIMED_OUT, 'timeout')));
      this.send(request);
    });
  }

  /** The user gives up and closes the connection. */
  abort(): void {
    this.way.kernel.act(() => this.end(noAnswer('the user gave up')));
  }

  private send(request: HttpRequest): void {
    const { kernel, site } = this.way;
    const url = new URL(request.url);
    const to = this.way.route(url);
    if ('status' in to) {
      this.end(to);
      return;
    }
    if (kernel.world.trace.recording) {
      const body = request.body.toString('utf8', 0, 4 * BODY_SHOWN_MAX).replace(/\s+/g, ' ');
      const line = `${request.method} ${url.host}${url.pathname}${url.search} ${body.slice(0, BODY_SHOWN_MAX)}`;
      kernel.machine.traceLine(site, line.trimEnd());
    }
    let [text, isOpen] = ['', false];
    const read = (error?: string): void => {
      if (this.connection !== end) return;
      const response = responseIn(text, request.method, error !== undefined);
      if (response !== undefined) this.answered(request, response);
      else if (error !== undefined) this.end(isOpen ? noAnswer(error) : notConnected(url, error));
    };
    const owner = { isAlive: true, writesWhole: true, opened: new Set<Closable>(), enter: (go: () => void) => go() };
    const end = kernel.sockets.connect(owner, to, {
      onOpen() {
        isOpen = true;
        end.write(bytesOf(request));
      },
      onData(bytes) {
        text += latin1(bytes);
        read();
      },
      onEnd: () => read('the connection was closed'),
      onError: read,
      onDrain() {},
    });
    this.connection = end;
  }

  private answered(request: HttpRequest, response: HttpResponse): void {
    const next = request.followsRedirects ? redirected(request, response, this.way.kernel.unixMs()) : undefined;
    // A redirect to another origin, such as the team's web pages, is the answer.
    if (next === undefined || this.redirects++ >= REDIRECTS_MAX) {
      this.end(response);
      return;
    }
    this.cookies.push(...response.headers.filter(([name]) => name === 'set-cookie'));
    this.connection?.close();
    this.send(next);
  }

  private end(response: HttpResponse): void {
    if (this.response !== undefined) return;
    const { kernel, site } = this.way;
    this.response = { ...response, headers: [...this.cookies, ...response.headers] };
    this.timer?.close();
    this.connection?.close();
    this.connection = undefined;
    if (response.error !== undefined)
      kernel.machine.traceLine(site, `the request fails: ${response.error}`, { type: 'failed-request' });
    this.way.onEnd?.();
  }
}

/** The request that a redirect within the same origin asks for. */
function redirected(request: HttpRequest, { status, headers }: HttpResponse, nowMs: number): HttpRequest | undefined {
  const location = [301, 302, 303, 307, 308].includes(status) ? headerOf(headers, 'location') : undefined;
  const [from, url] = [new URL(request.url), location === undefined ? null : URL.parse(location, request.url)];
  if (url?.origin !== from.origin) return undefined;
  const set = withCookies([], from, headers, nowMs);
  const kept = (headerOf(request.headers, 'cookie')?.split(/;\s*/) ?? []).filter(
    (each) => !set.some(({ name }) => name === pairOf(each)[0]),
  );
  const cookie = [...kept, cookieHeader(set, url, nowMs)].filter(Boolean).join('; ');
  const becomesGet = status < 307 && request.method !== 'HEAD';
  const dropped = becomesGet ? /^(cookie|content-type)$/i : /^cookie$/i;
  return {
    ...request,
    ...(becomesGet && { method: 'GET', body: Buffer.alloc(0) }),
    url: url.href,
    headers: [
      ...request.headers.filter(([name]) => !dropped.test(name)),
      ...(cookie ? [['Cookie', cookie] as const] : []),
    ],
  };
}

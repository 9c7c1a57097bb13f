/** Sends the requests of a tour with the headers that the service turns out to want: a token, keys and an origin. */
import { type Header, type HttpResponse, headerOf } from '../../system/http/messages.ts';
import { keysFor } from './accounts.ts';
import type { Answer, Draft, Line } from './line.ts';

export type Attempt = Draft & Answer;

export interface SenderOptions {
  /** The user's own, for every request. */
  readonly headers: readonly Header[];
  /** The service's variables, which may name a key or a first account. */
  readonly env: Readonly<Record<string, string>>;
  readonly origins: readonly string[];
}

const TRIALS_MAX = 4;

export const isDenied = ({ status }: HttpResponse): boolean => status === 401 || status === 403;
const gistOf = ({ status, body }: HttpResponse): string => `${status} ${body.replace(/\w*\d\w*/g, '')}`;
const wantsOrigin = ({ response, printed }: Answer): boolean =>
  response.status >= 400 && /\bCORS\b|\b[Oo]rigin\b.* not allowed/.test([response.body, ...printed].join());

export class Sender {
  /** The ways to present the token. The first is in use. */
  credentials: Header[] = [];
  /** The token of the login, without a scheme. */
  token: string | undefined;
  csrf: Header[] = [];
  private readonly line: Line;
  private readonly options: SenderOptions;
  private keys: Header[] = [];
  private origin: Header[] = [];
  private readonly trials = { keys: 0, schemes: 0, origins: 0 };

  constructor(line: Line, options: SenderOptions) {
    this.line = line;
    this.options = options;
  }

  takeToken(ways: Header[]): void {
    [this.credentials, this.trials.schemes] = [ways, 0];
    this.token = headerOf(ways, 'token');
  }

  /** Until one way to present the token has worked, a denied request tries the others. */
  send(bare: Draft): Attempt {
    const first = this.withOrigin(bare);
    if (isDenied(first.response) && this.keys.length === 0 && this.trials.keys++ < TRIALS_MAX) {
      for (this.keys of keysFor(first.observed, this.options.env)) {
        const keyed = this.attempt(bare);
        // With the key, a request may still be denied for want of a login.
        if (gistOf(keyed.response) !== gistOf(first.response)) return keyed;
      }
      this.keys = [];
    }
    if (!isDenied(first.response) || this.trials.schemes++ >= TRIALS_MAX) return first;
    const { token } = this;
    const sought = new Set(first.observed.flatMap(({ header }) => header ?? []));
    const inSought = token === undefined ? [] : [...sought].map((name): Header => [name, token]);
    for (const credential of [...this.credentials.slice(1), ...inSought]) {
      const other = this.attempt(bare, credential);
      if (isDenied(other.response) || other.response.status >= 500) continue;
      this.credentials = [credential];
      return other;
    }
    return first;
  }

  /** Sends a request again if the service has copied its body, to see what it reads from the copy. */
  followCopies(last: Attempt): Attempt {
    const isCopied = !isDenied(last.response) && last.observed.some(({ copied }) => copied);
    return isCopied ? this.attempt({ ...last, headers: [['x-firedrill-copies', '1']] }) : last;
  }

  private withOrigin(bare: Draft): Attempt {
    const first = this.attempt(bare);
    if (!wantsOrigin(first) || this.origin.length > 0 || this.trials.origins++ >= TRIALS_MAX) return first;
    for (const origin of this.options.origins) {
      this.origin = [['Origin', origin]];
      const other = this.attempt(bare);
      if (!wantsOrigin(other)) return other;
    }
    this.origin = [];
    return first;
  }

  private attempt(bare: Draft, credential = this.credentials[0]): Attempt {
    const headers = [...this.options.headers, ...bare.headers];
    for (const each of [...this.origin, ...this.csrf, ...this.keys, ...(credential ? [credential] : [])])
      if (headerOf(headers, each[0].toLowerCase()) === undefined) headers.push(each);
    const draft = { ...bare, headers };
    return { ...draft, ...this.line.send(draft) };
  }
}

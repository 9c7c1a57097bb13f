/** Which of a run's requests succeeded, and how the others ended. */
import { quoted } from '../../plan/publishing/knowledge.ts';
import type { Request } from './requests.ts';

const LOGIN = /\/(?:log-?in|log_in|sign[-_]?in|sso|auth|authorize)\b/i;
const BODY_LENGTH_MAX = 120;

/** Requests of one route that ended alike. */
export interface Failed {
  readonly route: string;
  /** Null for no answer. */
  readonly status: number | null;
  /** The first one's body, or where it redirects to. */
  readonly said: string;
  count: number;
}

/** Requests, or only the probes among them. */
class Outcomes {
  succeeded = 0;
  readonly failed = new Map<string, Failed>();

  get total(): number {
    return [...this.failed.values()].reduce((sum, { count }) => sum + count, this.succeeded);
  }
}

export class Answers {
  readonly requests = new Outcomes();
  readonly probes = new Outcomes();
  /** The login pages to which requests were sent away. To be shown one is no success. */
  private readonly loginPages = new Set<string>();

  add(request: Request, route: string): void {
    const { status, answered } = request.exchange;
    const outcomes = request.isProbe ? this.probes : this.requests;
    const location = status !== null && status < 400 ? turnedAwayTo(request) : undefined;
    if (location !== undefined) this.loginPages.add(pathIn(location));
    else if (status !== null && status < 400) {
      if (!route.startsWith('GET ') || !this.loginPages.has(pathIn(request.path))) outcomes.succeeded++;
      return;
    }
    const key = `${status} ${route}`;
    const known = outcomes.failed.get(key);
    if (known !== undefined) known.count++;
    else outcomes.failed.set(key, { route, status, said: location ? `to ${location}` : bodyIn(answered), count: 1 });
  }
}

const pathIn = (url: string): string => url.replace(/^\w+:\/\/[^/]*|[?#].*/g, '');

/** The target of a redirect that only sends the client to a login page, or to the same path over TLS. */
function turnedAwayTo({ exchange, path, hasChangedData }: Request): string | undefined {
  if (exchange.status! < 300 || hasChangedData) return undefined;
  const location = /^location: *(\S+)/im.exec(exchange.answered)?.[1] ?? '';
  const isUpgrade = location.startsWith('https:') && pathIn(location) === pathIn(path);
  return isUpgrade || LOGIN.test(pathIn(location)) ? location : undefined;
}

/** The beginning of the body, as far as it came with the head. */
function bodyIn(answer: string): string {
  const [head = '', body = ''] = answer.split('\r\n\r\n');
  const text = /^transfer-encoding:/im.test(head) ? (body.split('\r\n')[1] ?? '') : body;
  const decoded = /^content-encoding:/im.test(head) ? '' : Buffer.from(text, 'latin1').toString();
  return quoted(decoded)
    .replace(/<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim()
    .slice(0, BODY_LENGTH_MAX);
}

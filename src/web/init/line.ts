/** The line from `init` to the simulated service: one request at a time, with what the observer saw of it. */

import type { Header, HttpRequest, HttpResponse } from '../../system/http/messages.ts';
import { cookieHeader, type Jar, withCookies } from '../races/journeys/cookies.ts';
import { FORM_TYPE } from '../races/journeys/journey.ts';
import { REFERENCE } from '../races/journeys/references.ts';
import { type Observed, type Route, readLog } from './observed.ts';

/** A request as the journey will have it. Its texts may refer to earlier answers with `{{...}}`. */
export interface Draft {
  readonly method: string;
  /** The path and the query, or a whole URL. */
  readonly target: string;
  readonly headers: readonly Header[];
  readonly body?: unknown;
  readonly isForm?: boolean;
}

export interface Answer {
  readonly response: HttpResponse;
  readonly observed: readonly Observed[];
  readonly printed: readonly string[];
  /** False if PostgreSQL has committed nothing meanwhile. */
  readonly mayHaveWritten: boolean;
}

/** What a line needs of the run. */
export interface Service {
  readonly port: number;
  ask(request: HttpRequest): HttpResponse;
  logs(): readonly string[];
  /** The errors with which PostgreSQL has answered so far. */
  readonly sqlErrors: readonly string[];
  /** How often PostgreSQL has committed a change; undefined if the system has none. */
  readonly commits: number | undefined;
  unixMs(): number;
}

export const UNKNOWN_ROUTE = '/no-such-route';
/** Servers limit the size of headers. */
const ECHO_LENGTH_MAX = 4_000;

export class Line {
  /** The values of the references, by their text with the braces. */
  readonly values = new Map<string, string | number>();
  sent = 0;
  private readonly service: Service;
  private jar: Jar = [];

  constructor(service: Service) {
    this.service = service;
  }

  routes(): readonly Route[] {
    const { observed } = this.send({ method: 'GET', target: UNKNOWN_ROUTE, headers: [['x-firedrill-routes', '1']] });
    return observed.flatMap(({ routes = [] }) => routes);
  }

  send(draft: Draft): Answer {
    const { service } = this;
    const url = new URL(this.filled(draft.target), `http://localhost:${service.port}`);
    const body = this.filled(bodyText(draft, this.values));
    const own = draft.headers.flatMap(([name, value]) => (/^cookie$/i.test(name) ? value : []));
    const cookies = this.filled([...own, cookieHeader(this.jar, url, service.unixMs())].filter(Boolean).join('; '));
    const echo = encodeURIComponent(body.toWellFormed());
    const headers: Header[] = [
      ...headersOf(draft)
        .filter(([name]) => !/^cookie$/i.test(name))
        .map(([name, value]): Header => [name, this.filled(value)]),
      ...(cookies === '' ? [] : [['Cookie', cookies] as const]),
      ...(body === '' || echo.length > ECHO_LENGTH_MAX ? [] : [['x-firedrill-body', echo] as const]),
    ];
    const [before, errorsBefore, commits] = [service.logs().length, service.sqlErrors.length, service.commits];
    const request = { method: draft.method, url: url.href, headers, body: Buffer.from(body), followsRedirects: false };
    const response = service.ask(request);
    this.sent++;
    this.jar = withCookies(this.jar, url, response.headers, service.unixMs());
    const { observed, printed } = readLog(service.logs().slice(before));
    // The observer has the details of an error, but only for the driver `pg`.
    const errors = observed.some(({ sqlError }) => sqlError) ? [] : service.sqlErrors.slice(errorsBefore);
    const mayHaveWritten = commits === undefined || commits !== service.commits;
    return { response, observed: [...observed, ...errors.map((sqlError) => ({ sqlError }))], printed, mayHaveWritten };
  }

  filled(text: string): string {
    return text.replace(REFERENCE, (each) => String(this.values.get(each) ?? each));
  }
}

export function headersOf({ headers, body, isForm }: Draft): Header[] {
  return body === undefined ? [...headers] : [...headers, ['Content-Type', isForm ? FORM_TYPE : 'application/json']];
}

/** The body with its references in it. One that stands for a number has no quotes. */
export function bodyText({ body, isForm }: Draft, values: Line['values']): string {
  if (body === undefined) return '';
  const encoded = (value: unknown): string =>
    values.has(String(value)) ? String(value) : encodeURIComponent(String(value).toWellFormed());
  if (isForm)
    return Object.entries(Object(body))
      .map((pair) => pair.map(encoded).join('='))
      .join('&');
  return JSON.stringify(body, null, 2).replace(/"(\{\{[^{}"]+\}\})"/g, (quoted, reference) =>
    typeof values.get(reference) === 'number' ? reference : quoted,
  );
}

/** A journey is a list of HTTP requests that work, read from an `.http` file. docs/reference/journeys.md has the format. */

import { attempt } from '../../../plan/attempt.ts';
import { type Header, type HttpRequest, type HttpResponse, headerOf } from '../../../system/http/messages.ts';

/** How deep a JSON body may be nested, and variables that use variables. */
export const NESTING_MAX = 500;

export interface Journey {
  /** The name of its file without the ending. Plans carry it in `settings.journey`. */
  readonly name: string;
  /** The path of its file, as messages show it. */
  readonly file: string;
  readonly steps: readonly Step[];
  /** The file's variables, with their `{{...}}` still in them. */
  readonly variables: ReadonlyMap<string, string>;
  /** The values of its `$processEnv` and `$dotenv` references, which are read once. */
  readonly environment: ReadonlyMap<string, string>;
  readonly setups: readonly Setup[];
  /** Changes with its text and with the files and values that it reads. */
  readonly digest: string;
}

/** Starting data for one server, from `# @setup HOST FILE`. */
export interface Setup {
  readonly line: number;
  readonly host: string;
  readonly name: string;
  readonly text: string;
}

/** One request of a journey. Its URL, headers and body still have their `{{...}}`. */
export interface Step {
  readonly index: number;
  /** The line of the method and the URL. */
  readonly line: number;
  readonly name: string | undefined;
  readonly method: string;
  /** The method and the path as the file has them, without the host and the query: `POST /users/{{id}}`. */
  readonly route: string;
  readonly isWrite: boolean;
  /** Statuses such as `201` and `4xx`. Where there is none, any status below 400 is expected. */
  readonly expected: readonly string[];
  readonly url: string;
  readonly headers: readonly Header[];
  /** Its lines. A buffer is the content of a file that is sent as it is. */
  readonly body: readonly (string | Buffer)[];
  readonly followsRedirects: boolean;
  readonly usesCookies: boolean;
  /** Whether a user sends it again after a lost answer or a status from 500 on. */
  readonly isRetried: boolean;
  /** What `@event` or `@no-event` says. Without them, the search for races infers whether it may arrive twice or late. */
  readonly isEvent: boolean | undefined;
  /** `@ordered`: as an event, it never arrives after a later one. */
  readonly isOrdered: boolean;
}

/** What came of one step. It has no request if an earlier answer lacks a value that the step needs. */
export interface Played {
  readonly step: Step;
  readonly request?: HttpRequest;
  readonly response: HttpResponse;
  readonly isExpected: boolean;
}

export function isExpected({ expected }: Step, { status }: HttpResponse): boolean {
  if (expected.length === 0) return status > 0 && status < 400;
  return expected.some((each) => each === `${status}` || each === `${Math.floor(status / 100)}xx`);
}

/** The media type of a request, in lower case and without its parameters. */
export function mediaTypeOf(headers: readonly Header[]): string {
  return (headerOf(headers, 'content-type') ?? '').replace(/;.*/, '').trim().toLowerCase();
}

export const FORM_TYPE = 'application/x-www-form-urlencoded';

/** Undefined for a text that is no JSON. */
export function jsonOf(text: string): unknown {
  return attempt(() => JSON.parse(text), undefined);
}

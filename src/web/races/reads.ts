/** What the journey's own reads return after a trial. That is the part of the data that users can see. */
import type { HttpResponse } from '../../system/http/messages.ts';
import { leavesOf } from './compare.ts';
import { jsonOf } from './journeys/journey.ts';

/** Times, and words that look generated. They differ between any two trials. */
const VOLATILE = /\d{4}-\d\d-\d\d[T ][\d:.]+(Z|[+-][\d:]+)?|(?=[\w-]*\d)[\w-]{7,}/g;

export interface Reading {
  /** A line for the status of each read, and one for each field of its body. The order of lists does not count. */
  readonly lines: readonly {
    /** Tells the user and the step. */
    readonly read: string;
    readonly route: string;
    readonly field: string;
    readonly text: string;
  }[];
  /** The tables that the reads have queried. */
  readonly tables: ReadonlySet<string>;
}

/** `created_at` and `createdAt` are one name. */
export const plainName = (path: string): string =>
  (path.split('.').findLast((part) => !/^(\d+|\*)$/.test(part)) ?? '').replace(/[_-]/g, '').toLowerCase();

/** No read returns these, and yet every user depends on them. */
export const isSecret = (path: string): boolean => /pass|secret|hash|token/.test(plainName(path));

export function linesOf(read: string, route: string, { status, body }: HttpResponse): Reading['lines'] {
  const fields = leavesOf(jsonOf(body) ?? body).map(([path, value]) => ({
    read,
    route,
    field: path.replace(/(^|\.)\d+(?=\.|$)/g, '$1*') || 'body',
    text: JSON.stringify(value).replace(VOLATILE, '*'),
  }));
  return [{ read, route, field: 'HTTP status', text: `${Math.abs(status)}` }, ...fields];
}

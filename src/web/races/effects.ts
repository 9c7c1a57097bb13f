/** What a trial has done: rows that changed, calls to outside APIs, and mail. */
import type { Contents } from '../../programs/servers/data.ts';
import type { OutsideRequest } from '../../programs/servers/outside/protocol.ts';
import type { Steerable } from './driver.ts';
import { jsonOf } from './journeys/journey.ts';

type Cells = Readonly<Record<string, unknown>>;

/** A call and a mail are new rows too. The table of a call is its method, host and path. */
export interface Change {
  readonly of: 'row' | 'call' | 'mail';
  readonly table: string;
  readonly sign: 'new' | 'changed' | 'deleted';
  /** The key of a row that was there before; '' for a new one. */
  readonly id: string;
  readonly now: Cells;
  readonly was: Cells;
}

export interface Effects {
  readonly changes: readonly Change[];
  /** The data before the trial, and the wall clock at its start and end. */
  readonly before: Contents;
  readonly fromMs: number;
  readonly untilMs: number;
  /** The texts that the requests have sent. */
  readonly given: ReadonlySet<string>;
}

/** A table that only one side has counts as empty on the other. */
export function changesBetween(before: Contents, after: Contents): Change[] {
  const changes: Change[] = [];
  for (const table of new Set([...before.keys(), ...after.keys()])) {
    if (before.get(table) === after.get(table)) continue;
    const old = Map.groupBy(before.get(table)?.rows ?? [], ({ id }) => id);
    for (const row of after.get(table)?.rows ?? []) {
      const was = old.get(row.id)?.pop();
      if (was === undefined) changes.push({ of: 'row', table, sign: 'new', id: '', now: row.cells(), was: {} });
      else if (was.text !== row.text)
        changes.push({ of: 'row', table, sign: 'changed', id: row.id, now: row.cells(), was: was.cells() });
    }
    for (const row of [...old.values()].flat())
      changes.push({ of: 'row', table, sign: 'deleted', id: row.id, now: {}, was: row.cells() });
  }
  return changes;
}

/** A part of a path that has a digit or is long is taken for an id. */
const isId = (segment: string): boolean => !/^(v\d+|[a-z._-]{0,30})$/i.test(segment);

export function shapeOfCall({ method, url, path }: OutsideRequest): string {
  return `${method} ${new URL(url).host}${path
    .split('/')
    .map((each) => (isId(each) ? '*' : each))
    .join('/')}`;
}

export const changesNothing = ({ method }: OutsideRequest): boolean => /^(GET|HEAD|OPTIONS)$/.test(method);

/** Calls with one idempotency key count once. So do equal calls of PUT and DELETE, which HTTP defines as idempotent. */
export function callsAsChanges(calls: readonly OutsideRequest[]): Change[] {
  const keyOf = ({ method, url, headers, body }: OutsideRequest, at: number): string => {
    const key = Object.entries(headers).find(([name]) => /idempoten/.test(name))?.[1];
    return `${method} ${url} ${key ?? (method === 'PUT' || method === 'DELETE' ? body : at)}`;
  };
  const distinct = new Map(calls.filter((call) => !changesNothing(call)).map((call, at) => [keyOf(call, at), call]));
  return [...distinct.values()].map((call) => {
    const { url, path, headers, body } = call;
    const isForm = headers['content-type']?.includes('urlencoded') === true;
    const content = isForm ? Object.fromEntries(new URLSearchParams(body)) : (jsonOf(body) ?? body);
    const now = {
      path: path.split('/').filter(isId),
      query: Object.fromEntries(new URL(url).searchParams),
      ...(typeof content === 'object' && !Array.isArray(content) ? content : content === '' ? {} : { body: content }),
    };
    return { of: 'call', table: shapeOfCall(call), sign: 'new', id: '', now, was: {} };
  });
}

export function mailAsChanges(mail: ReturnType<Steerable['mail']>): Change[] {
  return mail.map(({ to, subject, text }) => ({
    of: 'mail',
    table: 'mail',
    sign: 'new',
    id: '',
    now: { to, subject, text },
    was: {},
  }));
}

/** A request that names the same things in another order. */

import type { HttpRequest } from '../../system/http/messages.ts';
import { fieldsOf, withFields } from './journeys/fields.ts';
import { jsonOf } from './journeys/journey.ts';

export const REORDERINGS = ['lists', 'parties'] as const;

const FIRST_PARTY =
  /^(from|source|src|sender|payer|debit|origin|first|left|follower|winner|buyer|home)|(^a|_a|[a-z]A|1)(_?[iI]d)?$/;
const SECOND_PARTY =
  /^(to(?![a-z])|target|dest|dst|receiver|recipient|payee|credit|second|right|followe[ed]|loser|seller|away|other|with|into)|(^b|_b|[a-z]B|2)(_?[iI]d)?$/;

const ID = /(^|_)(id|uuid)$|[a-z](Id|ID|Uuid)$/;

const withBody = (request: HttpRequest, content: unknown): HttpRequest => ({
  ...request,
  body: Buffer.from(JSON.stringify(content)),
});

/** An inner object whose values are all numbers is a list too, such as the counts of a cart by product. */
function reversed(value: unknown, isInner: boolean): unknown {
  if (Array.isArray(value)) return value.length > 1 ? value.toReversed() : value.map((each) => reversed(each, false));
  if (value === null || typeof value !== 'object') return value;
  const entries = Object.entries(value).map(([key, each]) => [key, reversed(each, true)] as const);
  return Object.fromEntries(
    isInner && entries.every(([, each]) => typeof each === 'number') ? entries.reverse() : entries,
  );
}

/** A query or a form has a list as values with commas, or as one name that is repeated. */
function withListsReversed(request: HttpRequest, content: unknown): HttpRequest {
  const changed = content === undefined ? request : withBody(request, reversed(content, false));
  const byPlace = Map.groupBy(fieldsOf(changed), ({ place }) => place);
  return withFields(changed, (field) => {
    if (field.place.startsWith('header')) return field.value;
    const { value } = byPlace.get(field.place)!.pop()!;
    return /^[\w-]+(,[\w-]+)+$/.test(value) ? value.split(',').reverse().join() : value;
  });
}

/** The fields that name the parties of a transfer or a merge. Without the usual names, these are the first two ids. */
function partiesAmong(keys: readonly string[]): string[] {
  const named = [FIRST_PARTY, SECOND_PARTY].flatMap((party) => keys.find((key) => party.test(key)) ?? []);
  return [...new Set([...named, ...keys.filter((key) => ID.test(key))])].slice(0, 2);
}

/** Swaps the parties in the outermost object that has two. Undefined if there is none. */
function swapped(value: unknown): Record<string, unknown> | undefined {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return undefined;
  const fields = value as Record<string, unknown>;
  const [one, other] = partiesAmong(Object.keys(fields));
  if (other !== undefined) return { ...fields, [one!]: fields[other], [other]: fields[one!] };
  for (const [key, each] of Object.entries(fields)) {
    const inner = swapped(each);
    if (inner !== undefined) return { ...fields, [key]: inner };
  }
  return undefined;
}

/** The two parties are fields of the body or the query, or ids in the path. */
function withPartiesSwapped(request: HttpRequest, body: Record<string, unknown>): HttpRequest {
  const content = swapped(body);
  if (content !== undefined) return withBody(request, content);
  const parameters = fieldsOf(request).filter(({ place }) => /^(query |body \D)/.test(place));
  const byKey = swapped(Object.fromEntries(parameters.map(({ key, value }) => [key, value])));
  if (byKey !== undefined) return withFields(request, ({ key, value }) => `${byKey[key] ?? value}`);
  const [one] = partiesAmong(Object.keys(body));
  const [last, previous] = fieldsOf(request)
    .filter(({ place, value }) => place.startsWith('path') && /\d/.test(value) && !/^v\d+$/.test(value))
    .reverse();
  const withPath = (base: HttpRequest, values: Record<string, string>): HttpRequest =>
    withFields(base, ({ place, value }) => values[place] ?? value);
  if (last === undefined) return request;
  if (one === undefined)
    return previous ? withPath(request, { [last.place]: previous.value, [previous.place]: last.value }) : request;
  const id = typeof body[one] === 'number' ? Number(last.value) : last.value;
  return withPath(withBody(request, { ...body, [one]: id }), { [last.place]: String(body[one]) });
}

/** Returns the same object if the request has nothing to reorder. */
export function reordered(request: HttpRequest, what: (typeof REORDERINGS)[number]): HttpRequest {
  const content = jsonOf(request.body.toString());
  const changed = what === 'lists' ? withListsReversed(request, content) : withPartiesSwapped(request, Object(content));
  const textOf = ({ url, body }: HttpRequest): string => JSON.stringify([url, jsonOf(`${body}`) ?? `${body}`]);
  return textOf(changed) === textOf(request) ? request : changed;
}

/** A request that names the same things in another order. */
import { type Field, fieldsOf, withFields } from '../journeys/fields.ts';
import type { HttpRequest } from '../journeys/journey.ts';
import { parsed } from './effects.ts';

export const REORDERINGS = ['lists', 'parties'] as const;

const FIRST_PARTY =
  /^(from|source|src|sender|payer|debit|origin|first|left|follower|winner)|(^a|_a|[a-z]A|1)(_?[iI]d)?$/;
const SECOND_PARTY =
  /^(to(?![a-z])|target|dest|dst|receiver|recipient|payee|credit|second|right|followe[ed]|loser|other|with|into)|(^b|_b|[a-z]B|2)(_?[iI]d)?$/;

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

function withListsReversed(request: HttpRequest, content: unknown): HttpRequest {
  const changed = content === undefined ? request : withBody(request, reversed(content, false));
  const isList = ({ place, value }: Field): boolean => !place.startsWith('header') && /^[\w-]+(,[\w-]+)+$/.test(value);
  return withFields(changed, (field) => (isList(field) ? field.value.split(',').reverse().join() : field.value));
}

/** The two parties of a transfer or a merge are fields of the body, or ids in the path. */
function withPartiesSwapped(request: HttpRequest, body: Record<string, unknown>): HttpRequest {
  const named = [FIRST_PARTY, SECOND_PARTY].flatMap((party) => Object.keys(body).find((key) => party.test(key)) ?? []);
  const [one, other] = named;
  if (one !== undefined && other !== undefined)
    return withBody(request, { ...body, [one]: body[other], [other]: body[one] });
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
  const content = parsed(request.body.toString());
  const changed = what === 'lists' ? withListsReversed(request, content) : withPartiesSwapped(request, Object(content));
  const textOf = ({ url, body }: HttpRequest): string => JSON.stringify([url, parsed(`${body}`) ?? `${body}`]);
  return textOf(changed) === textOf(request) ? request : changed;
}

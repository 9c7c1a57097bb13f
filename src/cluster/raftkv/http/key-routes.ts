import { SECOND } from '../../../sim/time.ts';
import type { Answer } from '../cluster.ts';
import { durationUs } from '../config.ts';
import type { Call, Result } from '../observe.ts';
import { type Exchange, failure, field, json, NO_ROUTE, parameter, plain, roleOf, toLeader } from './exchange.ts';

/** `/keys/{key}`, and `part` behind it: `version`, `cas` or `ttl`. */
export function serveKey(exchange: Exchange, key: string, part: string): void {
  const call = callOf(exchange, key, part);
  if ('code' in call) exchange.respond(call);
  else exchange.call(call, (result) => exchange.respond(answerOf(exchange, call, part, result)));
}

function callOf({ request, replica }: Exchange, key: string, part: string): Call | Answer {
  const ttl = parameter(request, 'ttl') || (part === 'ttl' ? String(field(request, 'ttl') ?? '') : '0');
  const ttlUs = durationUs(ttl);
  const call = { key, value: '', version: 0, ttlUs: 0, isStale: false };
  if (part === 'ttl' && replica !== null) return NO_ROUTE;
  switch (`${request.method} ${part}`) {
    case 'GET ':
    case 'GET version':
    case 'GET ttl':
      return { ...call, op: 'get', isStale: replica !== null && parameter(request, 'consistent') !== 'true' };
    case 'PUT ':
    case 'PUT ttl':
      if (ttlUs === null) return failure(400, `invalid ttl: ${ttl}`);
      return part === '' ? { ...call, op: 'put', value: request.body, ttlUs } : { ...call, op: 'set-ttl', ttlUs };
    case 'DELETE ':
      return { ...call, op: 'delete' };
    case 'POST cas': {
      const [version, value] = [field(request, 'expected_version'), field(request, 'new_value')];
      if (typeof version !== 'number' || typeof value !== 'string') return failure(400, 'invalid request body');
      return { ...call, op: 'cas', value, version };
    }
    default:
      return plain(405, '');
  }
}

function answerOf(exchange: Exchange, { op, key }: Call, part: string, { code, item }: Result): Answer {
  const { state, leader } = roleOf(exchange);
  const headers = state === undefined ? [] : [`X-Raft-State: ${state}`, `X-Raft-Leader: ${leader}`];
  const { value = '', version = 0, expiresUs = 0 } = item ?? {};
  if (code === 307) return toLeader(exchange);
  if (code === 404) return failure(code, 'key not found', headers);
  if (code === 409) return json(code, { success: false, error: 'version mismatch' });
  if (code === 500) return failure(code, state === undefined ? 'failed to store value' : 'failed to replicate command');
  if (code === 503) return failure(code, 'no leader elected');
  if (part === 'cas') return json(code, { success: true, version });
  if (part === 'version') return json(code, { key, value, version });
  const leftUs = expiresUs === 0 ? 0 : expiresUs - exchange.context.host.wallUs();
  if (part === 'ttl') return json(code, { key, ttl_seconds: Math.floor(leftUs / SECOND) });
  return plain(code, op === 'get' ? value : '', headers);
}

/** `GET /keys`: of this server's own state. Only a single node sorts, and has ranges and pages. */
export function listKeys(exchange: Exchange): Answer {
  const { request, store, replica } = exchange;
  const given = (name: string): string => parameter(request, name);
  const [prefix, start, end, cursor] = [given('prefix'), given('start'), given('end'), given('cursor')];
  const limit = /^[1-9]\d*$/.test(given('limit')) ? Number(given('limit')) : replica === null ? 100 : 1_000;
  const matching = [...store.items.keys()].filter((key) => key.startsWith(prefix));
  if (replica !== null) {
    const keys = matching.slice(0, limit);
    return json(200, { keys, count: keys.length, prefix, limit, ...roleOf(exchange) });
  }
  const isReversed = given('reverse') === 'true';
  const isBefore = (left: string, right: string): boolean => (isReversed ? left > right : left < right);
  const rest = matching
    .filter((key) => key >= start && (end === '' || key < end) && (cursor === '' || isBefore(cursor, key)))
    .sort((left, right) => (isBefore(left, right) ? -1 : 1));
  const keys = rest.slice(0, limit);
  const hasMore = rest.length > limit;
  return json(200, { keys, count: keys.length, has_more: hasMore, next_cursor: hasMore ? keys.at(-1) : '' });
}

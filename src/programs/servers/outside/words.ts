/** What a recorded trace has about the requests of an outside host. */
import { posix } from 'node:path';
import type { RequestEvent } from '../../../sim/events.ts';
import { type HttpClass, objectsOf } from './classes.ts';
import type { Protocol } from './faults.ts';
import type { Instruction, OutsideRequest } from './protocol.ts';
import { withoutEscapes } from './s3-xml.ts';

const BODY_SHOWN_MAX = 60;
const UNNAMED_MAX = 100;
/** The values that the clients of a workload write. */
const VALUE = /v\d{3,7}/g;

function bodyText(body: string): string {
  const line = body.replace(/\s+/g, ' ').trim();
  if (/[\p{Cc}\uFFFD]/u.test(line)) return '(binary data)';
  return line.length > BODY_SHOWN_MAX ? `${line.slice(0, BODY_SHOWN_MAX)}...` : line;
}

/** The query of a request to S3 may hold its signature, and the body is the data of the user's system. */
export function lineOf(request: OutsideRequest, protocol: Protocol, outcome: string): string {
  const { client, method, url, path, headers, body } = request;
  if (protocol === 's3') return `${client}: ${method} ${path} -> ${outcome}`;
  const key = headers['idempotency-key'];
  const parts = [
    method,
    path + new URL(url).search,
    bodyText(body),
    key === undefined ? '' : `(idempotency key ${key})`,
  ];
  return `${client}: ${parts.filter(Boolean).join(' ')} -> ${outcome}`;
}

export function consequenceOf({ delayMs, status, connection }: Instruction): string {
  if (delayMs !== undefined) return `, ${delayMs} ms late`;
  if (status !== undefined) return `, but the client gets ${status}`;
  if (connection === undefined) return '';
  if (connection === 'cut') return ', but only a part of the answer is sent';
  return connection === 'reset' ? ', but the connection is reset' : ', but the answer is never sent';
}

/** Finds the write that first names an object, as a manifest names a segment. It sees only names in plain text. */
export class Namings {
  private unnamed: string[] = [];

  /** Takes each write that has succeeded, and returns the objects that it is the first to name. */
  of({ path: escaped, body }: OutsideRequest): string[] {
    const path = withoutEscapes(escaped);
    const others = this.unnamed.filter((each) => each !== path);
    const named = others.filter((each) => body.includes(posix.parse(each).name));
    this.unnamed = [...others.filter((each) => !named.includes(each)), path].slice(-UNNAMED_MAX);
    return named;
  }
}

export function eventOf(
  request: OutsideRequest,
  { operation, condition, sort }: HttpClass,
  facts: Pick<RequestEvent, 'sentUs' | 'outcome' | 'etag' | 'fault' | 'names' | 'isShortPage'>,
): RequestEvent {
  const { client, headers, body, response } = request;
  return {
    type: 'outside-request',
    client,
    operation,
    objects: objectsOf(request, operation),
    isRead: sort === 'read',
    isDelete: sort === 'delete',
    condition,
    expected: headers[condition] ?? '',
    status: response?.status ?? 0,
    values: [...new Set(body.match(VALUE))],
    ...facts,
  };
}

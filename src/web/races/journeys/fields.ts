/** The single values of a request: segments of its path, its query, its headers, and a JSON, form or multipart body. */

import type { Header, HttpRequest } from '../../../system/http/messages.ts';
import { FORM_TYPE, jsonOf, mediaTypeOf } from './journey.ts';

export interface Field {
  /** Where it is. The same step has the same places for every user. */
  readonly place: string;
  /** Its name; '' for a segment of the path. */
  readonly key: string;
  readonly value: string;
}

type Change = (field: Field) => string;

/** A JSON string or a whole number, with its key if it has one. Editing the text keeps large numbers and spacing. */
const JSON_VALUE = /(?:"((?:[^"\\]|\\.)*)"(\s*:\s*))?("(?:[^"\\]|\\.)*"|(?<![\w.+-])\d+(?![\w.]))?/g;
const TEXT_PART = /(content-disposition: *form-data; *name="([^"]*)"\r\n(?:.+\r\n)*\r\n)(.*)(?=\r\n--)/gi;
const OF_PROTOCOL = /^(accept.*|content-.*|cookie|host|origin|referer|user-agent)$/i;

export function fieldsOf(request: HttpRequest): Field[] {
  const fields: Field[] = [];
  withFields(request, (field) => {
    fields.push(field);
    return field.value;
  });
  return fields;
}

/** The request with each value as `change` returns it. What does not change keeps its bytes. */
export function withFields(request: HttpRequest, change: Change): HttpRequest {
  const [, origin = '', path = '', query] = /^(\w+:\/\/[^/?]*)([^?]*)(?:\?(.*))?$/s.exec(request.url) ?? [];
  const segments = path.split('/').map((each, index) => encoded(each, `path ${index}`, '', change));
  const url = origin + segments.join('/') + (query === undefined ? '' : `?${pairs(query, 'query', change)}`);
  const headers = request.headers.map((header) => changedHeader(header, change));
  return { ...request, url, headers, body: changedBody(request, change) };
}

function changedHeader([name, value]: Header, change: Change): Header {
  const place = `header ${name}`;
  if (OF_PROTOCOL.test(name)) return [name, value];
  const [, scheme, credentials = ''] = (/^authorization$/i.test(name) && /^(\w+) (.*)/.exec(value)) || [];
  if (scheme === undefined) return [name, change({ place, key: name, value })];
  if (scheme.toLowerCase() !== 'basic') return [name, `${scheme} ${change({ place, key: name, value: credentials })}`];
  const login = Buffer.from(credentials, 'base64').toString();
  const changed = login.replace(/^[^:]*/, (user) => change({ place, key: name, value: user }));
  return [name, changed === login ? value : `${scheme} ${Buffer.from(changed).toString('base64')}`];
}

function changedBody({ headers, body }: HttpRequest, change: Change): Buffer {
  const type = mediaTypeOf(headers);
  if (type === FORM_TYPE) return Buffer.from(pairs(body.toString('latin1'), 'body', change), 'latin1');
  if (type.startsWith('multipart/')) {
    const text = body.toString('latin1').replace(TEXT_PART, (whole, head, key, bytes) => {
      const value = Buffer.from(bytes, 'latin1').toString();
      const changed = change({ place: `body ${key}`, key, value });
      return changed === value ? whole : head + Buffer.from(changed).toString('latin1');
    });
    return Buffer.from(text, 'latin1');
  }
  return type.endsWith('json') && jsonOf(String(body)) !== undefined ? Buffer.from(json(String(body), change)) : body;
}

function json(text: string, change: Change): string {
  let [count, key] = [0, ''];
  return text.replace(JSON_VALUE, (whole, name: string | undefined, _, written: string | undefined) => {
    // The elements of a list go by the list's key.
    key = name ?? key;
    if (written === undefined) return whole;
    const isText = written.startsWith('"');
    // Other numbers are amounts, or name a shared object such as a seat.
    if (!isText && key !== 'id') return whole;
    const value = isText ? JSON.parse(written) : written;
    const changed = change({ place: `body ${count++}`, key, value });
    if (changed === value) return whole;
    return whole.slice(0, -written.length) + (isText ? JSON.stringify(changed) : changed);
  });
}

function pairs(text: string, part: string, change: Change): string {
  return text.replace(
    /([^&=]*)=([^&]*)/g,
    (_, key, value) => `${key}=${encoded(value, `${part} ${key}`, key, change)}`,
  );
}

function encoded(written: string, place: string, key: string, change: Change): string {
  const inQuery = key === '' ? written.replace(/[+&]/g, encodeURIComponent) : written;
  const value = new URLSearchParams(`v=${inQuery}`).get('v')!;
  const changed = change({ place, key, value });
  return changed === value ? written : encodeURIComponent(changed);
}

/** A value of the same kind that no other user has. It depends on nothing else, so it is the same in each request. */
export function freshValue(value: string, user: number): string {
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value)) {
    const head = (Number.parseInt(value.slice(0, 8), 16) + user * 0x0101_0101) >>> 0;
    return head.toString(16).padStart(8, '0') + value.slice(8);
  }
  // A telephone number keeps its length, and a small id moves out of the way of its neighbours.
  if (/^\+?[\d ()-]{3,}\d{4}$/.test(value))
    return value.slice(0, -4) + `${(Number(value.slice(-4)) + 101 * user) % 10_000}`.padStart(4, '0');
  if (/^\d+$/.test(value)) return `${Number(value) + 1_000 * user}`;
  // Letters pass more validations than digits do.
  const letters = `x${[...user.toString(26)].map((digit) => String.fromCharCode(97 + Number.parseInt(digit, 26))).join('')}`;
  const suffix = /[a-z]/.test(value) ? letters : letters.toUpperCase();
  return isAddress(value) ? value.replace('@', `${suffix}@`) : value + suffix;
}

export const isAddress = (value: string): boolean => /^[^\s@]+@[^\s@]+$/.test(value);

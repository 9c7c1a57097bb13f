import { unescape as decoded } from 'node:querystring';
import { type Header, type HttpRequest, headerOf } from '../../../system/http/messages.ts';
import { FORM_TYPE, mediaTypeOf, type Step } from './journey.ts';

/** Puts values in the place of each `{{...}}`. */
type Fill = (text: string) => string;

/** The request that the editor would send for a step. */
export function requestOf(step: Step, fill: Fill): HttpRequest {
  const url = fill(step.url);
  const all = step.headers.map(([name, value]): Header => [fill(name), headerValue(name, fill(value))]);
  const lines = step.body.map((line) => (typeof line === 'string' ? fill(line) : line));
  const isGraphQl = headerOf(all, 'x-request-type')?.toLowerCase() === 'graphql';
  const dropped = ['content-length', 'transfer-encoding', 'connection', ...(isGraphQl ? ['x-request-type'] : [])];
  const headers = all.filter(([name]) => !dropped.includes(name.toLowerCase()));
  const { username, password } = URL.parse(url) ?? {};
  if (username && headerOf(headers, 'authorization') === undefined)
    headers.push(['Authorization', `Basic ${Buffer.from(decoded(`${username}:${password}`)).toString('base64')}`]);
  const body = isGraphQl ? graphQlBody(lines.map(String)) : bodyOf(lines, mediaTypeOf(headers));
  return { method: step.method, url, headers, body, followsRedirects: step.followsRedirects };
}

function headerValue(name: string, text: string): string {
  // A value from an answer must not begin another header.
  const value = text.replace(/[\r\n]+/g, ' ');
  const [, user, password] =
    (/^authorization$/i.test(name) && /^basic\s+(?=\S)([^\s:]*)(?::|\s+)(.*)$/i.exec(value)) || [];
  return user === undefined ? value : `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}

function bodyOf(lines: readonly (string | Buffer)[], type: string): Buffer {
  if (type === FORM_TYPE && lines.every((line) => typeof line === 'string')) {
    const text = lines
      .join('\n')
      .replace(/\s*\n\s*&/g, '&')
      .trim();
    // What is encoded already stays as it is.
    return Buffer.from(text.toWellFormed().replace(/%(?![\da-f]{2})|[^%]+/gi, encodeURI));
  }
  const isMultipart = type.startsWith('multipart/');
  const end = Buffer.from(isMultipart ? '\r\n' : '\n');
  const pieces = lines.flatMap((line) => [Buffer.from(line), end]);
  return Buffer.concat(isMultipart || type.endsWith('ndjson') ? pieces : pieces.slice(0, -1));
}

/** The variables are the JSON object after the last operation or fragment. No part of a query begins as that does. */
function graphQlBody(lines: readonly string[]): Buffer {
  const text = lines.join('\n');
  const [, query = text, variables = '{}'] = /^(.*?\}[ \t]*(?:#[^\n]*)?)\n\s*(\{\s*["}].*)$/s.exec(text) ?? [];
  const operationName = /^\s*(?:query|mutation)\s+(\w+)/m.exec(query)?.[1];
  return Buffer.from(`${JSON.stringify({ query, operationName }).slice(0, -1)},"variables":${variables}}`);
}

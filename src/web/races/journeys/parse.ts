/**
 * Reads the dialect of VS Code's REST Client, with the additions of JetBrains and httpYac that need no script. Of their
 * parsers only httpYac's is published, inside a whole client. Parsing here gives every error its line and column.
 */

import { basename } from 'node:path';
import { InputError, wholeFile } from '../../../plan/input/diagnostics.ts';
import { looseText } from '../../../plan/input/text.ts';
import { quoted } from '../../../plan/publishing/knowledge.ts';
import { declareSecret, masked } from '../../../plan/secrets/masking.ts';
import { type Header, headerOf } from '../../../system/http/messages.ts';
import { formLines, isRequestLine, OTHER_DIALECT, withoutAdditions } from './dialects.ts';
import { FORM_TYPE, type Journey, mediaTypeOf, NESTING_MAX, type Setup, type Step } from './journey.ts';
import { REFERENCE } from './references.ts';
import { type Line, Source } from './source.ts';

// An import of this module would also load undici, which is a twentieth of a command's start.
const { METHODS } = process.getBuiltinModule('node:http');

const SEPARATOR = /^\s*###/;
const COMMENT = /^\s*(#|\/\/)/;
const TAG = /^\s*(?:#|\/\/)\s*@([\w-]+)(?:\s*[=:]\s*|\s+|$)(.*?)\s*$/;
const VARIABLE = /^\s*@([^\s=]+?)\s*:?=\s*(.*?)\s*$/;
const HEADER = /^\s*([\w!#$%&'*+.^`|~-]+|\{\{[^{}]+\}\})\s*:\s*(.*?)\s*$/;
const BODY_FILE = /^<(@\w*)?\s+(.+?)\s*$/;
/** `record` keeps a body that it cannot inspect in `.env`. */
const BODY_IN_BASE64 = /^<(@)?base64 (\{\{\$dotenv \w+\}\})\s*$/;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };
const READS = ['GET', 'HEAD', 'OPTIONS'];
/** HTTP lets a client repeat these. */
const IDEMPOTENT = [...READS, 'PUT', 'DELETE'];
/** A misspelt tag of ours would be a comment, and the journey would check less than its author thinks. */
const MISSPELT = /^(expects|expected|exepct|expet|expct|excpect|except|status|set-up)$/i;
/** These tags of httpYac and JetBrains change what is sent, or when. */
const UNSUPPORTED_TAG = /^(disabled|loop|sleep|import|force-?ref|rate-?limit|inject-?variables|no-auto-encoding)$/i;

const isBlank = ({ text }: Line): boolean => text.trim() === '';

/** Throws an `InputError` with all errors of the text. Files that it names are read from the folder of `file`. */
export function parseJourney(file: string, text: string): Journey {
  const source = new Source(file, OTHER_DIALECT.test(text));
  const texts = text.replace(/^\uFEFF/, '').split(/\r\n?|\n/);
  const blocks: Line[][] = [[]];
  const definitions: Line[] = [];
  let isInComment = false;
  source.hash.update(texts.join('\n'));
  for (const [index, each] of texts.entries()) {
    const line = { number: index + 1, text: each };
    const [, tag, value = ''] = TAG.exec(each) ?? [];
    isInComment = each.trim() === '/*' || (isInComment && !each.includes('*/') && !SEPARATOR.test(each));
    if (isInComment && (tag !== undefined || VARIABLE.test(each))) continue;
    if (tag === 'env') source.chooseEnvironment(line, value);
    if (VARIABLE.test(each)) definitions.push(line);
    else if (SEPARATOR.test(each)) blocks.push([]);
    else blocks.at(-1)!.push(line);
  }
  for (const line of definitions) define(source, line);
  const setups = blocks.flat().flatMap((line) => setupIn(source, line));
  const steps: Step[] = [];
  for (const block of blocks) steps.push(...stepIn(source, block, steps.length));
  if (source.errors.length > 0) throw new InputError(source.errors.sort((one, other) => one.line - other.line));
  if (steps.length === 0) throw wholeFile(file, 'there is no request', 'add one, such as GET http://api:3000/users');
  const { variables, environment } = source;
  const name = basename(file).replace(/\.(http|rest)$/, '');
  return { name, file, steps, variables, environment, setups, digest: source.hash.digest('hex') };
}

function setupIn(source: Source, line: Line): Setup[] {
  const [, tag, value = ''] = TAG.exec(line.text) ?? [];
  if (tag !== 'setup') return [];
  const [, host, path = ''] = /^(\S+)\s+(.+)$/.exec(value) ?? [];
  if (host === undefined) {
    source.reject(line, ['@setup needs a host and a file', 'write # @setup db ./rows.sql']);
    return [];
  }
  const { name, bytes } = source.read(line, path);
  return [{ line: line.number, host, name, text: source.withEnvironment(line, looseText(bytes)) }];
}

/** In REST Client a variable holds for the whole file, and its last definition counts. The other editors disagree. */
function define(source: Source, line: Line): void {
  const [, name = '', written = ''] = VARIABLE.exec(line.text)!;
  const value = source.isOtherDialect ? written : written.replace(/\\(.)/g, (_, letter) => ESCAPES[letter] ?? letter);
  if (source.isOtherDialect && (source.variable(name) ?? value) !== value)
    source.reject(line, [
      `${name} has another value above or in its environment, and editors differ on which counts`,
      'rename one',
    ]);
  if (!value.includes('{{')) quoted(value);
  source.variables.set(name, value);
}

/** The request between two separators, if there is one. */
function stepIn(source: Source, whole: readonly Line[], index: number): Step[] {
  if (whole.some(({ text }) => /^\s*(#|\/\/)\s*@disabled\s*$/.test(text))) return [];
  const { lines: block, additions } = withoutAdditions(source, whole);
  const all = block.filter(({ text }) => !COMMENT.test(text));
  const written = all.slice(
    all.findIndex((line) => !isBlank(line)),
    all.findLastIndex((line) => !isBlank(line)) + 1,
  );
  const [first] = written;
  if (first === undefined) {
    if (additions.expected.length + additions.captures.size > 0)
      source.reject(whole.find((line) => !block.includes(line))!, [
        'this assertion or handler follows no request',
        'put it below one',
      ]);
    return [];
  }
  const { name: given, expected, flags } = tagsIn(source, block);
  source.step = index;
  for (const line of written) source.checkReferences(line);
  const { method, url, headers, body } = requestIn(
    source,
    written.map((line) => ({ ...line, text: source.expanded(line.text) })),
  );
  // A reference needs a name of one word, and JetBrains allows any.
  const name = additions.captures.size > 0 && !/^[\w-]+$/.test(given ?? '') ? `request-${index + 1}` : given;
  if (name !== undefined) source.names.add(name);
  for (const [variable, place] of additions.captures) source.captured.set(variable, `${name}.response.${place}`);
  const hasKey = headers.some(([each]) => /idempotency-key$/i.test(each));
  const operation = operationOf(headers, body);
  return [
    {
      index,
      line: first.number,
      name,
      method,
      route: `${method} ${masked(pathOf(source, url))}${operation === undefined ? '' : ` (${operation.field})`}`,
      isWrite: operation?.isMutation ?? !READS.includes(method),
      expected: [...expected, ...additions.expected],
      url,
      headers,
      body,
      followsRedirects: !flags.has('no-redirect') && !expected.some((each) => each.startsWith('3')),
      usesCookies: !flags.has('no-cookie-jar'),
      isRetried: flags.has('retry') || hasKey || IDEMPOTENT.includes(method),
      isEvent: flags.has('no-event') ? false : flags.has('event') || undefined,
      isOrdered: flags.has('ordered'),
    },
  ];
}

function requestIn(source: Source, lines: Line[]): Pick<Step, 'method' | 'url' | 'headers' | 'body'> {
  const first = lines[0]!;
  const piece = (): string =>
    lines
      .shift()!
      .text.replace(/\s+HTTP\/[\d.]+\s*$/i, '')
      .trim();
  let target = piece();
  while ((/[?&]$/.test(target) ? /^\s*[?&]|^\s+[^\s:]+=/ : /^\s*[?&]|^\s+\//).test(lines[0]?.text ?? ''))
    target += piece();
  const headers = headersIn(source, lines.splice(0, lines.some(isBlank) ? lines.findIndex(isBlank) : lines.length));
  const body = bodyIn(source, lines.slice(1), headers);
  const type = mediaTypeOf(headers);
  // JetBrains has a method for GraphQL, and httpYac recognises a query in the place of JSON.
  const isQuery = typeof body[0] === 'string' && /^\s*(query|mutation|fragment)\b/.test(body[0]);
  if (
    /^GRAPHQL\s/.test(target) ||
    (isQuery && (type === 'application/json' || (type === '' && source.isOtherDialect)))
  ) {
    headers.push(['X-Request-Type', 'GraphQL']);
    if (type === '') headers.push(['Content-Type', 'application/json']);
  }
  return {
    ...requestLine(source, first, target.replace(/^GRAPHQL\s/, 'POST '), headers),
    headers,
    body: type === FORM_TYPE && body.every((line) => typeof line === 'string') ? formLines(body) : body,
  };
}

/** All operations of GraphQL have one method and one path, so the first field tells them apart. */
function operationOf(
  headers: readonly Header[],
  body: Step['body'],
): { field: string; isMutation: boolean } | undefined {
  const text = body.join('\n');
  const isGraphQl = headerOf(headers, 'x-request-type')?.toLowerCase() === 'graphql';
  const query = isGraphQl ? text : /"query"\s*:\s*"(.*)/.exec(text)?.[1]?.replace(/\\[nt]/g, ' ');
  const [, kind, field] =
    /^\s*(?:fragment\b[\s\S]*?\}\s*(?=query\b|mutation\b))?(?:(query|mutation)\b[^{"]*)?\{\s*(?:\w+\s*:\s*)?(\w+)/.exec(
      query ?? '',
    ) ?? [];
  return field === undefined ? undefined : { field, isMutation: kind === 'mutation' };
}

function tagsIn(source: Source, block: readonly Line[]) {
  const tags = { name: undefined as string | undefined, expected: [] as string[], flags: new Set<string>() };
  for (const line of block) {
    const [, tag = '', value = ''] = TAG.exec(line.text) ?? [];
    const offset = value === '' ? undefined : line.text.lastIndexOf(value);
    tags.flags.add(tag.replace(/[A-Z]/g, '-$&').toLowerCase());
    if (tag === 'name') {
      tags.name = value;
      if (value === '') source.reject(line, ['@name has no name', 'write # @name login']);
    } else if (tag === 'expect') {
      const statuses = value.toLowerCase().split(/[\s,|]+/);
      tags.expected.push(...statuses);
      if (!statuses.every((each) => /^[2-5](\d\d|xx)$/.test(each)))
        source.reject(line, [`@expect takes statuses, not "${value}"`, 'write # @expect 201, 200 204 or 4xx'], offset);
    } else if (tag === 'prompt') {
      const [variable = ''] = value.split(/\s/);
      if (!source.variables.has(variable))
        source.reject(line, ['nobody can answer a prompt in a simulation', `add a line @${variable} = VALUE`]);
    } else if (tag === 'ref' && !source.names.has(value))
      source.reject(line, [`no earlier request is called ${value}`, 'requests are sent in order, so move it up']);
    else if (UNSUPPORTED_TAG.test(tag))
      source.reject(line, [
        `@${tag} of httpYac or JetBrains is not supported`,
        'remove it, and write each request out',
      ]);
    else if (MISSPELT.test(tag)) source.reject(line, [`@${tag} is not known`, 'write @expect or @setup']);
  }
  return tags;
}

function requestLine(source: Source, line: Line, target: string, headers: readonly Header[]) {
  const [, word, written = target] = /^([A-Za-z-]+)(?:\s+|$)(.*)$/.exec(target) ?? [];
  const method = word?.toUpperCase() ?? 'GET';
  // httpYac takes a missing host from the variable `host`, and JetBrains adds a missing scheme.
  const host = written.startsWith('/') ? (headerOf(headers, 'host') ?? (source.variable('host') && '{{host}}')) : '';
  if (host === '{{host}}') source.checkReferences(line, host);
  const address = (host ?? '') + written;
  const known = withVariables(source, address);
  const isBare = host
    ? !/^\w+:\/\//.test(known) && (headerOf(headers, 'host') !== undefined || !known.startsWith('{{'))
    : word !== undefined && /^(localhost|[\w-]+[.:][\w{])/.test(known);
  const url = isBare ? `${/:8?443$/.test(host ?? '') ? 'https' : 'http'}://${address}` : address;
  if (target.startsWith('@')) source.reject(line, ['this variable has no value', 'write @name = VALUE']);
  else if (/\sHTTP\/\d/.test(written))
    source.reject(line, ['only HTTP/1.1 is supported', 'end the line after the URL']);
  else if (word === 'curl')
    source.reject(line, ['curl commands are not supported', 'write METHOD URL and the headers']);
  else if (!METHODS.includes(method))
    source.reject(line, [
      `${word} is not an HTTP method`,
      'begin a request with a line such as POST http://api:3000/users',
    ]);
  else if (!/^(https?:\/\/[^/\s]|\{\{)/i.test(withVariables(source, url)))
    source.reject(
      line,
      ['expected a URL that begins with http:// or https://', 'write it as http://SERVICE:PORT/path'],
      Math.max(0, line.text.indexOf(written)),
    );
  return { method, url };
}

/** The URL with the value of the variable that it begins with. */
function withVariables({ variables }: Source, url: string): string {
  let text = url;
  for (let depth = 0; depth < NESTING_MAX; depth++) {
    const [reference = '', name = ''] = /^\{\{\s*([^{}]+?)\s*\}\}/.exec(text) ?? [];
    if (!variables.has(name)) break;
    text = variables.get(name) + text.slice(reference.length);
  }
  return text;
}

function pathOf(source: Source, url: string): string {
  // A JSONPath in a reference may have slashes and question marks of its own.
  const short = withVariables(source, url).replace(REFERENCE, (_, name) => `{{${/([\w-]+)\W*$/.exec(name)?.[1]}}}`);
  return short.replace(/^\w+:\/\/[^/?]*/, '').replace(/\?.*/, '') || '/';
}

function headersIn(source: Source, lines: readonly Line[]): Header[] {
  const headers: Header[] = [];
  for (const line of lines) {
    const [, name, value = ''] = HEADER.exec(line.text) ?? [];
    if (name !== undefined && !/^https?$/.test(name)) {
      if (
        /^authorization$/i.test(name) &&
        /^(digest|aws|cognito|ntlm|negotiate)\s+[^\s=]+[\s:]+\S|^(openid|oauth2)\b|^(ntlm|negotiate)$/i.test(value)
      )
        source.reject(line, ['this kind of authorization is not supported', 'use Basic, Bearer or a cookie']);
      headers.push([name, value]);
      continue;
    }
    const remedy = isRequestLine(line) ? 'put ### between requests' : 'put an empty line before the body';
    source.reject(line, ['expected a header, as in Name: value', remedy]);
    break;
  }
  return headers;
}

function bodyIn(source: Source, lines: readonly Line[], headers: readonly Header[]): (string | Buffer)[] {
  const isText = /^(text|multipart|message)\//i.test(headerOf(headers, 'content-type') ?? '');
  return lines.slice(lines.findIndex((line) => !isBlank(line))).map((line) => {
    if ((!isText || source.isOtherDialect) && isRequestLine(line))
      source.reject(line, ['a request begins inside the body of another', 'put ### between requests']);
    const encoded = BODY_IN_BASE64.exec(line.text);
    const [, withValues, path] = encoded ?? BODY_FILE.exec(line.text) ?? [];
    if (path === undefined && /^\s*<@?\s*\.\.?\//.test(line.text))
      source.reject(line, [
        'editors differ on whether this line names a file',
        'write < ./FILE at the start of the line',
      ]);
    if (path === undefined) return line.text;
    const bytes = encoded ? Buffer.from(source.withEnvironment(line, path), 'base64') : source.read(line, path).bytes;
    if (encoded) declareSecret(path.replace(/.* |\}/g, ''), String(bytes));
    if (withValues === undefined && source.isOtherDialect && /\{\{[$\w.-]{2,}\}\}/.test(String(bytes)))
      source.reject(line, [
        'editors differ on whether the variables in this file are replaced',
        'write <@ to replace them',
      ]);
    if (withValues === undefined) return bytes;
    const encoding = withValues.slice(1) || 'utf8';
    if (!Buffer.isEncoding(encoding))
      source.reject(line, [`the encoding ${encoding} is not known`, 'use utf8 or latin1']);
    const text = Buffer.isEncoding(encoding) ? bytes.toString(encoding) : '';
    source.checkReferences(line, text);
    return source.expanded(text);
  });
}

/**
 * Reads the dialect of VS Code's REST Client. The extension's own parser is not published apart from the editor, and the
 * format is a few rules about lines. Parsing it here gives every error its line and column.
 */
import { basename } from 'node:path';
import { InputError, wholeFile } from '../../plan/input/diagnostics.ts';
import { type Header, headerOf, type Journey, type Setup, type Step } from './journey.ts';
import { REFERENCE } from './references.ts';
import { type Line, Source } from './source.ts';

// An import of this module would also load undici, which is a twentieth of a command's start.
const { METHODS } = process.getBuiltinModule('node:http');

const SEPARATOR = /^\s*###/;
const COMMENT = /^\s*(#|\/\/)/;
const TAG = /^\s*(?:#|\/\/)\s*@([\w-]+)(?:\s*[=:]\s*|\s+|$)(.*?)\s*$/;
const VARIABLE = /^\s*@([^\s=]+)\s*=\s*(.*?)\s*$/;
const HEADER = /^\s*([\w!#$%&'*+.^`|~-]+|\{\{[^{}]+\}\})\s*:\s*(.*?)\s*$/;
const BODY_FILE = /^<(@\w*)?\s+(.+?)\s*$/;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };
const READS = ['GET', 'HEAD', 'OPTIONS'];
/** HTTP lets a client repeat these. */
const IDEMPOTENT = [...READS, 'PUT', 'DELETE'];
/** A misspelt tag of ours would be a comment, and the journey would check less than its author thinks. */
const MISSPELT = /^(expects|expected|exepct|expet|expct|excpect|except|status|set-up)$/i;

const isBlank = ({ text }: Line): boolean => text.trim() === '';

/** Throws an `InputError` with all errors of the text. Files that it names are read from the folder of `file`. */
export function parseJourney(file: string, text: string): Journey {
  const source = new Source(file);
  const texts = text.replace(/^\uFEFF/, '').split(/\r\n?|\n/);
  const blocks: Line[][] = [[]];
  source.hash.update(texts.join('\n'));
  for (const [index, each] of texts.entries()) {
    // As in the editor, a variable holds for the whole file, and its last definition counts.
    const [, name, value = ''] = VARIABLE.exec(each) ?? [];
    if (name !== undefined)
      source.variables.set(
        name,
        value.replace(/\\(.)/g, (_, letter) => ESCAPES[letter] ?? letter),
      );
    else if (SEPARATOR.test(each)) blocks.push([]);
    else blocks.at(-1)!.push({ number: index + 1, text: each });
  }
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
  return [
    { line: line.number, host, name, text: source.withEnvironment(line, bytes.toString().replace(/^\uFEFF/, '')) },
  ];
}

/** The request between two separators, if there is one. */
function stepIn(source: Source, block: readonly Line[], index: number): Step[] {
  const all = block.filter(({ text }) => !COMMENT.test(text));
  const lines = all.slice(
    all.findIndex((line) => !isBlank(line)),
    all.findLastIndex((line) => !isBlank(line)) + 1,
  );
  const [first] = lines;
  // People keep an example of an answer between two requests.
  if (first === undefined || /^\s*HTTP\/[\d.]+\s/.test(first.text)) return [];
  const tags = tagsIn(source, block);
  for (const line of lines) source.checkReferences(line);
  let target = lines.shift()!.text.trim();
  while (/^\s*[?&]/.test(lines[0]?.text ?? '')) target += lines.shift()!.text.trim();
  const headers = headersIn(source, lines.splice(0, lines.some(isBlank) ? lines.findIndex(isBlank) : lines.length));
  const { method, url } = requestLine(source, first, target, headers);
  const { name, expected, flags } = tags;
  if (name !== undefined) source.names.add(name);
  const hasKey = headers.some(([each]) => /idempotency-key$/i.test(each));
  const body = bodyIn(source, lines.slice(1), headers);
  const operation = operationOf(headers, body);
  return [
    {
      index,
      line: first.number,
      name,
      method,
      route: `${method} ${pathOf(source, url)}${operation === undefined ? '' : ` (${operation.field})`}`,
      isWrite: operation?.isMutation ?? !READS.includes(method),
      expected,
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

/** All operations of GraphQL have one method and one path, so the first field tells them apart. */
function operationOf(
  headers: readonly Header[],
  body: Step['body'],
): { field: string; isMutation: boolean } | undefined {
  const text = body.join('\n');
  const isGraphQl = headerOf(headers, 'x-request-type')?.toLowerCase() === 'graphql';
  const query = isGraphQl ? text : /"query"\s*:\s*"(.*)/.exec(text)?.[1]?.replace(/\\[nt]/g, ' ');
  const [, kind, field] = /^\s*(?:(query|mutation)\b[^{"]*)?\{\s*(?:\w+\s*:\s*)?(\w+)/.exec(query ?? '') ?? [];
  return field === undefined ? undefined : { field, isMutation: kind === 'mutation' };
}

function tagsIn(source: Source, block: readonly Line[]) {
  const tags = { name: undefined as string | undefined, expected: [] as string[], flags: new Set<string>() };
  for (const line of block) {
    const [, tag = '', value = ''] = TAG.exec(line.text) ?? [];
    const offset = value === '' ? undefined : line.text.lastIndexOf(value);
    tags.flags.add(tag);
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
    } else if (MISSPELT.test(tag)) source.reject(line, [`@${tag} is not known`, 'write @expect or @setup']);
  }
  return tags;
}

function requestLine(source: Source, line: Line, target: string, headers: readonly Header[]) {
  const [, word, rest = target] = /^([A-Za-z-]+)(?:\s+|$)(.*)$/.exec(target) ?? [];
  const method = word?.toUpperCase() ?? 'GET';
  const written = rest.replace(/\s+HTTP\/[\d.]+$/i, '');
  const host = headerOf(headers, 'host');
  const url = host !== undefined && written.startsWith('/') ? `http://${host}${written}` : written;
  if (target.startsWith('@')) source.reject(line, ['this variable has no value', 'write @name = VALUE']);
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
  for (let depth = 0; depth < variables.size; depth++)
    text = text.replace(/^\{\{\s*([^{}]+?)\s*\}\}/, (whole, name) => variables.get(name) ?? whole);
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
    if (name !== undefined) {
      if (/^authorization$/i.test(name) && /^(digest|aws|cognito)\s+[^\s=]+\s+\S/i.test(value))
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

const isRequestLine = ({ text }: Line): boolean => /^\s*(GET|POST|PUT|PATCH|DELETE)\s+(https?:\/\/|\{\{)/.test(text);

function bodyIn(source: Source, lines: readonly Line[], headers: readonly Header[]): (string | Buffer)[] {
  const isText = /^(text|multipart|message)\//i.test(headerOf(headers, 'content-type') ?? '');
  return lines.slice(lines.findIndex((line) => !isBlank(line))).map((line) => {
    if (!isText && isRequestLine(line))
      source.reject(line, ['a request begins inside the body of another', 'put ### between requests']);
    const [, withValues, path] = BODY_FILE.exec(line.text) ?? [];
    if (path === undefined) return line.text;
    const { bytes } = source.read(line, path);
    if (withValues === undefined) return bytes;
    const text = bytes.toString(withValues === '@latin1' ? 'latin1' : 'utf8');
    source.checkReferences(line, text);
    return text;
  });
}

import { isAscii, toBytes } from '../../../../sim/byte-strings.ts';
import { notModelled } from '../../language/leave.ts';
import { splitAt } from '../../text/regex.ts';
import { perlSource } from '../grep.ts';
import { isObject, JqError, type Json, type JsonObject, jsonText } from './json.ts';
import { JsonProblem, JsonReader } from './json-reader.ts';
import { operate, splitText } from './operators.ts';
import { getKey, indicesOf, shown } from './paths.ts';
import type { Pure } from './scope.ts';
import { textOf } from './text.ts';

function string(value: Json, action: string): string {
  if (typeof value === 'string') return value;
  throw new JqError(`${shown(value)} cannot be ${action}, as it is not a string`);
}

function toNumber(value: Json): Json {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') throw new JqError(`${shown(value)} cannot be parsed as a number`);
  const parsed = parseJson(value);
  if (typeof parsed !== 'number') throw new JqError(`${shown(value)} cannot be parsed as a number`);
  return parsed;
}

function parseJson(text: string): Json {
  try {
    const reader = new JsonReader(text);
    const value = reader.next();
    if (value === undefined) throw new JsonProblem('Expected JSON value');
    if (reader.next() !== undefined) throw new JsonProblem('Unexpected extra JSON values');
    return value;
  } catch (error) {
    if (error instanceof JsonProblem) throw new JqError(`${error.message} (while parsing '${text}')`);
    throw error;
  }
}

/** Flags of jq's regular expressions as JavaScript's. */
function regex(pattern: Json, flags: Json, always = ''): RegExp {
  const given = flags === null ? '' : string(flags, 'matched');
  const unknown = [...given].find((flag) => !'gimnpslx'.includes(flag));
  if (unknown !== undefined) throw new JqError(`${given} is not a valid modifier string`);
  const written = string(pattern, 'matched');
  const folds = given.includes('i') || written.startsWith('(?i)');
  if (/\\[hKpP]/.test(written)) throw notModelled(`the expression ${written}`);
  const source = perlSource(written.replace(/^\(\?i\)/, ''));
  const extended = given.includes('x')
    ? source.replace(/\\\s|\s+|#[^\n]*/g, (part) => (part.startsWith('\\') ? part : ''))
    : source;
  try {
    return new RegExp(extended, `${always}d${folds ? 'i' : ''}${/[mp]/.test(given) ? 's' : ''}`);
  } catch {
    throw new JqError(`${source} (at offset 0) is not a valid regex: syntax error`);
  }
}

/** What `match` gives for each place where a pattern is found. */
function matches(input: Json, pattern: Json, flags: Json): JsonObject[] {
  const text = string(input, 'matched');
  const [wanted, more] = Array.isArray(pattern) ? [pattern[0] ?? null, pattern[1] ?? flags] : [pattern, flags];
  const isGlobal = typeof more === 'string' && more.includes('g');
  const expression = regex(wanted, more, 'g');
  const found = [...text.matchAll(expression)].filter(
    ({ 0: match, index }, at) => match !== '' || (!String(more).includes('n') && (at === 0 || index < text.length)),
  );
  const names = [...expression.source.matchAll(/\\.|\[(?:\\.|[^\]])*\]|(\()(?:\?<(\w+)>|(?!\?))/g)]
    .filter(([, opens]) => opens)
    .map(([, , name]) => name);
  return (isGlobal ? found : found.slice(0, 1)).map((match) => {
    const groups = match.slice(1).map((group, index): JsonObject => {
      const at = match.indices?.[index + 1];
      const [offset, name] = [at === undefined ? -1 : [...text.slice(0, at[0])].length, names[index] ?? null];
      return new Map<string, Json>(
        Object.entries(
          group
            ? { offset, length: [...group].length, string: group, name }
            : { offset, string: group ?? null, length: 0, name },
        ),
      );
    });
    return new Map<string, Json>([
      ['offset', [...text.slice(0, match.index)].length],
      ['length', [...match[0]].length],
      ['string', match[0]],
      ['captures', groups],
    ]);
  });
}

export const STRINGS: Readonly<Record<string, Pure>> = {
  'tostring/0': textOf,
  'tojson/0': (input) => jsonText(input),
  'fromjson/0': (input) => parseJson(string(input, 'parsed')),
  'tonumber/0': toNumber,
  'utf8bytelength/0': (input) => toBytes(string(input, 'measured')).length,
  'ascii_downcase/0': (input) => string(input, 'lowercased').replace(/[A-Z]/g, (letter) => letter.toLowerCase()),
  'ascii_upcase/0': (input) => string(input, 'uppercased').replace(/[a-z]/g, (letter) => letter.toUpperCase()),
  'explode/0': (input) => [...string(input, 'exploded')].map((letter) => letter.codePointAt(0) as number),
  'implode/0': (input) =>
    Array.isArray(input) && input.every((point) => Number.isInteger(point) && Number(point) >>> 0 <= 0x10ffff)
      ? String.fromCodePoint(...(input as number[]))
      : string(input, 'imploded'),
  'split/1': (input, separator = null) => {
    if (typeof input !== 'string' || typeof separator !== 'string')
      throw new JqError('split input and separator must be strings');
    return splitText(input, separator);
  },
  'split/2': (input, pattern = null, flags = null) => splitAt(string(input, 'split'), regex(pattern, flags, 'g')),
  'join/1': (input, separator = null) => {
    if (typeof input !== 'object' || input === null) throw new JqError(`Cannot iterate over ${shown(input)}`);
    return [...input.values()]
      .map((item) => (item === null ? '' : typeof item === 'object' ? string(item, 'joined') : textOf(item)))
      .reduce<Json>((text, item, at) => (at === 0 ? item : operate('+', operate('+', text, separator), item)), '');
  },
  'ltrimstr/1': (input, part) =>
    typeof input === 'string' && typeof part === 'string' && input.startsWith(part) ? input.slice(part.length) : input,
  'rtrimstr/1': (input, part) =>
    typeof input === 'string' && typeof part === 'string' && part !== '' && input.endsWith(part)
      ? input.slice(0, -part.length)
      : input,
  'startswith/1': (input, part) => {
    if (typeof input !== 'string' || typeof part !== 'string') throw new JqError('startswith() requires string inputs');
    return input.startsWith(part);
  },
  'endswith/1': (input, part) => {
    if (typeof input !== 'string' || typeof part !== 'string') throw new JqError('endswith() requires string inputs');
    return input.endsWith(part);
  },
  'indices/1': (input, part = null) => {
    if (typeof input === 'string' && typeof part === 'string') {
      const found: number[] = [];
      const [bytes, wanted] = [toBytes(input), toBytes(part)];
      if (part === '') throw notModelled('the places of an empty string');
      for (let at = bytes.indexOf(wanted); at >= 0; at = bytes.indexOf(wanted, at + wanted.length)) found.push(at);
      return found;
    }
    return Array.isArray(input) ? indicesOf(input, Array.isArray(part) ? part : [part]) : getKey(input, part);
  },
  'test/1': (input, pattern = null) => matches(input, pattern, null).length > 0,
  'test/2': (input, pattern = null, flags = null) => matches(input, pattern, flags).length > 0,
  '_match/2': (input, pattern = null, flags = null) => matches(input, pattern, flags),
  '_captured/0': (input) => {
    const groups = isObject(input) ? (input.get('captures') as JsonObject[]) : [];
    return new Map(
      groups.flatMap((group) =>
        group.get('name') === null ? [] : [[group.get('name') as string, group.get('string') as Json] as const],
      ),
    );
  },
};

/** What jq's own library of expressions does otherwise than JavaScript; null when nothing of that is in play. */
export function doubtOf(input: Json, pattern: Json = null, flags: Json = null): string | null {
  if (typeof input !== 'string' || typeof pattern !== 'string') return null;
  if (!isAscii(input) && (/\\[wWbB]|\[:/.test(pattern) || /[\ud800-\udfff]/.test(input)))
    return 'a class of jq in text beyond ASCII';
  if (input.includes('\n') && pattern.includes('$')) return "jq's $ in several lines";
  return /[gl]/.test(String(flags)) && (/(?<!\[)\^|\\b|\(\?<[=!]/.test(pattern) || regex(pattern, flags).test(''))
    ? 'an anchored or empty match that jq 1.6 repeats'
    : null;
}

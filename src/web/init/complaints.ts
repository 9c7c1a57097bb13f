/** Reads which fields an error is about, in the formats of the usual validators, of PostgreSQL and of MySQL. */

import { isRecord } from '../../plan/input/json.ts';
import { jsonOf } from '../races/journeys/journey.ts';
import { leavesOf, normal, type Path } from './memory.ts';

export interface Complaint {
  readonly path: Path;
  readonly text: string;
}

const PLACE_KEYS = ['path', 'param', 'field', 'property', 'instancePath', 'loc', 'key'];
const MESSAGES = /^(_?errors?|messages?|msg|details?|issues|stack|keys|\d+)$/;
/** These are parts of an error's envelope, unless they are keys of its map of fields. */
const ENVELOPE =
  /^(data|validation|body|status|statusCode|code|name|type|title|path|url|method|timestamp|success|reason|description|instance|requestId|correlationId|source)$/;
/** Each finds the name of a field that the body may not have yet. */
const NAMING = [
  /required property '([\w.]+)'/g,
  /^(?:body[./])?"?([a-z_][\w.[\]]*)"? (?:is (?:a )?required|must |should |cannot be|can't be|is not allowed to be)/g,
  /"(?:body\.)?([a-zA-Z_][\w.[\]]*)" is required/g,
  /(?:required|missing)(?: \w+)?:? ['"`]([\w.]+)['"`]/gi,
  /\b[A-Z]\w*\.(\w+) cannot be null/g,
];
const COLUMN_IN_ERROR =
  /null value in column "(\w+)"|Key \((\w+)|(?:[Cc]olumn|Field) '(\w+)'(?! in )|FOREIGN KEY \(`(\w+)/;

const pathOf = (text: unknown): Path =>
  [text]
    .flat()
    .join('.')
    .split(/[./[\]]+/)
    .filter((key, at) => key !== '' && !(at === 0 && /^(body|payload)$/.test(key)));

/** An error may name a field without the object around it, or as its column. */
function placeIn(body: unknown, path: Path): Path {
  const [wrapper, ...others] = Object.entries(Object(body));
  const inside = others.length === 0 && isRecord(wrapper?.[1]) ? [wrapper![0]] : [];
  if (path.length !== 1 || path[0] === inside[0]) return path;
  return leavesOf(body).find(([at]) => normal(at.at(-1)!) === normal(path[0]!))?.[0] ?? [...inside, ...path];
}

/** A key may be a field with the name of the broken rule behind it, as in `emailisNotEmpty: 'email should not be empty'`. */
function fieldIn(key: string, message: string): string {
  const [word = ''] = /^\w+/.exec(message) ?? [];
  const rule = /^[._:-]?(is[A-Z]|m(in|ax)(Length)?$|length$|matches$|required$)/;
  return word !== '' && key.startsWith(word) && rule.test(key.slice(word.length)) ? word : key;
}

/** The first errors that a service has printed. The keys of a structured log, such as `hostname`, are no fields of the body. */
export function errorsAmong(printed: readonly string[]): string {
  const messagesIn = (line: string): unknown[] => {
    const entry = jsonOf(line);
    if (!isRecord(entry)) return [line];
    return leavesOf(entry).flatMap(([path, value]) => (/^(msg|message|err|error)$/.test(path.at(-1)!) ? [value] : []));
  };
  const errors = printed.filter((line) => /error/i.test(line)).slice(0, 3);
  return [...new Set(errors.flatMap(messagesIn))].join('\n');
}

/** `filled` gives the value of a reference. */
export function complaintsIn(
  text: string,
  sqlErrors: readonly string[],
  body: unknown,
  filled: (text: string) => string,
): Complaint[] {
  const leaves = leavesOf(body);
  const resolved = (path: Path): Path => placeIn(body, path);
  const inSentence = (sentence: string): Complaint[] => {
    const named = NAMING.flatMap((pattern) => [...sentence.matchAll(pattern)].map(([, name]) => pathOf(name)));
    const words = sentence.split(/[^\w]+/).map(normal);
    const pairs = words.map((word, at) => word + words[at + 1]);
    const mentioned = leaves.filter(([at]) =>
      [...words, ...pairs].includes(normal(at.findLast((key) => !/^\d+$/.test(key)) ?? '')),
    );
    const paths = named.some(({ length }) => length > 0) ? named : mentioned.map(([at]) => at);
    return paths.filter(({ length }) => length > 0).map((path) => ({ path: resolved(path), text: sentence }));
  };
  const inValue = (value: unknown, key: string, isField = false): Complaint[] => {
    if (typeof value === 'string') {
      if (pathOf(key).length > 0 && !MESSAGES.test(key) && (isField || !ENVELOPE.test(key)))
        return [{ path: resolved(pathOf(fieldIn(key, value))), text: value }];
      if (/^\s*[[{]/.test(value) && jsonOf(value) !== undefined) return inValue(jsonOf(value), '');
      return /^(stack|path|url|instance|name|code)$/.test(key)
        ? []
        : value.split(/, (?="|body\/)|\n|; /).flatMap(inSentence);
    }
    if (Array.isArray(value)) return value.flatMap((each) => inValue(each, key || 'errors', isField));
    if (!isRecord(value)) return [];
    const place = PLACE_KEYS.map((name) => value[name]).find(
      (each) => Array.isArray(each) || (typeof each === 'string' && key !== ''),
    );
    const path = [...pathOf(place ?? ''), ...pathOf(Object(value['params']).missingProperty ?? '')];
    const { value: _, target: __, ...rest } = value;
    if (path.length > 0) return [{ path: resolved(path), text: JSON.stringify(rest).replaceAll('\\"', '"') }];
    return Object.entries(value).flatMap(([name, each]) =>
      inValue(each, name === '_errors' || name === 'message' ? key || name : name, /^(errors|fieldErrors)$/.test(key)),
    );
  };
  const inSqlError = (error: string): Complaint[] => {
    const column = COLUMN_IN_ERROR.exec(error)?.slice(1).find(Boolean);
    const failing = error.replace(/Failing row.*/s, '');
    const isMeant = ([at, value]: [Path, unknown]): boolean =>
      failing.includes(`: "${filled(String(value))}"`) ||
      failing.startsWith(`Duplicate entry '${filled(String(value))}'`) ||
      (/check constraint/.test(failing) && normal(failing).includes(normal(at.at(-1)!)));
    const paths = column === undefined ? leaves.filter(isMeant).map(([at]) => at) : [resolved([column])];
    return paths.map((path) => ({ path, text: failing }));
  };
  const all =
    sqlErrors.length > 0
      ? sqlErrors.flatMap(inSqlError)
      : inValue(jsonOf(text) ?? (/^\s*</.test(text) ? '' : text), '');
  const safe = all.filter(({ path }) => !path.some((key) => key in Object.prototype || /^\d{2,}$/.test(key)));
  return [...Map.groupBy(safe, ({ path }) => path.join()).values()].map((same) => ({
    path: same[0]!.path,
    text: same.map((each) => each.text).join('\n'),
  }));
}

import { compareText } from '../../../../sim/byte-strings.ts';

/** A value of JSON. Objects are maps: those of JavaScript would put keys that look like numbers first. */
export type Json = null | boolean | number | string | Json[] | JsonObject;
export type JsonObject = Map<string, Json>;

/** An error of a program: what `catch` gets. */
export class JqError {
  readonly value: Json;

  /** Whether the program raised it, with words of its own. */
  readonly isOwn: boolean;

  constructor(value: Json, isOwn = false) {
    this.isOwn = isOwn;
    this.value = value;
  }
}

export const isObject = (value: Json): value is JsonObject => value instanceof Map;

export function typeOf(value: Json): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  return isObject(value) ? 'object' : typeof value;
}

/** Order of types in `sort`. */
const RANKS: readonly string[] = ['null', 'false', 'true', 'number', 'string', 'array', 'object'];
const rank = (value: Json): number => RANKS.indexOf(typeof value === 'boolean' ? String(value) : typeOf(value));

export function compareJson(one: Json, other: Json): number {
  const order = rank(one) - rank(other);
  if (order !== 0) return order;
  if (typeof one === 'number') return one === other ? 0 : Number.isNaN(one) || one < (other as number) ? -1 : 1;
  if (typeof one === 'string') return compareText(one, other as string);
  if (Array.isArray(one)) return compareLists(one, other as Json[]);
  if (!isObject(one)) return 0;
  const keys = sortedKeys(one);
  const byKeys = compareLists(keys, sortedKeys(other as JsonObject));
  if (byKeys !== 0) return byKeys;
  const values = (object: JsonObject): Json[] => keys.map((key) => object.get(key) as Json);
  return compareLists(values(one), values(other as JsonObject));
}

function compareLists(one: readonly Json[], other: readonly Json[]): number {
  for (let index = 0; index < Math.min(one.length, other.length); index++) {
    const order = compareJson(one[index] as Json, other[index] as Json);
    if (order !== 0) return order;
  }
  return one.length - other.length;
}

export function sortedKeys(object: JsonObject): string[] {
  return [...object.keys()].sort(compareText);
}

/** As jq 1.6 prints numbers: 17 digits, and powers of ten with two digits at least. */
function numberText(value: number): string {
  if (Number.isNaN(value)) return 'null';
  const finite = Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, value));
  if (finite === 0) return Object.is(finite, -0) ? '-0' : '0';
  const [, sign = '', first = '', rest = '', power = ''] =
    /^(-?)(\d)(?:\.(\d+))?e([-+]\d+)$/.exec(finite.toExponential()) ?? [];
  const digits = first + rest;
  const point = Number(power) + 1;
  if (point <= -4 || point > digits.length + 15) {
    const exponent = point - 1;
    const written = String(Math.abs(exponent)).padStart(2, '0');
    return `${sign}${first}${rest === '' ? '' : `.${rest}`}e${exponent < 0 ? '-' : '+'}${written}`;
  }
  if (point <= 0) return `${sign}0.${'0'.repeat(-point)}${digits}`;
  if (point >= digits.length) return sign + digits.padEnd(point, '0');
  return `${sign}${digits.slice(0, point)}.${digits.slice(point)}`;
}

export interface Style {
  /** '' for one line. */
  readonly indent: string;
  readonly sorted: boolean;
  readonly ascii: boolean;
}

const COMPACT: Style = { indent: '', sorted: false, ascii: false };

function stringText(text: string, ascii: boolean): string {
  const quoted = JSON.stringify(text.toWellFormed()).replaceAll('\u007f', '\\u007f');
  if (!ascii) return quoted;
  return quoted.replace(/[\u0080-\uffff]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

export function jsonText(value: Json, style: Style = COMPACT, margin = ''): string {
  if (typeof value === 'string') return stringText(value, style.ascii);
  if (typeof value === 'number') return numberText(value);
  if (value === null || typeof value === 'boolean') return String(value);
  const { indent, sorted, ascii } = style;
  const inner = margin + indent;
  const items = Array.isArray(value)
    ? value.map((item) => jsonText(item, style, inner))
    : (sorted ? sortedKeys(value) : [...value.keys()]).map(
        (key) =>
          `${stringText(key, ascii)}:${indent === '' ? '' : ' '}${jsonText(value.get(key) as Json, style, inner)}`,
      );
  const [open, close] = Array.isArray(value) ? ['[', ']'] : ['{', '}'];
  if (items.length === 0) return open + close;
  if (indent === '') return open + items.join(',') + close;
  return `${open}\n${items.map((item) => inner + item).join(',\n')}\n${margin}${close}`;
}

import { notModelled } from '../../language/leave.ts';
import { floatText } from '../../text/printf.ts';

/** Text of the input that looks like a number: it compares as one with numbers, and as text with text. */
export class Strnum {
  readonly text: string;
  readonly value: number;

  constructor(text: string, value: number) {
    this.text = text;
    this.value = value;
  }
}

export type Value = number | string | Strnum | undefined;

const NUMBER = /^[ \t\n]*[-+]?(?:\d+\.?\d*(?:[eE][-+]?\d+)?|\.\d+(?:[eE][-+]?\d+)?)[ \t\n]*$/;
const LEADING = /^\s*[-+]?(?:0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?)/;

/** Integers that the awk of Debian 12 prints with all their digits; larger ones go by OFMT. */
const INTEGER_MAX = 2_147_483_647;

/** A piece of the input. */
export function fromInput(text: string): Value {
  return NUMBER.test(text) ? new Strnum(text, Number(text)) : text;
}

/** The value of -v: until mawk has read its program, a carriage return is a blank to it. */
export function fromOption(text: string): Value {
  return NUMBER.test(text.trim()) ? new Strnum(text, Number(text)) : text;
}

export function toNumber(value: Value): number {
  if (typeof value === 'number') return value;
  if (value === undefined) return 0;
  if (value instanceof Strnum) return value.value;
  if (/^\s*[-+]?nan/i.test(value)) return Number.NaN;
  if (/^\s*[-+]?inf/i.test(value)) return (/^\s*-/.test(value) ? -1 : 1) * Number.POSITIVE_INFINITY;
  const leading = LEADING.exec(value)?.[0].trim() ?? '0';
  return /^[-+]/.test(leading) ? Number(leading.slice(1)) * (leading.startsWith('-') ? -1 : 1) : Number(leading);
}

/** JavaScript's NaN has no sign and stands for that of 0/0, `-nan`. This is the one that the text NaN gives. */
const POSITIVE_NAN = new Strnum('nan', Number.NaN);

export function isPositiveNan(value: Value): boolean {
  return value === POSITIVE_NAN || (typeof value === 'string' && /^\s*\+?nan/i.test(value));
}

/** A NaN among the operands hands its sign on to the result. */
export function signed(result: number, one: Value, other?: Value): Value {
  return Number.isNaN(result) && isPositiveNan(Number.isNaN(toNumber(one)) ? one : other) ? POSITIVE_NAN : result;
}

export function negated(value: Value): Value {
  const result = -toNumber(value);
  return Number.isNaN(result) && !isPositiveNan(value) ? POSITIVE_NAN : result;
}

/** `format` is CONVFMT, or OFMT for what is printed. */
export function toText(value: Value, format: string): string {
  if (typeof value === 'string') return value;
  if (value === undefined) return '';
  if (value instanceof Strnum) return value.text;
  if (Number.isInteger(value) && Math.abs(value) <= INTEGER_MAX) return String(value + 0);
  const [, precision = '6', letter] = /^%(?:\.(\d*))?([feEgG])$/.exec(format) ?? [];
  if (letter === undefined) throw notModelled(`${format} as OFMT or CONVFMT`);
  return floatText(letter, value, { flags: '', width: 0, precision: Number(precision) });
}

export function isTrue(value: Value): boolean {
  if (typeof value === 'number') return value !== 0;
  return value instanceof Strnum ? value.value !== 0 : value !== undefined && value !== '';
}

/** For this mawk, NaN equals every number. */
export function compare(one: Value, other: Value, format: string): number {
  if (typeof one !== 'string' && typeof other !== 'string') return toNumber(one) - toNumber(other) || 0;
  const [left, right] = [toText(one, format), toText(other, format)];
  return left < right ? -1 : left > right ? 1 : 0;
}

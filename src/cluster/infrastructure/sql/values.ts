import { parseDayMs, parseDurationUs, plainText, two } from '../../../platform/host/wall-time.ts';
import { HOUR, MINUTE, SECOND, type Us } from '../../../sim/time.ts';
import { unmodelled } from '../runtime/failure.ts';
import type { Type, Value } from './relation.ts';
import { refuse } from './tree.ts';

export const DAY: Us = 24 * HOUR;
const WORD = 4_294_967_296;

export const isNumber = (type: Type): boolean => type === 'integer' || type === 'numeric';
export const isInstant = (type: Type): boolean => type === 'timestamp' || type === 'timestamptz' || type === 'date';

/** As PostgreSQL prints it; NULL is empty. */
export function textOf(value: Value, type: Type): string {
  if (typeof value === 'boolean') return value ? 't' : 'f';
  if (typeof value !== 'number') return value ?? '';
  if (type === 'interval') return intervalText(value);
  if (type === 'pg_lsn') return `${Math.floor(value / WORD).toString(16)}/${(value % WORD).toString(16)}`.toUpperCase();
  if (!isInstant(type)) return String(value);
  const text = plainText(Math.floor(value / 1_000));
  return type === 'date' ? text.slice(0, 10) : `${text}${fraction(value)}${type === 'timestamptz' ? '+00' : ''}`;
}

function fraction(us: Us): string {
  return `.${String(us - floorTo(us, SECOND)).padStart(6, '0')}`.replace(/\.?0*$/, '');
}

function intervalText(us: Us): string {
  const days = Math.trunc(us / DAY);
  const rest = Math.abs(us % DAY);
  const parts = [rest / HOUR, (rest / MINUTE) % 60, (rest / SECOND) % 60].map((part) => two(Math.floor(part)));
  const clock = `${us < 0 ? '-' : ''}${parts.join(':')}${fraction(rest)}`;
  return days === 0 ? clock : `${days} ${days === 1 ? 'day' : 'days'}${rest === 0 ? '' : ` ${clock}`}`;
}

export function floorTo(value: number, unit: number): number {
  return value - (((value % unit) + unit) % unit);
}

/** Halves go away from zero. The point is moved in the text, where 1.005 is still what was written. */
export function round(value: number, digits = 0): number {
  if (digits >= 0 && Number.isInteger(value)) return value;
  const [mantissa, exponent] = Math.abs(value).toExponential().split('e');
  const whole = Math.floor(Number(`${mantissa}e${Number(exponent) + digits}`) + 0.5);
  return Number.isSafeInteger(whole) ? Number(`${value < 0 ? -whole : whole}e${-digits}`) : value;
}

export function convert(value: Value, from: Type, to: Type): Value {
  if (value === null || to === 'unknown') return value;
  if (to === 'text') return typeof value === 'number' ? textOf(value, from) : String(value);
  if (typeof value === 'string') {
    const code = isInstant(to) || to === 'interval' ? '22007' : '22P02';
    return read(value.trim(), to) ?? refuse(code, `invalid input syntax for type ${to}: "${value}"`);
  }
  if (to === 'boolean') return Boolean(value);
  if (to === 'date') return floorTo(Number(value), DAY);
  return to === 'numeric' ? Number(value) : round(Number(value));
}

/** null: the text is no such value. */
function read(text: string, type: Type): Value {
  switch (type) {
    case 'integer':
      return /^[+-]?\d+$/.test(text) ? exact(Number(text)) : null;
    case 'numeric':
      return /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d{1,2})?$/i.test(text) ? Number(text) : null;
    case 'boolean':
      return /^(t|true|y|yes|on|1)$/i.test(text) || (/^(f|false|n|no|off|0)$/i.test(text) ? false : null);
    case 'interval':
      return readInterval(text.toLowerCase());
    case 'pg_lsn':
      if (!/^[\da-f]+\/[\da-f]+$/i.test(text)) return null;
      return text.split('/').reduce((sum, half) => sum * WORD + Number.parseInt(half, 16), 0);
    default:
      return convert(readInstant(text), 'timestamp', type);
  }
}

export function exact(integer: number): number {
  return Number.isSafeInteger(integer) ? integer : unmodelled('an integer of more than 53 bits');
}

function readClock(text: string): Us {
  const [hours = 0, minutes = 0, seconds = 0] = text.replace(/^[+-]/, '').split(':').map(Number);
  return round((hours * HOUR + minutes * MINUTE + seconds * SECOND) * (text.startsWith('-') ? -1 : 1));
}

function readInstant(text: string): Us | null {
  if (text === 'epoch') return 0;
  if (/^(now|today|yesterday|-?infinity)$/.test(text)) unmodelled(`the time '${text}'`);
  const match = /^(.{10})(?:[ T]([0-2]\d:[0-5]\d(?::[0-5]\d(?:\.\d+)?)?))? ?(?:Z|UTC|([+-]\d\d(?::\d\d)?))?$/.exec(
    text,
  );
  const dayMs = parseDayMs(match?.[1] ?? '');
  return dayMs === null ? null : dayMs * 1_000 + readClock(match?.[2] ?? '0') - readClock(match?.[3] ?? '0');
}

function readInterval(text: string): Us | null {
  if (/mon|year|ago/.test(text)) unmodelled(`the interval '${text}'`);
  let us = 0;
  const rest = text.replace(/(-?\d+:[\d:.]+)|(-?[\d.]+) *([a-z]*)/g, (_all, clock, count, unit = '') => {
    const unitUs = parseDurationUs(`1${unit.replace(/^millisec.*/, 'ms').replace(/^microsec.*/, 'us')}`);
    us += clock === undefined ? Number(count) * (unitUs ?? Number.NaN) : readClock(clock);
    return '';
  });
  return text === '' || rest.trim() !== '' || Number.isNaN(us) ? null : round(us);
}

/** Of two values of one type. NULL is the greatest, and texts go by code units, as under the collation "C". */
export function compare(left: Value, right: Value): number {
  if (left === right) return 0;
  if (left === null || right === null) return left === null ? 1 : -1;
  return left < right ? -1 : 1;
}

import { unixMsOf, wallParts } from '../../../../sim/calendar.ts';
import { notModelled } from '../../language/leave.ts';
import { parseDate, strftime } from '../../text/dates.ts';
import { escapeForRegExp } from '../../text/patterns.ts';
import { JqError, type Json } from './json.ts';
import { asNumber } from './native-math.ts';
import type { Pure } from './scope.ts';

const DAY_S = 86_400;

/** "Broken down time": year, month from 0, day, hour, minute, second, day of the week, day of the year. */
function brokenDown(seconds: number): Json[] {
  const { year, month, day, hour, minute, second } = wallParts(Math.floor(seconds) * 1_000);
  const days = Math.floor(seconds / DAY_S);
  const yearDay = Math.floor((unixMsOf(year, month, day, 0) - unixMsOf(year, 1, 1, 0)) / (DAY_S * 1_000));
  return [
    year,
    month - 1,
    day,
    hour,
    minute,
    second + (seconds - Math.floor(seconds)),
    (((days + 4) % 7) + 7) % 7,
    yearDay,
  ];
}

function secondsOf(value: Json, name: string): number {
  if (typeof value === 'number') return value;
  if (!Array.isArray(value) || value.length < 8 || value.some((part) => typeof part !== 'number'))
    throw new JqError(`${name} requires parsed datetime inputs`);
  const [year = 0, month = 0, day = 1, hour = 0, minute = 0, second = 0] = value as number[];
  return unixMsOf(year, month + 1, day, (hour * 60 + minute) * 60 + Math.floor(second)) / 1_000;
}

const FIELDS: Readonly<Record<string, string>> = {
  Y: '\\d{1,4}',
  z: 'Z|[-+][\\d:]+',
  Z: '\\S*',
  s: '\\d+',
  a: '[a-z]+',
  A: '[a-z]+',
  b: '[a-z]+',
};

/** As in jq 1.6, a zone is read and left out of account. */
function parsed(input: Json, format: Json = null): Json[] {
  if (typeof input !== 'string' || typeof format !== 'string')
    throw new JqError('strptime/1 requires string inputs and arguments');
  const spelt = format.replace('%F', '%Y-%m-%d').replace('%T', '%H:%M:%S').replace('%e', '%d').replace('%B', '%b');
  if (/%[^YmdHMSzZsaAb]|(%.).*\1/.test(spelt) || !/%[ds]/.test(spelt)) throw notModelled(`the format ${format}`);
  const source = spelt.replace(/%(.)|./g, (all, letter?: string) =>
    letter === undefined ? escapeForRegExp(all) : ` *(?<${letter}>${FIELDS[letter] ?? '\\d\\d?'})`,
  );
  const {
    Y = '1900',
    m = '1',
    b,
    d,
    H = '0',
    M = '0',
    S = '0',
    s,
  } = new RegExp(`^${source}$`, 'i').exec(input)?.groups ?? {};
  const day = b === undefined ? `${Y}-${m}-${d}` : `${d} ${b} ${Y}`;
  const ms = parseDate(s === undefined ? `${day} ${H}:${M.padStart(2, '0')}:${S.padStart(2, '0')}` : `@${s}`, 0);
  if (ms === null) throw new JqError(`date "${input}" does not match format "${format}"`);
  return brokenDown(ms / 1_000);
}

export const TIMES: Readonly<Record<string, Pure>> = {
  'gmtime/0': (input) => brokenDown(asNumber(input)),
  'localtime/0': (input) => brokenDown(asNumber(input)),
  'mktime/0': (input) => secondsOf(Array.isArray(input) ? input : null, 'mktime'),
  'strptime/1': parsed,
  'strftime/1': (input, format) => strftime(String(format), secondsOf(input, 'strftime/1') * 1_000),
  'strflocaltime/1': (input, format) => strftime(String(format), secondsOf(input, 'strflocaltime/1') * 1_000),
};

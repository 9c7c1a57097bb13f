import { unixMsOf, wallParts } from '../../../sim/calendar.ts';
import { formatTime, parseDate } from '../../text/dates.ts';
import { JqError, type Json } from './json.ts';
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
  if (!Array.isArray(value) || value.some((part) => typeof part !== 'number'))
    throw new JqError(`${name} requires parsed datetime inputs`);
  const [year = 0, month = 0, day = 1, hour = 0, minute = 0, second = 0] = value as number[];
  return unixMsOf(year, month + 1, day, (hour * 60 + minute) * 60 + Math.floor(second)) / 1_000;
}

/** ISO 8601 and what `date -d` reads; the format only says that nothing else may follow. */
function parsed(input: Json, format: Json = null): Json[] {
  if (typeof input !== 'string') throw new JqError('strptime/1 requires string inputs and arguments');
  const ms = parseDate(input, 0);
  if (ms === null) throw new JqError(`date "${input}" does not match format "${format}"`);
  return brokenDown(ms / 1_000);
}

export const TIMES: Readonly<Record<string, Pure>> = {
  'gmtime/0': (input) => brokenDown(secondsOf(input, 'gmtime()')),
  'localtime/0': (input) => brokenDown(secondsOf(input, 'localtime()')),
  'mktime/0': (input) => Math.floor(secondsOf(input, 'mktime')),
  'strptime/1': parsed,
  'strftime/1': (input, format) => formatTime(String(format), secondsOf(input, 'strftime/1') * 1_000),
  'strflocaltime/1': (input, format) => formatTime(String(format), secondsOf(input, 'strflocaltime/1') * 1_000),
};

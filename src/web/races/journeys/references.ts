/** What can stand between `{{` and `}}`. */

import dayjs from 'dayjs';
import utc from 'dayjs/plugin/utc.js';
import { attempt } from '../../../plan/attempt.ts';

dayjs.extend(utc);

export const REFERENCE = /\{\{\s*([^{}\s][^{}]*?)\s*\}\}/g;

/** A value of an earlier request or of its answer, as in `login.response.body.$.token`. */
export const OF_REQUEST = /^([\w-]+)\.(?:(request|response)\.(body|headers)|(response)\.(cookies))\.(.+)$/;

/** The one form of XPath that is supported, for a token in a page: `//input[@name='_csrf']/@value`. */
export const ATTRIBUTE_PATH = /^\/\/([\w*-]+)\[@([\w:-]+)\s*=\s*["'](.*)["']\]\/@([\w:-]+)$/;

/** A regular expression between slashes, which is our own addition. Undefined for any other path, and for a wrong one. */
export function patternOf(path: string): RegExp | undefined {
  const source = /^\/([^/].*)\/$/.exec(path)?.[1];
  return attempt(() => (source === undefined ? undefined : new RegExp(source)), undefined);
}

export const OF_ENVIRONMENT = /^\$(?:(processEnv|dotenv)\s+|env\.)([\w.-]+)$/;

/** What generated values are made from. Both come from the simulation. */
interface Surroundings {
  unixMs(): number;
  /** 32 bits. */
  random(): number;
}

type Generate = (around: Surroundings, ...groups: string[]) => string;

const OFFSET = String.raw`(?:\s+([+-]?\d+)\s+(y|M|w|d|h|m|s|ms))?`;
const FORMAT = String.raw`\s+(rfc1123|iso8601|'.+'|".+")`;

const timeOf = (around: Surroundings, count = '0', unit = 'ms'): dayjs.Dayjs =>
  dayjs.utc(around.unixMs()).add(Number(count), unit as dayjs.ManipulateType);

/** Simulated hosts are in UTC, so local time differs only in how it is written. */
function dateText(around: Surroundings, kind: string, format: string, count?: string, unit?: string): string {
  const time = timeOf(around, count, unit);
  const isLocal = kind !== 'datetime';
  if (format === 'iso8601') return isLocal ? time.format('YYYY-MM-DDTHH:mm:ssZ') : time.toISOString();
  if (format === 'rfc1123') return time.format(`ddd, DD MMM YYYY HH:mm:ss ${isLocal ? 'ZZ' : '[GMT]'}`);
  return time.format(format.slice(1, -1));
}

function guid(around: Surroundings): string {
  const hex = Array.from({ length: 4 }, () => around.random().toString(16).padStart(8, '0')).join('');
  return hex.replace(/(.{8})(.{4}).(.{3}).(.{3})(.{12})/, '$1-$2-4$3-a$4-$5');
}

const integer: Generate = (around, min = '0', max = '1000') =>
  `${Number(min) + Math.floor((around.random() / 2 ** 32) * (Number(max) - Number(min)))}`;

const GENERATED: readonly (readonly [RegExp, Generate])[] = [
  [/^\$(?:guid|uuid|random\.uuid)$/, guid],
  [/^\$randomInt(?:\s+(-?\d+)\s+(-?\d+))?$/, integer],
  [/^\$random\.integer\((-?\d+),\s*(-?\d+)\)$/, integer],
  [/^\$isoTimestamp$/, (around) => timeOf(around).toISOString()],
  [new RegExp(String.raw`^\$timestamp${OFFSET}$`), (around, count, unit) => `${timeOf(around, count, unit).unix()}`],
  [new RegExp(String.raw`^\$(datetime|localDatetime)${FORMAT}${OFFSET}$`), dateText],
];

/** What makes the value of a reference such as `$guid`; undefined if it is none of these. */
export function generatorOf(reference: string): ((around: Surroundings) => string) | undefined {
  for (const [pattern, generate] of GENERATED) {
    const groups = pattern.exec(reference)?.slice(1);
    if (groups !== undefined) return (around) => generate(around, ...groups);
  }
  return undefined;
}

/** The references in a text, and those in the variables that it uses. */
export function referencesIn(text: string, variables: ReadonlyMap<string, string>): string[] {
  const direct = (each = ''): string[] => [...each.matchAll(REFERENCE)].map(([, name = '']) => name.replace(/^%/, ''));
  const found = new Set(direct(text));
  for (const reference of found) for (const inner of direct(variables.get(reference))) found.add(inner);
  return [...found];
}

import { RE2JS, RE2JSException } from 're2js';
import type { Sample } from '../labels.ts';
import { expandPattern } from '../promql/expand-pattern.ts';
import { parseDuration } from '../promql/literals.ts';
import { sprintf, valueText } from './go-format.ts';
import {
  humanize,
  humanize1024,
  humanizeDuration,
  humanizePercentage,
  humanizeTimestamp,
  toDuration,
  toTime,
} from './humanize.ts';
import { asNumber, asText, type GoValue, isList, isTruthy, isWhole, TemplateError, typeName } from './values.ts';

/** What a template may ask of the evaluation that it is filled for. */
export interface TemplateWorld {
  readonly query: (expr: string) => readonly Sample[];
  readonly nowSeconds: number;
}

type TemplateFunction = (args: readonly GoValue[], world: TemplateWorld) => GoValue;

/** Every function of Go's templates and of Prometheus that an alert may call. */
export const TEMPLATE_FUNCTIONS: ReadonlyMap<string, TemplateFunction> = new Map<string, TemplateFunction>([
  ['query', ([expr], world) => world.query(asText(expr, 'query')).map(sampleValue)],
  ['first', ([list]) => firstOf(list)],
  ['label', ([name, sample]) => memberOf(memberOf(sample, 'Labels'), asText(name, 'label'))],
  ['value', ([sample]) => memberOf(sample, 'Value')],
  ['strvalue', ([sample]) => memberOf(memberOf(sample, 'Labels'), '__value__')],
  ['sortByLabel', ([name, list]) => sortByLabel(asText(name, 'sortByLabel'), list)],
  ['humanize', ([value]) => humanize(value)],
  ['humanize1024', ([value]) => humanize1024(value)],
  ['humanizeDuration', ([value]) => humanizeDuration(value)],
  ['humanizePercentage', ([value]) => humanizePercentage(value)],
  ['humanizeTimestamp', ([value]) => humanizeTimestamp(value)],
  ['toTime', ([value]) => toTime(value)],
  ['toDuration', ([value]) => toDuration(value)],
  ['now', (_args, world) => world.nowSeconds],
  ['title', ([text]) => asText(text, 'title').replace(/[\p{L}\p{N}_']+/gu, titled)],
  ['toUpper', ([text]) => asText(text, 'toUpper').toUpperCase()],
  ['toLower', ([text]) => asText(text, 'toLower').toLowerCase()],
  ['stripPort', ([text]) => stripPort(asText(text, 'stripPort'))],
  ['stripDomain', ([text]) => stripDomain(asText(text, 'stripDomain'))],
  ['match', ([pattern, text]) => regexOf(pattern).test(asText(text, 'match'))],
  [
    'reReplaceAll',
    ([pattern, by, text]) => replaceAll(regexOf(pattern), asText(by, 'reReplaceAll'), asText(text, 'text')),
  ],
  ['graphLink', ([expr]) => linkTo(asText(expr, 'graphLink'), 0)],
  ['tableLink', ([expr]) => linkTo(asText(expr, 'tableLink'), 1)],
  ['parseDuration', ([text]) => secondsOf(asText(text, 'parseDuration'))],
  ['urlQueryEscape', ([text]) => escapeQuery(asText(text, 'urlQueryEscape'))],
  ['safeHtml', ([text]) => asText(text, 'safeHtml')],
  ['args', (args) => new Map(args.map((value, index) => [`arg${index}`, value]))],
  ['externalURL', () => ''],
  ['pathPrefix', () => ''],
  ['printf', ([format, ...rest]) => sprintf(asText(format, 'printf'), rest)],
  ['print', printed],
  ['println', (args) => `${args.map(valueText).join(' ')}\n`],
  ['urlquery', (args) => escapeQuery(printed(args))],
  ['html', (args) => printed(args).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`)],
  ['js', (args) => JSON.stringify(printed(args)).slice(1, -1)],
  ['len', ([value]) => ({ whole: lengthOf(value) })],
  ['index', ([value, ...keys]) => keys.reduce(memberOf, value)],
  ['slice', sliced],
  ['not', ([value]) => !isTruthy(value)],
  ['and', (args) => args.find((value) => !isTruthy(value)) ?? args.at(-1)],
  ['or', (args) => args.find(isTruthy) ?? args.at(-1)],
  ['eq', ([one, ...others]) => others.some((other) => compared(one, other) === 0)],
  ['ne', ([one, other]) => compared(one, other) !== 0],
  ['lt', ([one, other]) => compared(one, other) < 0],
  ['le', ([one, other]) => compared(one, other) <= 0],
  ['gt', ([one, other]) => compared(one, other) > 0],
  ['ge', ([one, other]) => compared(one, other) >= 0],
]);

/** The metric's name stands among the labels of a sample, as `__name__`. */
export function sampleValue({ name, labels, value }: Sample): GoValue {
  return new Map<string, GoValue>([
    ['Labels', new Map(name === '' ? labels : [['__name__', name], ...labels])],
    ['Value', value],
  ]);
}

function firstOf(list: GoValue): GoValue {
  if (!isList(list)) throw new TemplateError(`first needs a list, not ${typeName(list)}`);
  if (list.length === 0) throw new TemplateError('first() called on vector with no elements');
  return list[0];
}

/** An entry of a map or a list; what a map lacks is empty. */
export function memberOf(of: GoValue, key: GoValue): GoValue {
  if (of instanceof Map) return of.get(typeof key === 'string' ? key : valueText(key)) ?? '';
  if (key !== undefined && isWhole(key) && isList(of)) {
    if (key.whole >= 0 && key.whole < of.length) return of[key.whole];
    throw new TemplateError(`index out of range: ${key.whole}`);
  }
  throw new TemplateError(`a ${typeName(of)} has no entry ${valueText(key)}`);
}

function sortByLabel(name: string, list: GoValue): GoValue {
  if (!isList(list)) throw new TemplateError(`sortByLabel needs a list, not ${typeName(list)}`);
  const keyOf = (sample: GoValue): string => valueText(memberOf(memberOf(sample, 'Labels'), name));
  return [...list].sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : keyOf(one) > keyOf(other) ? 1 : 0));
}

function titled(word: string): string {
  const [first = ''] = word;
  return first.toUpperCase() + word.slice(first.length).toLowerCase();
}

function stripPort(text: string): string {
  return /^\[(.*)\]:\d*$/.exec(text)?.[1] ?? /^([^:]*):[^:]*$/.exec(text)?.[1] ?? text;
}

function stripDomain(text: string): string {
  const [, host = '', port = ''] = /^(.*?)(:\d+)?$/s.exec(text)!;
  return /^[\d.]+$|:/.test(host) ? text : host.split('.', 1)[0]! + port;
}

function regexOf(pattern: GoValue): RE2JS {
  const source = asText(pattern, 'a pattern');
  try {
    return RE2JS.compile(source);
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new TemplateError(`pattern ${JSON.stringify(source)} is not valid: ${error.message}`);
  }
}

function replaceAll(regex: RE2JS, replacement: string, text: string): string {
  const match = regex.matcher(text);
  let out = '';
  let from = 0;
  while (match.find()) {
    out += text.slice(from, match.start()) + expandPattern(replacement, match);
    from = match.end();
  }
  return out + text.slice(from);
}

function linkTo(expr: string, tab: 0 | 1): string {
  return `/graph?g0.expr=${escapeQuery(expr)}&g0.tab=${tab}`;
}

function escapeQuery(text: string): string {
  const escaped = encodeURIComponent(text).replace(
    /[!'()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  return escaped.replaceAll('%20', '+');
}

function secondsOf(text: string): number {
  const us = parseDuration(text);
  if (us === undefined) throw new TemplateError(`not a valid duration string: ${JSON.stringify(text)}`);
  return us / 1e6;
}

/** Go puts a space only between two neighbours of which neither is a text. */
function printed(args: readonly GoValue[]): string {
  return args
    .map((value, index) => {
      const parts = index > 0 && typeof value !== 'string' && typeof args[index - 1] !== 'string';
      return (parts ? ' ' : '') + valueText(value);
    })
    .join('');
}

function lengthOf(value: GoValue): number {
  if (typeof value === 'string') return new TextEncoder().encode(value).length;
  if (isList(value)) return value.length;
  if (value instanceof Map) return value.size;
  throw new TemplateError(`a ${typeName(value)} has no length`);
}

function sliced([value, from, to]: readonly GoValue[]): GoValue {
  const start = from === undefined ? 0 : asNumber(from, 'slice');
  const end = to === undefined ? lengthOf(value) : asNumber(to, 'slice');
  if (end > lengthOf(value) || start > end) throw new TemplateError(`slice index out of range: ${start}:${end}`);
  if (typeof value === 'string') return value.slice(start, end);
  if (isList(value)) return value.slice(start, end);
  throw new TemplateError(`a ${typeName(value)} cannot be sliced`);
}

/** Below, equal or above; Go compares only what has one type, so a float needs `5.0` and not `5`. */
function compared(one: GoValue, other: GoValue): number {
  if (typeName(one) !== typeName(other)) throw new TemplateError('incompatible types for comparison');
  const left = one !== undefined && isWhole(one) ? one.whole : one;
  const right = other !== undefined && isWhole(other) ? other.whole : other;
  if (left === right) return 0;
  if (typeof left === 'number' && typeof right === 'number') return left < right ? -1 : left > right ? 1 : Number.NaN;
  if (typeof left === 'string' && typeof right === 'string') return left < right ? -1 : 1;
  if (typeof left === 'boolean') return Number.NaN;
  throw new TemplateError(`a ${typeName(one)} cannot be compared`);
}

/**
 * Finds the text of files, variables and arguments in what programs send, write and print. It compares characters, so it
 * does not matter what a value looks like or of which pieces it consists.
 */
import { withoutValues } from '../messages.ts';
import { isHarmless, LEFT_OUT, VALUE_LENGTH_MIN } from './harmless.ts';
import { isPublic, labelOf, MASK, masked, maskedData, withChangedTexts } from './masking.ts';
import { FALSY_EXPRESSION, sourceAtEndOf } from './printed-source.ts';
import { isScript } from './settings.ts';
import { digestOf } from './source-lines.ts';
import { hasHarmlessValue, statementsIn } from './statements.ts';

/** Names and comments have the same words as messages, so only so long a piece of them is a quote. */
const TEXT_LENGTH_MIN = 16;
/** A shorter piece may be a part of another word by chance. */
const INNER_LENGTH_MIN = 10;
/** Logs are prose, which has shorter values by chance. */
const PRINTED_LENGTH_MIN = 12;
/** The `detail` of an accepted failure has 120 characters, of which Node's own words about an assertion take 75. */
const EXPRESSION_LENGTH_KEPT = 45;

/** Programs change the spaces, quotes and commas of what they pass on. */
const GAP = /\\[nrt]|[\s"'\\,]/g;
const NO_LETTER = /\\[nrt]|[^\p{L}\d]/gu;
/** Traces and stacks name paths, hosts and classes anyway, and one word may be in any sentence. */
const NAMED_ANYWAY =
  /^["'\s]*((file:)?\.{0,2}\/[\w./-]*|[\w/-]+(\.[A-Za-z][\w$-]*)+(:\d+)?|[A-Za-z][a-z]{0,14})["'\s,;}]*$/;

/** So long a run of letters and digits is no name, even between dots or slashes. */
const TOKEN = /(?=[a-z]{0,15}\d)(?=\d{0,15}[a-z])[a-z\d]{16,}/i;
/** Where a value may stand within a line: before a comment, between quotes or tags, in a list, or as a word with a digit. */
const INNER_VALUES = [
  /^.+?(?=\s+(#|;|\/\/))/gm,
  /(?<=")[^"\n]+(?=")/g,
  /(?<=')[^'\n]+(?=')/g,
  /(?<=>)[^<>]+(?=<)/g,
  /(?<=^|[,[{]|: )[^,[\]{}:\n]+(?=[,\]}]|$)/gm,
  /(?<![\w+/.-])(?=[a-z_+/.-]*\d)[\w+/.-]+/gi,
];

interface Known {
  /** Most processes quote nothing, so a text is indexed only when that is needed. */
  readonly unread: Record<'pieces' | 'values', [path: string, text: string][]>;
  readonly seen: Set<string>;
  /** Without gaps: every piece of a value with `VALUE_LENGTH_MIN` characters, and of a file with `TEXT_LENGTH_MIN`. */
  readonly pieces: Set<string>;
  /** The whole values of settings, by their first letters. */
  readonly values: Map<string, { readonly mask: string; readonly text: string; readonly letters: string }[]>;
  /** The lines of source that runtimes have quoted. */
  readonly source: Set<string>;
}

const nothingKnown = (): Known => ({
  unread: { pieces: [], values: [] },
  seen: new Set(),
  pieces: new Set(),
  values: new Map(),
  source: new Set(),
});

/** A config may have loaded another copy of firedrill than the command did. */
const shared = globalThis as unknown as Record<symbol, Known | undefined>;
const known = (shared[Symbol.for('firedrill.file-texts')] ??= nothingKnown());

export const forgetFileValues = (): void => void Object.assign(known, nothingKnown());

export function declareQuotable(path: string, text: string): void {
  if (known.seen.size === known.seen.add(text).size) return;
  known.unread.pieces.push([path, text]);
  // What a script prints is in its text.
  if (!isScript(path, text)) known.unread.values.push([path, text]);
}

/** For the value of a variable or an argument. */
export function declareValue(name: string, value: string): void {
  if (!isHarmless(value, name)) addPieces(value, VALUE_LENGTH_MIN);
}

/** For a log that has just got another line. */
export function declarePrinted(log: readonly string[]): void {
  for (const quote of sourceAtEndOf(log)) if (quote.length >= PRINTED_LENGTH_MIN) known.source.add(quote);
}

function addPieces(text: string, length: number): void {
  const dense = text.replace(GAP, '');
  for (let at = 0; at + length <= dense.length; at++) known.pieces.add(dense.slice(at, at + length));
}

function allPieces(): ReadonlySet<string> {
  for (const [, text] of known.unread.pieces.splice(0)) {
    addPieces(text, TEXT_LENGTH_MIN);
    for (const { value } of statementsIn(text)) addPieces(value, VALUE_LENGTH_MIN);
  }
  return known.pieces;
}

/** Formats nest, and firedrill does not know which part of a line the program takes. */
const valuesIn = (value: string): Set<string> =>
  new Set([value, ...value.split('\n'), ...INNER_VALUES.flatMap((pattern) => value.match(pattern) ?? [])]);

/** Words without digits tell one error from another, so they leave 16 bits of their hash. Those are too few to confirm a guess. */
function maskOf(path: string, text: string): string {
  const words = text.match(/(?<![a-z\d])[a-z]+(?![a-z\d])/gi)?.join(' ');
  const digits = words === undefined ? [] : [...digestOf(words)];
  const tag = digits.map((digit) => 'abcdefghijklmnop'[Number.parseInt(digit, 16)]).join('');
  return `<secret:${labelOf(path.replace(/.*\//, ''))}${tag && `--${tag}`}>`;
}

/** From now on the whole value is masked where it is printed, unless it is short or harmless. `path` names the mask. */
export function declareLongValue(path: string, name: string, text: string): void {
  const letters = text.replace(NO_LETTER, '');
  if (letters.length < PRINTED_LENGTH_MIN || (NAMED_ANYWAY.test(text) && !TOKEN.test(text))) return;
  if (hasHarmlessValue({ name, head: '', value: text })) return;
  const start = letters.slice(0, PRINTED_LENGTH_MIN);
  if (!known.values.has(start)) known.values.set(start, []);
  const values = known.values.get(start)!;
  const value = { mask: maskOf(path, text), text: text.replace(/^\W+|\W+$/g, ''), letters };
  if (!values.some((each) => each.text === value.text)) values.push(value);
}

function allValues(): Known['values'] {
  for (const [path, whole] of known.unread.values.splice(0))
    for (const { name, value } of statementsIn(whole))
      for (const text of valuesIn(value)) declareLongValue(path, name, text);
  return known.values;
}

export const knownSettings = (): { readonly text: string; readonly mask: string }[] => [...allValues().values()].flat();

/** The text without its gaps, and the place that each remaining character has in the whole. */
function densely(text: string, gap: RegExp): [dense: string, places: number[]] {
  const places: number[] = [];
  let from = 0;
  for (const { index, 0: skipped } of text.matchAll(gap)) {
    while (from < index) places.push(from++);
    from += skipped.length;
  }
  while (from < text.length) places.push(from++);
  return [text.replace(gap, ''), places];
}

type Span = [from: number, to: number];

function quotesIn(text: string): Span[] {
  const pieces = allPieces();
  const [dense, places] = densely(text, GAP);
  const spans: Span[] = [];
  for (let at = 0; at < dense.length; at++) {
    const length = [TEXT_LENGTH_MIN, VALUE_LENGTH_MIN].find(
      (each) => at + each <= dense.length && pieces.has(dense.slice(at, at + each)),
    );
    const last = spans.at(-1);
    if (length !== undefined && last !== undefined && at < last[1]) last[1] = Math.max(last[1], at + length);
    else if (length !== undefined) spans.push([at, at + length]);
  }
  return spans.flatMap(([first, end]): Span[] => {
    const [from, to] = [places[first]!, places[end - 1]! + 1];
    const isInWord = [from, to].some((at) => at > 0 && /^[a-z]{2}$/i.test(text.slice(at - 1, at + 1)));
    const words = /[\w-]*$/.exec(text.slice(0, from))![0] + text.slice(from, to) + /^[\w-]*/.exec(text.slice(to))![0];
    const isShown = hasHarmlessValue({ name: '', head: '', value: words });
    return isShown || (isInWord && end - first < INNER_LENGTH_MIN) ? [] : [[from, to]];
  });
}

function encodesQuote(word: string): boolean {
  const decodings = [
    Buffer.from(word, 'base64').toString(),
    Buffer.from(word, 'hex').toString(),
    new URLSearchParams(`value=${word}`).get('value')!,
  ];
  return decodings.some((text) => text !== word && quotesIn(text).length > 0);
}

/** Masks and `LEFT_OUT` stay as they are. */
const besideMasks = (text: string, change: (part: string) => string): string =>
  text
    .split(new RegExp(`(${MASK.source}|${LEFT_OUT})`))
    .map((part, at) => (at % 2 === 0 ? change(part) : part))
    .join('');

/** For data that a program has sent or written. Known secrets keep their names. */
export function withoutFileValues(data: string): string {
  if (allPieces().size === 0) return data;
  const decoded = besideMasks(masked(data), (part) =>
    part.replace(/[\w+/%-]{8,}/g, (word) => (encodesQuote(word) ? LEFT_OUT : word)),
  );
  return besideMasks(decoded, (part) =>
    quotesIn(part).reduceRight((rest, [from, to]) => rest.slice(0, from) + LEFT_OUT + rest.slice(to), part),
  );
}

/** For the path of a request. Files are full of the usual words, which stay. */
export const withoutValuesInPath = (path: string): string =>
  isHarmless(path) ? path : path.replace(/[^/].*/s, withoutFileValues);

function withoutSettings(text: string, stays = (_value: string): boolean => false): string {
  const values = allValues();
  const dense = text.replace(NO_LETTER, '');
  // Most texts have no setting, and some are megabytes long.
  let places: number[] | undefined;
  let [result, from] = ['', 0];
  for (let at = 0; at + PRINTED_LENGTH_MIN <= dense.length; at++) {
    const found = values
      .get(dense.slice(at, at + PRINTED_LENGTH_MIN))
      ?.filter((value) => dense.startsWith(value.letters, at) && !stays(value.text));
    if (!found?.length) continue;
    places ??= densely(text, NO_LETTER)[1];
    const { mask, letters } = found.reduce((one, other) => (other.letters.length > one.letters.length ? other : one));
    result += text.slice(from, places[at]) + mask;
    at += letters.length - 1;
    from = places[at]! + 1;
  }
  return result + text.slice(from);
}

/** The mask depends only on what an accepted failure of 0.5.0 has kept of the expression, so that one gets the same mask. */
export const withoutExpression = (text: string): string =>
  text.replace(
    FALSY_EXPRESSION,
    (_, head: string, expression: string) =>
      head + maskOf('source', withoutValues(expression).slice(0, EXPRESSION_LENGTH_KEPT)),
  );

function withoutSource(text: string): string {
  let rest = withoutExpression(text);
  for (const quote of known.source) if (rest.includes(quote)) rest = rest.replaceAll(quote, maskOf('source', quote));
  return rest;
}

/** For what a program has printed or answered. Many servers log their settings, and errors quote the one that they reject. */
export function maskedOutput(text: string): string {
  if (text.length < PRINTED_LENGTH_MIN) return masked(text);
  const safe = masked(withoutSource(text));
  return allValues().size === 0 ? safe : besideMasks(safe, withoutSettings);
}

export const hasSettings = (): boolean => allValues().size > 0;

/** For any text on its way out. Commands and paths need the name of a system, even if a file has it as a setting. */
export const maskedSettings = (text: string): string =>
  text.length < PRINTED_LENGTH_MIN ? text : besideMasks(text, (part) => withoutSettings(part, isPublic));

/** Failures, faults and files are found again by these fields, also under their former names. A setting may be a part of such a name. */
export const NAMING_FIELD =
  /(^|:)((former|wrapper|crash|hook)?([sS]ite|[fF]unction|[sS]tack|[cC]ircumstance)|at|causes|conditions|crashLine|earlierEvents|faults|files?|needed|needs|on|path|plannedAs|property|signature)$/;

/** For all that is said about a run. A program's words can reach any of it through an answer, an error or a state. */
export function maskedOutputs<Value>(value: Value): Value {
  return maskedData(withChangedTexts(value, maskedOutput, (_, key) => NAMING_FIELD.test(key)));
}

/** The fields of events that have a program's own words. Explanations compare the others with each other. */
const PRINTED_FIELD = /^(detail|error|lastWords|line|message|printed)$/;

export function withoutPrintedValues<Fields extends object>(fields: Fields): Fields {
  const safe = (name: string, value: unknown): unknown =>
    typeof value === 'string' && PRINTED_FIELD.test(name) ? maskedOutput(value) : value;
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, safe(name, value)])) as Fields;
}

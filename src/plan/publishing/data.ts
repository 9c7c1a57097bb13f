import { attempt } from '../attempt.ts';
import { MASK, masked, maskedExcept } from '../secrets/masking.ts';
import { type FieldKind, isPlan, kindOfField } from './fields.ts';
import { declareNames, quoted } from './knowledge.ts';
import { withholdsText } from './mode.ts';
import { isOwnWord } from './own-words.ts';
import { hasPrivateTexts, publishedPlan, scenarioTextsOf } from './scenario-texts.ts';
import { hasWithheld, type Published, publishedText, quotesIn, WITHHELD, withheldMessage } from './text.ts';

const isRecord = (value: unknown): value is Record<string, unknown> =>
  Object.prototype.toString.call(value) === '[object Object]';

type Visit = (text: string, kind: FieldKind) => void;

/** The row of a run has its plan as a text. */
const PLAN_JSON = 'planJson';

const parsed = (text: string): object | null => (/^[{[]/.test(text) ? attempt(() => JSON.parse(text), null) : null);

/** Calls `visit` with each string and each key, and with the kind of its field. */
function visitTexts(value: unknown, visit: Visit, key = '', kind: FieldKind = 'words'): void {
  if (typeof value === 'string') visit(value, kind);
  else if (Array.isArray(value)) for (const each of value) visitTexts(each, visit, key, kind);
  else if (isPlan(value)) {
    if (hasPrivateTexts(value)) for (const text of scenarioTextsOf(value).values()) visit(text, 'message');
    visitFields(publishedPlan(value), visit, key, 'name');
  } else if (isRecord(value)) visitFields(value, visit, key, kind);
}

function visitFields(value: object, visit: Visit, key: string, kind: FieldKind): void {
  for (const [name, each] of Object.entries(value)) {
    if (kind === 'name') visit(name, kind);
    const inner = kindOfField(key, name, value, kind);
    visitTexts(name === PLAN_JSON ? parsed(each) : each, visit, name, inner);
  }
}

/** The signal or the class of an error, with which a message may begin, is no text of the program's own. */
export function headOf(message: string): string {
  const [head = '', word = ''] = /^(SIG[A-Z]+|[A-Za-z]*(?:Error|Exception))\b:? ?/.exec(message) ?? [];
  return word !== '' && isOwnWord(word) ? head : '';
}

const LOG_TIME = /^[\d.]+ s {2}/;

/** Lets the sentences about a result use the names in it, and keeps its messages out of them. */
export function learnFrom(value: unknown): void {
  if (!withholdsText()) return;
  visitTexts(value, (text, kind) => {
    if (kind === 'name') declareNames(text);
    else if (kind === 'message') for (const line of text.slice(headOf(text).length).split('\n')) quoted(line);
    else if (kind !== 'words') for (const line of text.split('\n')) quoted(line.replace(LOG_TIME, ''));
  });
}

/** The parts of its sentences that `quoted` has noted in this process. */
export function quotesInData(value: unknown): string[] {
  const sentences = new Set<string>();
  if (withholdsText()) visitTexts(value, (text, kind) => kind === 'words' && sentences.add(text));
  return [...new Set([...sentences].flatMap(quotesIn))];
}

/** For data that has no text of a program, such as what was published earlier. */
export function declarePublished(value: unknown): void {
  visitTexts(value, (text, kind) => kind === 'name' && declareNames(text), '', 'name');
}

function publishedLine(line: string): string {
  const head = headOf(line);
  const rest = line.slice(head.length);
  return rest === '' || /^\[withheld:[a-p]{4}\]$/.test(rest) ? line : head + withheldMessage(rest);
}

function closed(value: unknown, key: string, kind: FieldKind): unknown {
  if (isPlan(value)) return publishedPlan(value);
  if (key === PLAN_JSON && typeof value === 'string') return published(value);
  if (Array.isArray(value)) return kind === 'log' ? [] : value.map((each) => closed(each, key, kind));
  if (typeof value === 'string') {
    if (kind === 'name') return value;
    if (kind === 'message') return value.split('\n').map(publishedLine).join('\n');
    return kind === 'words' || value === '' ? publishedText(value) : WITHHELD;
  }
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).map(([name, each], at) => {
    const shown = kind === 'name' ? name : publishedText(name);
    const inner = kindOfField(key, name, value, kind);
    return [hasWithheld(shown) && shown !== name ? `${shown} ${at}` : shown, closed(each, name, inner)];
  });
  return Object.fromEntries(fields);
}

/** A gate finds its required runs and its accepted failures by these fields, which only repeat a plan. */
const OF_PLAN = /^(scenario|variant|profile)$/;

/** Masks the declared secrets. A plan must stay as it is, or it would give another run. */
export const maskedBesidePlans = <Value>(value: Value): Value =>
  maskedExcept(value, (part, key) => (typeof part === 'string' ? OF_PLAN.test(key) : isPlan(part)));

declare const CONVERTED: unique symbol;

/** Only `publishedData` gives this type, so a writer that demands it gets no text of a program. */
export interface PublishedData {
  readonly [CONVERTED]: true;
}

/** The same data without the text of programs. */
export function publishedData<Value>(value: Value): Value & PublishedData {
  const safe = maskedBesidePlans(value);
  learnFrom(safe);
  return (withholdsText() ? closed(safe, '', 'words') : safe) as Value & PublishedData;
}

export const publishedJson = (value: object, indent?: number | string): Published =>
  JSON.stringify(publishedData(value), null, indent) as Published;

/** A document whose last field is a checksum over the rest. `sumOf` gets the published form. */
export function publishedWithSum(
  value: object,
  sumOf: (content: object) => Readonly<Record<string, string>>,
  indent?: number,
): Published {
  const content = publishedData(value);
  return `${JSON.stringify({ ...content, ...sumOf(content) }, null, indent)}\n` as Published;
}

const MARKUP = /^<(\?xml|!doctype)/i;
/** A page's code is ours, and its data was `Published` before it was packed. */
const CODE = /(<script\b.*?<\/script>|<style\b.*?<\/style>|<meta\b.*?>)/s;

function changedMarkup(text: string, change: (text: string) => string): string {
  const escaped = (part: string): string => change(part).replace(MASK, (mask) => `&lt;${mask.slice(1, -1)}&gt;`);
  return text
    .split(CODE)
    .map((part, at) => (at % 2 === 0 ? part.replace(/[^<>"]+/g, escaped) : part))
    .join('');
}

function changedDocument(text: string, ofText: (text: string) => string, ofData: (data: object) => object): string {
  if (MARKUP.test(text)) return changedMarkup(text, ofText);
  const content = parsed(text);
  if (content === null) {
    const lines = text.split('\n');
    const isJsonLines = lines.length > 1 && parsed(lines[0]!) !== null;
    return isJsonLines ? lines.map((line) => changedDocument(line, ofText, ofData)).join('\n') : ofText(text);
  }
  const changed = ofData(content);
  if (changed === content || JSON.stringify(changed) === JSON.stringify(content)) return text;
  return JSON.stringify(changed, null, /^.\n( +)/.exec(text)?.[1]) + (text.endsWith('\n') ? '\n' : '');
}

/** For the whole text of a file or of an output. JSON, lines of JSON, XML and HTML stay valid. */
export const published = (document: string): Published =>
  changedDocument(document, publishedText, publishedData) as Published;

/** The same for the engineer's own eyes. It has all text, apart from the declared secrets. */
export const withSecretsMasked = (document: string): string => changedDocument(document, masked, maskedBesidePlans);

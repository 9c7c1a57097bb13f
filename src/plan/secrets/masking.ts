/**
 * The one place that knows the secrets that the user has declared, and puts their names in their place. A run works with the real values, so
 * its hash does not change. Its findings and its trace are masked as they leave it, before any format packs or escapes them.
 */
import { type Candidate, FormIndex } from './form-index.ts';
import { endOf, type Form, formsOf, LENGTH_MIN } from './forms.ts';

interface Known {
  /** By value. A public name has no forms. */
  readonly forms: Map<string, readonly Form[]>;
  /** It is null without secrets, and undefined after a change. */
  index?: FormIndex | null | undefined;
}

/** A config may have loaded another copy of firedrill than the command did. */
const shared = globalThis as unknown as Record<symbol, Known | undefined>;
const known: Known = (shared[Symbol.for('firedrill.secrets')] ??= { forms: new Map() });

export const MASK = /<secret:[\w.-]*>/g;
/** 0.7.0 ended the mask of a file's value with four letters of its digest. */
const MASK_TAG = /--([a-p]{4})>$/;
const MASK_HERE = new RegExp(MASK, 'y');
const MASK_LENGTH_MAX = 300;

/** Everybody knows these values, and firedrill's own messages use them as words. */
const USUAL =
  /^(postgres(ql)?|mysql|mongo(db)?|redis|root|admin|guest|user|pass(word)?|secret|token|test|example|localhost|firedrill|true|false|null|none|(en|dis)abled|required)$/i;
/** A private key fits in these limits. Of a longer value, such as an upload, traces show only the beginning. */
const LENGTH_MAX = 8_192;
const LINES_MAX = 200;
/** A shorter line of a file, such as a bracket or a heading, is in other texts too. */
const LINE_LENGTH_MIN = 8;

/** From now on, the value appears as `<secret:NAME>`. Output is masked line by line, so each of its lines does too. */
export function declareSecret(name: string, whole: string): void {
  const value = whole.slice(0, LENGTH_MAX).trim();
  const lines = value.split(/\s*\n\s*/, LINES_MAX).filter(({ length }) => length >= LINE_LENGTH_MIN);
  for (const text of [value, ...lines]) {
    if (text.length < LENGTH_MIN || USUAL.test(text) || known.forms.has(text)) continue;
    known.forms.set(text, formsOf(name.replace(/[^\w.-]/g, '_'), text));
    changed();
  }
}

function changed(): void {
  known.index = undefined;
}

/** For the text by which a failure is known. Two messages that come from a file must not become the same one. */
export const withPlainMasks = (text: string): string => text.replace(MASK, (mask) => MASK_TAG.exec(mask)?.[1] ?? '0');

export const knownSecrets = (): string[] => [...known.forms].flatMap(([text, forms]) => (forms.length > 0 ? text : []));

/** Commands and file names need the names of a system and its hosts, even if a password is the same word. */
export function declarePublic(names: readonly string[]): void {
  for (const name of names) known.forms.set(name, []);
  changed();
}

export function forgetSecrets(): void {
  known.forms.clear();
  changed();
}

export function hasSecrets(): boolean {
  if (known.index === undefined) {
    const forms = [...known.forms.values()].flat();
    known.index = forms.length === 0 ? null : new FormIndex(forms);
  }
  return known.index !== null;
}

export function masked(text: string): string {
  if (!hasSecrets()) return text;
  const index = known.index!;
  let [result, from] = ['', 0];
  for (let found = index.next(text, 0); found !== undefined; found = index.next(text, found.at + 1)) {
    const { name, end } = longestAt(text, found);
    if (end <= from || isInMask(text, found.at)) continue;
    // A secret may begin inside another, and then one mask covers both.
    if (found.at >= from) result += `${text.slice(from, found.at)}<secret:${name}>`;
    from = end;
  }
  return result + text.slice(from);
}

/** The name in an earlier mask may contain a secret by chance. */
function isInMask(text: string, at: number): boolean {
  let start = at;
  while (start > 0 && at - start < MASK_LENGTH_MAX && /[\w.:>-]/.test(text[start]!)) start--;
  MASK_HERE.lastIndex = start;
  return MASK_HERE.test(text) && MASK_HERE.lastIndex > at;
}

/** Whether a piece of a stream may hold a part of a secret. A shell reads letter by letter, and `masked` sees nothing in that. */
export function maySplitSecret(piece: string): boolean {
  if (!hasSecrets() || piece === '') return false;
  // Showing the other short pieces would tell which letters the secrets have.
  if (piece.length < LENGTH_MIN) return true;
  return [...known.forms].some(([secret, forms]) => forms.length > 0 && piece !== secret && overlaps(piece, secret));
}

function overlaps(piece: string, secret: string): boolean {
  for (let length = 2; length < Math.min(piece.length, secret.length); length++)
    if (piece.endsWith(secret.slice(0, length)) || piece.startsWith(secret.slice(-length))) return true;
  return secret.includes(piece);
}

function longestAt(text: string, { at, forms }: Candidate): { name: string; end: number } {
  let longest = { name: '', end: -1 };
  for (const form of forms) {
    const end = endOf(form, text, at);
    if (end > longest.end) longest = { name: form.name, end };
  }
  return longest;
}

/** Masks a number that the user's code has passed. Our own counts and times never go through here. */
export const maskedNumber = (value: number): number | string =>
  known.forms.get(`${value}`)?.length ? masked(`=${value}`).slice(1) : value;

/** Masks every text in plain data. */
export const maskedData = <Value>(value: Value): Value => maskedExcept(value, () => false);

export const maskedExcept = <Value>(value: Value, stays: (part: unknown, key: string) => boolean): Value =>
  hasSecrets() ? withChangedTexts(value, masked, stays) : value;

/** Changes every text in plain data, apart from those in the parts that stay. */
function withChangedTexts<Value>(
  value: Value,
  change: (text: string) => string,
  stays: (part: unknown, key: string) => boolean,
  name = '',
): Value {
  if (stays(value, name)) return value;
  if (typeof value === 'string') return change(value) as Value;
  if (Array.isArray(value)) return value.map((each) => withChangedTexts(each, change, stays)) as Value;
  if (Object.prototype.toString.call(value) !== '[object Object]') return value;
  // A key of small letters alone is a field of our own formats.
  const keyOf = (key: string): string => (/^[a-z]{1,16}$/.test(key) ? key : masked(key));
  return Object.fromEntries(
    Object.entries(value!).map(([key, each]) => [keyOf(key), withChangedTexts(each, change, stays, key)]),
  ) as Value;
}

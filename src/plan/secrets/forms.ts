/** The forms in which a secret can appear in a text: escaped, encoded, or cut short. */

/** A shorter text cannot be told from chance. */
export const LENGTH_MIN = 4;

export interface Form {
  readonly name: string;
  readonly text: string;
  /** For each character, the ways to write it. Encoders disagree about which characters they escape. */
  readonly letters: readonly (readonly string[])[];
}

const OTHER_SPELLINGS: Readonly<Record<string, readonly string[]>> = {
  ' ': ['+'],
  '\n': [' '],
  '\t': [' '],
  '&': ['&amp;'],
  '<': ['&lt;'],
  '>': ['&gt;'],
  '"': ['&quot;', '""'],
  "'": ['&apos;', '&#39;', '&#x27;', "''", "'\\''", `'"'"'`],
};

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
/** A message in JSON may quote another, and be quoted by a log line and by a report. */
const nestedInJson = (text: string, depth = 5): string[] =>
  depth === 0 ? [] : [inJson(text), ...nestedInJson(inJson(text), depth - 1)];
/** One character for each byte of its UTF-8. */
const bytesOf = (text: string): string[] =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte));
const hexOf = (letter: string): string => letter.charCodeAt(0).toString(16).padStart(2, '0');

function spellingsOf(letter: string): string[] {
  if (/[a-z\d]/i.test(letter)) return [letter];
  const bytes = bytesOf(letter);
  const percent = bytes.map((byte) => `%${hexOf(byte)}`).join('');
  const inUrls = [percent, percent.toUpperCase(), encodeURIComponent(percent.toUpperCase())];
  const unicode = letter.replace(/./gs, (unit) => `\\u${hexOf(unit).padStart(4, '0')}`);
  const escapes = [...nestedInJson(letter), encodeURIComponent(inJson(letter)), unicode, `\\${letter}`];
  // Python, Go and C write a byte in this way, and a report then quotes that.
  const inHex = bytes.map((byte) => `\\x${hexOf(byte)}`).join('');
  const others = (OTHER_SPELLINGS[letter] ?? []).flatMap((each) => [each, inJson(each)]);
  escapes.push(inHex, inJson(inHex));
  escapes.push(unicode.replace(/[a-f]/g, (digit) => digit.toUpperCase()));
  return [...new Set([letter, bytes.join(''), ...inUrls, ...escapes, ...others])];
}

/** Between bytes, as Node, Go, Rust, Python and OpenSSL print them. */
const BYTE_GAPS = [' ', ',', ', ', ', 0x', ' 0x', ':', '\\x', '\\\\x'];

/** The lengths of the lines that `base64` and OpenSSL write. */
const BASE64_LINES = [76, 64];
const WRAPPED_LENGTH_MIN = 12;

/** The further lines of a secret that a program has wrapped: of its base64, or of a phrase of words. */
function wrappedLinesOf(value: string, base64: string): string[] {
  const ofBase64 = BASE64_LINES.flatMap((length) => base64.match(new RegExp(`.{1,${length}}`, 'g'))?.slice(1) ?? []);
  const words = /^([a-z]+ ){5,23}[a-z]+$/.test(value) ? value.split(' ') : [];
  const ofWords = words.slice(1).map((_, at) => words.slice(at + 1).join(' '));
  return [...ofBase64, ...ofWords].filter(({ length }) => length >= WRAPPED_LENGTH_MIN);
}

export function formsOf(name: string, value: string): Form[] {
  const raw = new TextEncoder().encode(value);
  const bytes = Array.from(raw, (byte) => String.fromCharCode(byte));
  // Inside a longer text, as in `user:password`, base64 depends on the offset, and shares its ends with the neighbours.
  const inner = [0, 1, 2].map((offset) =>
    btoa(' '.repeat(offset) + bytes.join('')).slice(
      Math.ceil((offset * 4) / 3),
      Math.floor(((offset + bytes.length) * 4) / 3),
    ),
  );
  const base64 = [btoa(bytes.join('')), ...inner];
  const urlSafe = base64.map((text) => text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', ''));
  // Databases show bytes in hexadecimal.
  const hex = bytes.map(hexOf);
  const [joined, spaced] = [hex.join(''), hex.join(' ')];
  const dumps = new Set([spaced, spaced.toUpperCase(), raw.join(' ')]);
  const encoded = [...base64, ...urlSafe, joined, joined.toUpperCase(), ...dumps].filter(({ length }) => length >= 7);
  const texts = [...new Set([value, ...encoded, ...wrappedLinesOf(value, base64[0]!)])];
  const spellings = new Map([...new Set(texts.join())].map((letter) => [letter, spellingsOf(letter)]));
  const lettersOf = (text: string): Form['letters'] =>
    [...text].map((letter) => (letter === ' ' && dumps.has(text) ? BYTE_GAPS : spellings.get(letter)!));
  return texts.map((text) => ({ name, text, letters: lettersOf(text) }));
}

/** Every way to write the first `LENGTH_MIN` characters of a form. */
export function startsOf({ letters }: Form): Set<string> {
  let starts = new Set(['']);
  for (const spellings of letters.slice(0, LENGTH_MIN))
    starts = new Set([...starts].flatMap((start) => spellings.map((each) => (start + each).slice(0, LENGTH_MIN))));
  return starts;
}

/** Where the form ends if the text has it at `from`, and otherwise -1. */
export function endOf(form: Form, text: string, from: number): number {
  let ends = [from];
  let count = 0;
  for (const spellings of form.letters) {
    const next = ends.flatMap((at) =>
      spellings.filter((each) => text.startsWith(each, at)).map(({ length }) => at + length),
    );
    if (next.length === 0) break;
    ends = [...new Set(next)];
    count++;
  }
  const end = Math.max(...ends);
  const [before, after] = [text.slice(Math.max(0, from - 40), from), text.slice(end, end + 3)];
  const isThere =
    count === form.letters.length ? isMeant(form, before, after) : isCutOff(form.text.slice(0, count), after);
  return isThere ? end : -1;
}

/** A secret that is an ordinary word or a small number counts only by itself, and a short one only in the place of a value. */
function isMeant({ text: secret }: Form, before: string, after: string): boolean {
  if (!/^([A-Za-z][a-z_-]{0,10}|\d{1,11}|.{1,5})$/.test(secret)) return true;
  const followsEscape = /(\\([nrt]|\d{1,3}|[ux][\da-f]{2,4})|%[\da-f]{2}|\[[\d;]+m)$/i.test(before);
  if ((/\w$|\d\.$/.test(before) && !followsEscape) || /^\.?\w/.test(after)) return false;
  return /^(.{8,}|\d{6,})$/.test(secret) || /([='"]|[=:] |Bearer )$/.test(before) || after.startsWith('@');
}

/** Traces shorten long values. Without an ellipsis, the beginning of a secret counts if no other text is likely to have it. */
function isCutOff(beginning: string, after: string): boolean {
  const own = beginning.replace(/^\w+:\/\/[^/]*/, '');
  if (after === '...') return own.length >= LENGTH_MIN;
  return own.length >= 20 || (own.length >= 8 && /[a-z][A-Z\d]|\d[A-Za-z]/.test(own) && !/^\w/.test(after));
}

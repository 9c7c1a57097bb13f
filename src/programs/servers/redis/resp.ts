/**
 * RESP 2 and 3 as latin1 strings, in which a character is a byte. The clients' own parsers turn replies into values and
 * drop the bytes, whereas we need the boundaries of replies and must pass their bytes on unchanged.
 */

/** A reply that begins with `-` or `!`. */
export class ErrorReply {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

/** Maps, sets and pushes are arrays, as they are in RESP 2. Strings are latin1. */
export type Reply = string | number | null | ErrorReply | Reply[];

export const INCOMPLETE = -1;
export const MALFORMED = -2;

export const toBytes = (text: string): string => Buffer.from(text, 'utf8').toString('latin1');
export const fromBytes = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8');

export function encode(words: readonly (string | number)[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${String(word).length}\r\n${word}\r\n`).join('')}`;
}

/** Where the reply that begins at `from` ends, or `INCOMPLETE`. */
export function endOfReply(text: string, from: number): number {
  let at = from;
  for (let left = 1; left > 0; left--) {
    const line = text.indexOf('\r\n', at);
    if (line < 0) return INCOMPLETE;
    const kind = text[at]!;
    const count = '$=!*~>%|'.includes(kind) ? Number(text.slice(at + 1, line)) : -1;
    at = line + 2;
    if (!(count >= 0)) continue;
    if ('$=!'.includes(kind)) at += count + 2;
    // Attributes (`|`) are a map that stands before the reply itself.
    else left += kind === '%' ? 2 * count : kind === '|' ? 2 * count + 1 : count;
  }
  return at <= text.length ? at : INCOMPLETE;
}

/** The value of a complete reply. */
export function decode(text: string): Reply {
  let at = 0;
  const next = (): Reply => {
    const kind = text[at]!;
    const line = text.slice(at + 1, text.indexOf('\r\n', at));
    const count = Number(line);
    at += line.length + 3;
    if (kind === '+' || kind === ',' || kind === '(') return line;
    if (kind === '-') return new ErrorReply(line);
    if (kind === ':') return Number.isSafeInteger(count) ? count : line;
    if (kind === '#') return line === 't' ? 1 : 0;
    if (kind === '_' || count < 0) return null;
    if ('$=!'.includes(kind)) {
      // A verbatim string (`=`) begins with its format, as in `txt:`.
      const value = text.slice(at + (kind === '=' ? 4 : 0), at + count);
      at += count + 2;
      return kind === '!' ? new ErrorReply(value) : value;
    }
    const items = Array.from({ length: kind === '%' || kind === '|' ? 2 * count : count }, next);
    return kind === '|' ? next() : items;
  };
  return next();
}

/** A complete reply with each of its bulk strings changed. */
export function withStrings(text: string, change: (value: string) => string): string {
  let changed = '';
  for (let at = 0; at < text.length;) {
    const start = text.indexOf('\r\n', at) + 2;
    const length = '$='.includes(text[at]!) ? Number(text.slice(at + 1, start - 2)) : -1;
    const value = length < 0 ? '' : change(text.slice(start, start + length));
    changed += length < 0 ? text.slice(at, start) : `${text[at]}${value.length}\r\n${value}\r\n`;
    at = length < 0 ? start : start + length + 2;
  }
  return changed;
}

/** Adds the words of the command that begins at `from`, and returns where it ends, or `INCOMPLETE` or `MALFORMED`. */
export function readCommand(text: string, from: number, words: string[]): number {
  let line = text.indexOf('\n', from);
  if (line < 0) return INCOMPLETE;
  if (text[from] !== '*') {
    // An inline command, as typed into telnet.
    const quotedOrBare = text.slice(from, line).matchAll(/"((?:\\.|[^"\\])*)"|'([^']*)'|(\S+)/g);
    for (const [, double, single, bare] of quotedOrBare) words.push((double ?? single ?? bare)!);
    return line + 1;
  }
  const count = Number(text.slice(from + 1, line));
  if (!Number.isInteger(count)) return MALFORMED;
  let at = line + 1;
  while (words.length < count) {
    line = text.indexOf('\n', at);
    if (line < 0) return INCOMPLETE;
    const length = Number(text.slice(at + 1, line));
    if (text[at] !== '$' || !Number.isInteger(length) || length < 0) return MALFORMED;
    at = line + 1 + length + 2;
    if (at > text.length) return INCOMPLETE;
    words.push(text.slice(line + 1, at - 2));
  }
  return at;
}

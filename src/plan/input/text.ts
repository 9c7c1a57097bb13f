/**
 * The one reader of text files: UTF-8 with or without a byte order mark, UTF-16 with one, any line ends. Other bytes are
 * refused with their place, since a guess would garble names and titles in silence.
 */
import { closeSync, openSync, readSync } from 'node:fs';
import { systemReason, UserError } from '../user-error.ts';
import { InputError, wholeFile } from './diagnostics.ts';

const CHUNK_BYTES = 1 << 16;
const MIB = 1 << 20;
/** Characters of a file that is read whole, or of one line; strings of the engine end at twice as many. */
const LENGTH_MAX = 256 * MIB;
const SAVE = 'save the file as UTF-8';

/** The text of a file, with `\n` for every line end. `what` names its kind in messages. Throws errors of the user. */
export function readText(path: string, what: string): string {
  let text = '';
  for (const piece of pieces(path, what)) {
    text += piece;
    if (text.length > LENGTH_MAX)
      throw wholeFile(path, `is larger than ${LENGTH_MAX / MIB} MiB`, `name a ${what} file`);
  }
  return text;
}

/** The same line by line, for files of any size. */
export function* readLines(path: string, what: string): Generator<string> {
  let open = '';
  for (const piece of pieces(path, what)) {
    const lines = piece.split('\n');
    lines[0] = open + lines[0];
    open = lines.pop()!;
    if (open.length > LENGTH_MAX)
      throw wholeFile(path, `has a line of more than ${LENGTH_MAX / MIB} MiB`, 'write shorter lines');
    yield* lines;
  }
  if (open !== '') yield open;
}

function* pieces(path: string, what: string): Generator<string> {
  const place = { file: path, line: 1, column: 1, path: '' };
  let encoding: string | undefined;
  let kept: Buffer = Buffer.alloc(0);
  let previous = '';
  for (const chunk of chunks(path, what)) {
    const bytes = Buffer.concat([kept, chunk]);
    encoding ??=
      bytes[0] === 0xff && bytes[1] === 0xfe
        ? 'utf-16le'
        : bytes[0] === 0xfe && bytes[1] === 0xff
          ? 'utf-16be'
          : 'utf-8';
    const { text, problem } = decode(bytes, encoding, chunk.length > 0);
    kept = bytes.subarray(encoding === 'utf-8' ? Buffer.byteLength(text) : text.length * 2);
    const skips = previous === '' ? text[0] === '\ufeff' : previous === '\r' && text[0] === '\n';
    const piece = text.slice(skips ? 1 : 0).replace(/\r\n?/g, '\n');
    previous = text.at(-1) ?? previous;
    place.column += piece.length;
    for (let at = piece.indexOf('\n'); at !== -1; at = piece.indexOf('\n', at + 1)) {
      place.line += 1;
      place.column = piece.length - at;
    }
    if (problem !== undefined) throw new InputError([{ ...place, problem, remedy: SAVE }]);
    yield piece;
  }
}

/** The text up to the first bytes that are none. With `stream`, a character that is cut off at the end is left over. */
function decode(bytes: Buffer, encoding: string, stream: boolean): { text: string; problem?: string } {
  const upTo = (end: number, goesOn: boolean): string | undefined => {
    try {
      return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes.subarray(0, end), {
        stream: goesOn,
      });
    } catch {
      return undefined;
    }
  };
  const whole = upTo(bytes.length, stream);
  let good = 0;
  for (let bad = bytes.length; whole === undefined && bad - good > 1; ) {
    const middle = (good + bad) >>> 1;
    if (upTo(middle, true) === undefined) bad = middle;
    else good = middle;
  }
  const text = whole ?? upTo(good, true)!;
  const zero = text.indexOf('\0');
  if (zero !== -1) {
    return {
      text: text.slice(0, zero),
      problem: 'a zero byte: this is not text, or UTF-16 without a byte order mark, or UTF-32',
    };
  }
  if (whole !== undefined) return { text };
  if (encoding !== 'utf-8') return { text, problem: 'the UTF-16 is broken here' };
  const byte = bytes[Buffer.byteLength(text)]!.toString(16).toUpperCase();
  return {
    text,
    problem: `the byte 0x${byte} is not UTF-8: the file seems to be in Windows-1252 or another old encoding`,
  };
}

/** The last one is empty. Each is valid until the next is asked for. */
function* chunks(path: string, what: string): Generator<Buffer> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  let handle: number | undefined;
  try {
    handle = openSync(path, 'r');
    for (let count = 1; count > 0; ) {
      count = readSync(handle, buffer);
      yield buffer.subarray(0, count);
    }
  } catch (error) {
    throw new UserError(`cannot read the ${what} ${path}: ${systemReason(error)}`, `name a readable ${what} file`);
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}

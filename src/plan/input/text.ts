/**
 * The one reader of text files: UTF-8 with or without a byte order mark, UTF-16 with one, any line ends. Other bytes are
 * refused with their place, since a guess would garble names and titles in silence.
 */

import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { attempt } from '../attempt.ts';
import { declareNames, quoted } from '../publishing/knowledge.ts';
import { systemReason, UserError } from '../user-error.ts';
import { InputError, wholeFile } from './diagnostics.ts';

const CHUNK_BYTES = 1 << 16;
const MIB = 1 << 20;
/** Characters of a file that is read whole, or of one line; strings of the engine end at twice as many. */
const LENGTH_MAX = 256 * MIB;
const NOT_TEXT = 'this is not text in UTF-8, nor in UTF-16 with a byte order mark';
const SAVE = 'save the file as UTF-8';

/** The text of a file, with `\n` for every line end. `what` names its kind in messages. Throws errors of the user. */
export function readText(path: string, what: string): string {
  let text = '';
  for (const piece of pieces(path, what)) {
    text += piece;
    if (text.length > LENGTH_MAX)
      throw wholeFile(path, `is larger than ${LENGTH_MAX / MIB} MiB`, `name a ${what} file`);
  }
  // A policy has only names and numbers, which its attestation repeats.
  if (what === 'policy') declareNames(text);
  if (what === 'runbook') for (const line of text.split('\n')) quoted(line);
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

/** For bytes that are only searched. What is not text in them becomes U+FFFD. */
export const looseText = (bytes: Uint8Array): string => legacyHookDecode(bytes);

function* pieces(path: string, what: string): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let endsInReturn = false;
  for (const chunk of chunks(path, what)) {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? 'utf-8', { fatal: true });
    const text = attempt(() => decoder!.decode(chunk, { stream: chunk.length > 0 }), undefined);
    if (text === undefined || text.includes('\0')) throw notText(path);
    yield text.slice(endsInReturn && text[0] === '\n' ? 1 : 0).replace(/\r\n?/g, '\n');
    endsInReturn = text.endsWith('\r');
  }
}

/** The decoder does not say where it has stopped, so this reads the file again. */
function notText(path: string): InputError {
  const status = statSync(path);
  if (!status.isFile() || status.size > LENGTH_MAX) return wholeFile(path, NOT_TEXT, SAVE);
  const lines = looseText(readFileSync(path))
    .split(/[\0\ufffd]/, 1)[0]!
    .split(/\r\n?|\n/);
  const place = { file: path, line: lines.length, column: lines.at(-1)!.length + 1, path: '' };
  return new InputError([{ ...place, problem: NOT_TEXT, remedy: SAVE }]);
}

/** The last one is empty. Each is valid until the next is asked for. */
function* chunks(path: string, what: string): Generator<Buffer> {
  const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
  let handle: number | undefined;
  try {
    handle = openSync(path, 'r');
    for (let count = 1; count > 0;) {
      count = readSync(handle, buffer);
      yield buffer.subarray(0, count);
    }
  } catch (error) {
    throw new UserError(`cannot read the ${what} ${path}: ${systemReason(error)}`, `name a readable ${what} file`);
  } finally {
    if (handle !== undefined) closeSync(handle);
  }
}

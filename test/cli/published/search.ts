/** Finds planted values in output, whatever packs it. It uses none of firedrill's readers, which might leave something out. */
import { readFileSync } from 'node:fs';
import { constants, gunzipSync, inflateRawSync, zstdDecompressSync } from 'node:zlib';
import Database from 'better-sqlite3';
import { attempt } from '../../../src/plan/attempt.ts';
import type { Planted } from './planted.ts';

const LENIENT = { finishFlush: constants.Z_SYNC_FLUSH };
const FRAMES: readonly (readonly [magic: string, unpack: (bytes: Buffer) => Buffer])[] = [
  ['1f8b0800', (bytes) => gunzipSync(bytes, LENIENT)],
  // Other bytes may follow a member of gzip, and only its inner format ignores those.
  ['1f8b0800', (bytes) => inflateRawSync(bytes.subarray(10), LENIENT)],
  ['28b52ffd', (bytes) => zstdDecompressSync(bytes)],
];
const BASE64 = /[A-Za-z\d+/]{60,}/g;
const DEPTH_MAX = 4;

/** The bytes as text, and all that is compressed or in base64 in them. */
function textsIn(bytes: Buffer, depth = 0): string[] {
  const text = bytes.toString('latin1');
  if (depth === DEPTH_MAX) return [text];
  const inner: Buffer[] = [];
  const add = (unpack: () => Buffer): void => void inner.push(...attempt(() => [unpack()], []));
  for (const [magic, unpack] of FRAMES)
    for (let at = bytes.indexOf(magic, 0, 'hex'); at >= 0; at = bytes.indexOf(magic, at + 1, 'hex'))
      add(() => unpack(bytes.subarray(at)));
  for (const [encoded] of text.matchAll(BASE64)) {
    const decoded = Buffer.from(encoded, 'base64');
    inner.push(decoded);
    add(() => inflateRawSync(decoded));
  }
  return [text, ...inner.flatMap((each) => textsIn(each, depth + 1))];
}

/** A database may have split a value between its pages. */
function cellsOf(path: string): Buffer[] {
  const database = new Database(path, { readonly: true });
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all();
  const cells = tables.flatMap((name) => database.prepare(`SELECT * FROM "${name}"`).raw().all().flat());
  database.close();
  return cells.map((cell) => (Buffer.isBuffer(cell) ? cell : Buffer.from(`${cell}`)));
}

export function textsOfFile(path: string): string[] {
  return [readFileSync(path), ...(path.endsWith('.db') ? cellsOf(path) : [])].flatMap((bytes) => textsIn(bytes));
}

export const textsOfOutput = (output: string): string[] => textsIn(Buffer.from(output));

/** Quotes, wrapped lines and the names of files change nothing in this form. */
const lettersOf = (text: string): string =>
  text
    .replace(/\\[nrt]/g, '')
    .replace(/[^A-Za-z\d]+/g, '')
    .toLowerCase();

/** Each part is a third of a value, which is too long to occur by chance. */
const ENCODINGS: Readonly<Record<string, (part: Buffer) => string>> = {
  plain: (part) => part.toString(),
  hex: (part) => part.toString('hex'),
  base64: (part) => part.toString('base64'),
  bytes: (part) => part.join(' '),
};

/** Returns what the texts have of the planted values, as in `file (hex)`. */
export function searchFor(planted: Planted): (texts: readonly string[]) => string[] {
  const [parts, pieces] = [new Map<string, string>(), new Map<string, string>()];
  for (const [place, value] of Object.entries(planted)) {
    for (const [name, encode] of Object.entries(ENCODINGS))
      for (const at of [0, 9, 15])
        parts.set(lettersOf(encode(Buffer.from(value.slice(at, at + 9)))), `${place} (${name})`);
    for (const piece of value.match(/.{6}/g)!) pieces.set(piece, `${place} (piece)`);
  }
  const anyPart = new RegExp([...parts.keys()].join('|'), 'g');
  const anyPiece = new RegExp(String.raw`(?<=^|[^A-Za-z\d]|\\n)(${[...pieces.keys()].join('|')})(?![A-Za-z\d])`, 'g');
  return (texts) => {
    const found = texts.flatMap((text) => [
      ...(lettersOf(text).match(anyPart) ?? []).map((part) => parts.get(part)!),
      ...(text.match(anyPiece) ?? []).map((piece) => pieces.get(piece)!),
    ]);
    return [...new Set(found)].sort();
  };
}

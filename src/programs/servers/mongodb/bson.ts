/**
 * BSON, read and written so that every byte survives. The package `bson` would be one more installation for users who
 * have no MongoDB, and its objects reorder numeric keys.
 */

export const TYPE = {
  double: 1,
  string: 2,
  document: 3,
  array: 4,
  binary: 5,
  undefined: 6,
  objectId: 7,
  boolean: 8,
  date: 9,
  null: 10,
  regex: 11,
  int: 16,
  timestamp: 17,
  long: 18,
  decimal: 19,
  maxKey: 127,
  minKey: 255,
} as const;

/** A value that JavaScript has no exact form for, or a document or an array that has not been opened. */
export class Raw {
  readonly type: number;
  readonly bytes: Buffer;

  constructor(type: number, bytes: Buffer) {
    this.type = type;
    this.bytes = bytes;
  }
}

/** A number that is read is a 32-bit integer. */
export type Value = null | boolean | number | string | Raw | Value[] | Doc;
export type Doc = Map<string, Value>;

export class BsonError extends Error {}

const FIXED_SIZES: Readonly<Record<number, number>> = {
  1: 8,
  6: 0,
  7: 12,
  8: 1,
  9: 8,
  10: 0,
  16: 4,
  17: 8,
  18: 8,
  19: 16,
  127: 0,
  255: 0,
};
/** What a type has beside the bytes that its length counts. */
const EXTRA_SIZES: Readonly<Record<number, number>> = { 2: 4, 3: 0, 4: 0, 5: 5, 12: 16, 13: 4, 14: 4, 15: 0 };
/** The server's own limit. */
const DEPTH_MAX = 200;

function sizeAt(bytes: Buffer, type: number, at: number): number {
  if (type === TYPE.regex) return bytes.indexOf(0, bytes.indexOf(0, at) + 1) + 1 - at;
  return FIXED_SIZES[type] ?? (at + 4 > bytes.length ? -1 : bytes.readInt32LE(at) + (EXTRA_SIZES[type] ?? Number.NaN));
}

/** Documents and arrays below `depth` levels stay `Raw`. */
export function decode(bytes: Buffer, depth = DEPTH_MAX): Doc {
  const doc: Doc = new Map();
  if (bytes.length < 5 || bytes.readInt32LE(0) !== bytes.length) throw new BsonError('a document has a wrong length');
  for (let at = 4; at < bytes.length - 1;) {
    const type = bytes[at]!;
    const start = bytes.indexOf(0, at + 1) + 1;
    const end = start + sizeAt(bytes, type, start);
    if (!(start > 0 && end >= start && end < bytes.length)) throw new BsonError('a field has a wrong type or length');
    doc.set(bytes.toString('utf8', at + 1, start - 1), valueAt(bytes, type, start, end, depth - 1));
    at = end;
  }
  return doc;
}

function valueAt(bytes: Buffer, type: number, start: number, end: number, depth: number): Value {
  if (type === TYPE.string) return bytes.toString('utf8', start + 4, end - 1);
  if (type === TYPE.int) return bytes.readInt32LE(start);
  if (type === TYPE.boolean) return bytes[start] !== 0;
  if (type === TYPE.null) return null;
  const raw = new Raw(type, bytes.subarray(start, end));
  return depth > 0 ? opened(raw, depth) : raw;
}

/** A `Raw` document or array in its open form. Any other value stays as it is. */
export function opened(value: Value, depth = DEPTH_MAX): Value {
  if (!(value instanceof Raw) || (value.type !== TYPE.document && value.type !== TYPE.array)) return value;
  const doc = decode(value.bytes, depth);
  return value.type === TYPE.array ? [...doc.values()] : doc;
}

/** An empty one for any other value, so that a malformed command reaches the server and gets its error. */
export const docOf = (value: Value | undefined): Doc => (value instanceof Map ? value : new Map());
export const listOf = (value: Value | undefined): Value[] => (Array.isArray(value) ? value : []);

/** Also takes plain objects and dates, for firedrill's own commands. Their undefined fields are left out. */
export function encode(doc: object): Buffer {
  const parts: Buffer[] = [];
  const size = write(doc, parts);
  return Buffer.concat(parts, size);
}

const END = Buffer.of(0);

function write(doc: object, parts: Buffer[]): number {
  const head = Buffer.allocUnsafe(4);
  let size = 5;
  parts.push(head);
  for (const [name, value] of doc instanceof Map || Array.isArray(doc) ? doc.entries() : Object.entries(doc)) {
    if (value === undefined) continue;
    const label = Buffer.from(`\0${name}\0`);
    const raw = rawOf(value);
    label[0] = raw?.type ?? (Array.isArray(value) ? TYPE.array : TYPE.document);
    parts.push(label);
    if (raw !== undefined) parts.push(raw.bytes);
    size += label.length + (raw?.bytes.length ?? write(value, parts));
  }
  parts.push(END);
  head.writeInt32LE(size);
  return size;
}

/** Undefined for a document or an array. */
function rawOf(value: unknown): Raw | undefined {
  if (value instanceof Raw) return value;
  if (value === null) return new Raw(TYPE.null, END.subarray(1));
  if (value instanceof Date) return int64(value.getTime(), TYPE.date);
  if (typeof value === 'boolean') return new Raw(TYPE.boolean, Buffer.of(Number(value)));
  if (typeof value === 'string') {
    const bytes = Buffer.from(`\0\0\0\0${value}\0`);
    bytes.writeInt32LE(bytes.length - 4);
    return new Raw(TYPE.string, bytes);
  }
  if (typeof value !== 'number') return undefined;
  if (!Object.is(value, value | 0)) return double(value);
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeInt32LE(value);
  return new Raw(TYPE.int, bytes);
}

export function double(value: number): Raw {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeDoubleLE(value);
  return new Raw(TYPE.double, bytes);
}

export function int64(value: number | bigint, type: number = TYPE.long): Raw {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64LE(BigInt.asIntN(64, BigInt(value)));
  return new Raw(type, bytes);
}

/** A long, a date or a timestamp, exactly. Other numbers are cut to integers, and any other value is 0. */
export function bigintOf(value: Value | undefined): bigint {
  if (!(value instanceof Raw)) return typeof value === 'number' ? BigInt(Math.trunc(value)) : 0n;
  if (value.bytes.length !== 8) return 0n;
  if (value.type === TYPE.timestamp) return value.bytes.readBigUInt64LE();
  if (value.type !== TYPE.double) return value.bytes.readBigInt64LE();
  const number = value.bytes.readDoubleLE();
  return Number.isFinite(number) ? BigInt(Math.trunc(number)) : 0n;
}

export const integerOf = (value: Value | undefined): number => Number(bigintOf(value));
export const isTrue = (value: Value | undefined): boolean => value === true || integerOf(value) !== 0;

export function binary(data: Uint8Array, subtype = 0): Raw {
  const bytes = Buffer.concat([Buffer.of(0, 0, 0, 0, subtype), data]);
  bytes.writeInt32LE(data.length);
  return new Raw(TYPE.binary, bytes);
}

export const dataOf = (value: Value | undefined): Buffer =>
  value instanceof Raw && value.type === TYPE.binary ? value.bytes.subarray(5) : Buffer.alloc(0);

/** The first key of a command is its name. */
export const nameOf = (doc: Doc): string => doc.keys().next().value ?? '';

/** A plain object as a document, with the values that it would have after a round trip. */
export const doc = (fields: object): Doc => decode(encode(fields));

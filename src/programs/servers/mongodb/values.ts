/** BSON values as users write and read them: Extended JSON, plain JavaScript values, and the text of the MongoDB shell. */
import { BsonError, bigintOf, binary, dataOf, double, int64, opened, Raw, TYPE, type Value } from './bson.ts';

const DECIMAL_BIAS = 6_176;
const DECIMAL_DIGITS_MAX = 34;

function decimalText({ bytes }: Raw): string {
  const high = bytes.readBigUInt64LE(8);
  const sign = high >> 63n ? '-' : '';
  if (((high >> 61n) & 3n) === 3n) return ((high >> 58n) & 31n) === 30n ? `${sign}Infinity` : 'NaN';
  const exponent = Number((high >> 49n) & 0x3fffn) - DECIMAL_BIAS;
  const digits = String((BigInt.asUintN(49, high) << 64n) | bytes.readBigUInt64LE());
  if (exponent === 0) return sign + digits;
  if (exponent > 0 || exponent < -DECIMAL_DIGITS_MAX) return `${sign}${digits}E${exponent}`;
  const padded = digits.padStart(1 - exponent, '0');
  return `${sign}${padded.slice(0, exponent)}.${padded.slice(exponent)}`;
}

function decimalOf(text: string): Raw {
  const [, sign, whole, fraction = '', power = '0'] =
    /^([+-]?)(\d+)(?:\.(\d*))?(?:e([+-]?\d{1,4}))?$/i.exec(text) ?? [];
  const digits = BigInt((whole ?? '') + fraction);
  const exponent = Number(power) - fraction.length + DECIMAL_BIAS;
  if (whole === undefined || String(digits).length > DECIMAL_DIGITS_MAX || exponent < 0 || exponent > 12_287)
    throw new BsonError(`${text} is not a finite decimal of at most ${DECIMAL_DIGITS_MAX} digits`);
  const bytes = Buffer.alloc(16);
  bytes.writeBigUInt64LE(BigInt.asUintN(64, digits));
  bytes.writeBigUInt64LE((digits >> 64n) | (BigInt(exponent) << 49n) | (sign === '-' ? 1n << 63n : 0n), 8);
  return new Raw(TYPE.decimal, bytes);
}

function checked(text: unknown, pattern: RegExp, what: string): string {
  if (!pattern.test(String(text))) throw new BsonError(`${JSON.stringify(text)} is not ${what}`);
  return String(text);
}

function dateOf(given: unknown): Raw {
  const ms = new Date(typeof given === 'object' ? Number(Object(given).$numberLong) : (given as string)).getTime();
  if (Number.isNaN(ms)) throw new BsonError(`${JSON.stringify(given)} is not a date`);
  return int64(ms, TYPE.date);
}

const regexOf = (pattern: string, flags: string): Raw => new Raw(TYPE.regex, Buffer.from(`${pattern}\0${flags}\0`));
const INTEGER = /^-?\d+$/;

// biome-ignore lint/suspicious/noExplicitAny: each wrapper has a form of its own
const WRAPPERS: Readonly<Record<string, (inner: any) => Value>> = {
  $oid: (hex) => new Raw(TYPE.objectId, Buffer.from(checked(hex, /^[\da-f]{24}$/i, 'an ObjectId'), 'hex')),
  $date: dateOf,
  $numberInt: (text) => Number(checked(text, INTEGER, 'an integer')),
  $numberLong: (text) => int64(BigInt(checked(text, INTEGER, 'an integer'))),
  $numberDouble: (text) => double(Number(text)),
  $numberDecimal: (text) => decimalOf(String(text)),
  $binary: (inner) => binary(Buffer.from(String(inner?.base64), 'base64'), Number.parseInt(inner?.subType, 16)),
  $uuid: (text) => binary(Buffer.from(checked(text, /^[\da-f-]{36}$/i, 'a UUID').replaceAll('-', ''), 'hex'), 4),
  $regularExpression: (inner) => regexOf(inner?.pattern, inner?.options ?? ''),
  $timestamp: (inner) => int64((BigInt(inner?.t ?? 0) << 32n) | BigInt(inner?.i ?? 0), TYPE.timestamp),
  $minKey: () => new Raw(TYPE.minKey, Buffer.alloc(0)),
  $maxKey: () => new Raw(TYPE.maxKey, Buffer.alloc(0)),
};

/** Takes JavaScript values, Extended JSON such as `{ $oid: '...' }`, and the classes of the driver. Throws a `BsonError`. */
export function fromPlain(given: unknown): Value {
  if (given === undefined || given === null) return null;
  if (typeof given === 'string' || typeof given === 'boolean') return given;
  if (typeof given === 'number') return Object.is(given, given | 0) ? given : double(given);
  if (typeof given === 'bigint') return int64(given);
  if (typeof given !== 'object') throw new BsonError(`a ${typeof given} cannot be stored`);
  if (Array.isArray(given)) return given.map(fromPlain);
  if (given instanceof Date) return dateOf(given.getTime());
  if (given instanceof RegExp) return regexOf(given.source, given.flags.replace(/[^imsu]/g, ''));
  if (given instanceof Uint8Array) return binary(given);
  if ('_bsontype' in given) return fromPlain(Object(given).toExtendedJSON({ relaxed: false }));
  const entries = Object.entries(given).filter(([, each]) => each !== undefined);
  const [[key, inner] = ['', null]] = entries;
  if (entries.length === 1 && Object.hasOwn(WRAPPERS, key)) return WRAPPERS[key]!(inner);
  return new Map(entries.map(([name, each]) => [name, fromPlain(each)]));
}

/** An ObjectId, a UUID and a decimal become text. A long becomes a number, or a bigint if it is too large for that. */
export function toPlain(given: Value): unknown {
  const value = opened(given);
  if (Array.isArray(value)) return value.map(toPlain);
  if (value instanceof Map) return Object.fromEntries([...value].map(([name, each]) => [name, toPlain(each)]));
  if (!(value instanceof Raw)) return value;
  const { type, bytes } = value;
  if (type === TYPE.double) return bytes.readDoubleLE();
  if (type === TYPE.date) return new Date(Number(bigintOf(value)));
  if (type === TYPE.decimal) return decimalText(value);
  if (type === TYPE.long || type === TYPE.timestamp) {
    const exact = bigintOf(value);
    return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
  }
  if (type === TYPE.regex) return `/${bytes.toString('utf8', 0, bytes.length - 1).replace('\0', '/')}`;
  if (type !== TYPE.binary) return bytes.length === 0 ? null : bytes.toString('hex');
  if (bytes[4] !== 4) return Buffer.from(dataOf(value));
  return dataOf(value)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** As `toPlain`, with only the values that JSON has. */
export function toJson(value: Value): unknown {
  const simple = (each: unknown): unknown => {
    if (typeof each === 'bigint') return String(each);
    if (each instanceof Date) return each.toJSON();
    if (each instanceof Buffer) return each.toString('base64');
    if (Array.isArray(each)) return each.map(simple);
    if (each === null || typeof each !== 'object') return each;
    return Object.fromEntries(Object.entries(each).map(([name, inner]) => [name, simple(inner)]));
  };
  return simple(toPlain(value));
}

/** Extended JSON from which `fromPlain` makes the same bytes. The types that MongoDB has deprecated become null. */
export function extendedJson(given: Value): string {
  const value = opened(given);
  if (Array.isArray(value)) return `[${value.map(extendedJson).join(',')}]`;
  if (value instanceof Map)
    return `{${[...value].map(([name, each]) => `${JSON.stringify(name)}:${extendedJson(each)}`).join(',')}}`;
  return JSON.stringify(value instanceof Raw ? wrapped(value) : value);
}

function wrapped(value: Raw): unknown {
  const { type, bytes } = value;
  const plain = toJson(value);
  if (type === TYPE.objectId) return { $oid: plain };
  if (type === TYPE.date) return { $date: plain };
  if (type === TYPE.long) return { $numberLong: String(plain) };
  if (type === TYPE.decimal) return { $numberDecimal: plain };
  if (type === TYPE.double)
    return Number.isFinite(plain) && !Number.isInteger(plain)
      ? plain
      : { $numberDouble: Object.is(plain, -0) ? '-0' : String(plain) };
  if (type === TYPE.binary)
    return { $binary: { base64: dataOf(value).toString('base64'), subType: bytes.toString('hex', 4, 5) } };
  if (type === TYPE.timestamp) return { $timestamp: { t: bytes.readUInt32LE(4), i: bytes.readUInt32LE() } };
  if (type === TYPE.minKey || type === TYPE.maxKey) return type === TYPE.minKey ? { $minKey: 1 } : { $maxKey: 1 };
  const [pattern, options] = bytes.toString().split('\0');
  return type === TYPE.regex ? { $regularExpression: { pattern, options } } : null;
}

const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
const keyText = (name: string): string => (/^[\w$]+$/.test(name) ? name : quoted(name));

/** As the shell shows it, on one line. */
export function textOf(given: Value | undefined): string {
  const value = opened(given ?? null);
  if (Array.isArray(value)) return `[${value.map(textOf).join(', ')}]`;
  if (value instanceof Map)
    return `{${[...value].map(([name, each]) => `${keyText(name)}: ${textOf(each)}`).join(', ')}}`;
  if (!(value instanceof Raw)) return typeof value === 'string' ? quoted(value) : String(value);
  if (value.type === TYPE.binary && value.bytes[4] !== 4) return `<${dataOf(value).length} bytes>`;
  const plain = toJson(value);
  const isQuoted = value.type === TYPE.objectId || value.type === TYPE.date || value.type === TYPE.binary;
  return isQuoted ? quoted(String(plain)) : String(plain);
}

/** The same without the values. A key with a long number in it is taken for an id. */
export function patternOf(value: Value | undefined): string {
  if (Array.isArray(value)) {
    const patterns = [...new Set(value.map(patternOf))];
    return patterns.every((each) => each === '?') ? '?' : `[${patterns.join(', ')}]`;
  }
  if (!(value instanceof Map)) return '?';
  const anonymous = (name: string): string => name.replace(/(?<=^|\.)(\d+|(?=[^.]*\d)[\w-]{12,})(?=\.|$)/g, '*');
  return `{${[...value].map(([name, each]) => `${keyText(anonymous(name))}: ${patternOf(each)}`).join(', ')}}`;
}

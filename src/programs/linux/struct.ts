/**
 * Declares C structures with the names of their fields, and lays them out as a compiler for x86-64 does. The libraries for
 * this read a `long` as a BigInt, which would cost more than most system calls do.
 */

export interface CType<Value> {
  readonly size: number;
  readonly alignment: number;
  read(bytes: Buffer, offset: number): Value;
  write(bytes: Buffer, offset: number, value: Value): void;
}

export interface Struct<Fields> extends CType<Fields> {
  readonly offsetOf: Readonly<Record<keyof Fields, number>>;
  /** Fields that are left out are zero. */
  encode(fields: Partial<Fields>): Buffer;
}

export type ValueOf<Type> = Type extends CType<infer Value> ? Value : never;

const TWO_TO_32 = 4_294_967_296;

export const roundUp = (value: number, unit: number): number => Math.ceil(value / unit) * unit;

/** Exact up to 2^53, which holds every address, size and time that matters here. */
export function readLong(bytes: Buffer, offset: number): number {
  return bytes.readUInt32LE(offset) + bytes.readInt32LE(offset + 4) * TWO_TO_32;
}

export function writeLong(bytes: Buffer, offset: number, value: number): void {
  bytes.writeInt32LE(value | 0, offset);
  bytes.writeInt32LE(Math.floor(value / TWO_TO_32) | 0, offset + 4);
}

function scalar<Value>(size: number, read: CType<Value>['read'], write: CType<Value>['write']): CType<Value> {
  return { size, alignment: size, read, write };
}

const unsigned = (size: number): CType<number> =>
  scalar(
    size,
    (bytes, offset) => bytes.readUIntLE(offset, size),
    (bytes, offset, value) => bytes.writeUIntLE(value, offset, size),
  );

export const [u8, u16, u32] = [unsigned(1), unsigned(2), unsigned(4)];
export const int: CType<number> = scalar(
  4,
  (bytes, offset) => bytes.readInt32LE(offset),
  (bytes, offset, value) => bytes.writeInt32LE(value | 0, offset),
);
export const long: CType<number> = scalar(8, readLong, writeLong);
export const pointer: CType<number> = { ...long };
/** For a field of which all 64 bits matter. */
export const u64: CType<bigint> = scalar(
  8,
  (bytes, offset) => bytes.readBigUInt64LE(offset),
  (bytes, offset, value) => bytes.writeBigUInt64LE(value, offset),
);

/** An array of `char` that holds a string and its NUL. */
export const chars = (size: number): CType<string> => ({
  size,
  alignment: 1,
  read: (bytes, offset) => bytes.toString('utf8', offset, offset + size).split('\0')[0]!,
  write: (bytes, offset, text) => bytes.write(text, offset, size - 1),
});

export const array = <Value>(type: CType<Value>, length: number): CType<Value[]> => ({
  size: type.size * length,
  alignment: type.alignment,
  read: (bytes, offset) => Array.from({ length }, (_, index) => type.read(bytes, offset + index * type.size)),
  write(bytes, offset, values) {
    for (const [index, value] of values.entries()) type.write(bytes, offset + index * type.size, value);
  },
});

/** `fullSize` is for a structure that ends with padding, or with fields that are not declared because they stay zero. */
export function struct<Fields extends object>(
  types: { readonly [Name in keyof Fields]: CType<Fields[Name]> },
  fullSize?: number,
): Struct<Fields> {
  const offsetOf = {} as Record<keyof Fields, number>;
  let end = 0;
  const members = (Object.keys(types) as (keyof Fields)[]).map((name) => {
    const type = types[name];
    offsetOf[name] = roundUp(end, type.alignment);
    end = offsetOf[name] + type.size;
    return { name, type, offset: offsetOf[name] };
  });
  const alignment = Math.max(...members.map(({ type }) => type.alignment));
  const size = fullSize ?? roundUp(end, alignment);

  function read(bytes: Buffer, start: number): Fields {
    const fields = {} as Fields;
    for (const { name, type, offset } of members) fields[name] = type.read(bytes, start + offset);
    return fields;
  }

  function write(bytes: Buffer, start: number, fields: Partial<Fields>): Buffer {
    for (const { name, type, offset } of members) {
      const value = fields[name];
      if (value !== undefined) type.write(bytes, start + offset, value);
    }
    return bytes;
  }

  // Unlike `Buffer.alloc`, this takes small buffers from a pool.
  const encode = (fields: Partial<Fields>): Buffer => write(Buffer.allocUnsafe(size).fill(0), 0, fields);
  return { size, alignment, offsetOf, read, write, encode };
}

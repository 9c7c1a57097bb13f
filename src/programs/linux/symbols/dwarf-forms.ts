/** How DWARF 2 to 5 encode the values of attributes. The numbers are those of section 7.5 of the standard. */
import { inflateSync, zstdDecompressSync } from 'node:zlib';
import { UnreadableDwarf } from './binutils.ts';
import type { Elf } from './elf.ts';

const [SHF_COMPRESSED, ELFCOMPRESS_ZSTD, CHDR_BYTES, ZDEBUG_HEADER_BYTES] = [0x800, 2, 24, 12];

/** A section such as `info`, uncompressed. It is empty if the file has none. */
export function debugSection(elf: Elf, name: string): Buffer {
  if (elf.sections.has(`.zdebug_${name}`))
    return inflateSync(elf.section(`.zdebug_${name}`).subarray(ZDEBUG_HEADER_BYTES));
  const section = elf.sections.get(`.debug_${name}`);
  const bytes = elf.read(section);
  if (section === undefined || (section.flags & SHF_COMPRESSED) === 0) return bytes;
  const decompress = bytes.readUInt32LE(0) === ELFCOMPRESS_ZSTD ? zstdDecompressSync : inflateSync;
  return decompress(bytes.subarray(CHDR_BYTES));
}

export class Cursor {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  /** Only the low six bytes count, which hold any address or offset. */
  fixed(length: number): number {
    this.at += length;
    return length === 0 ? 1 : this.bytes.readUIntLE(this.at - length, Math.min(length, 6));
  }

  /** A number in unsigned LEB128. */
  varying(): number {
    let value = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.bytes.readUInt8(this.at++);
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
  }

  /** A number in signed LEB128. */
  signed(): number {
    const from = this.at;
    const value = this.varying();
    return this.bytes[this.at - 1]! & 64 ? value - 128 ** (this.at - from) : value;
  }
}

/** `elsewhere` refers to another file or to a type unit, and those are not read. */
export type Meaning = 'number' | 'block' | 'text' | 'string' | 'string-index' | 'in-unit' | 'elsewhere';
const VARYING = -1;
export const IMPLICIT_CONSTANT = 0x21;

/** By form: what its value means, and its bytes. For a block they are the bytes of its length. */
// biome-ignore format: a table
const FORMS: Readonly<Record<number, readonly [Meaning, number]>> = {
  1: ['number', 8], 3: ['block', 2], 4: ['block', 4], 5: ['number', 2], 6: ['number', 4], 7: ['number', 8],
  8: ['text', 0], 9: ['block', VARYING], 10: ['block', 1], 11: ['number', 1], 12: ['number', 1],
  13: ['number', VARYING], 14: ['string', 4], 15: ['number', VARYING], 16: ['number', 4], 17: ['in-unit', 1],
  18: ['in-unit', 2], 19: ['in-unit', 4], 20: ['in-unit', 8], 21: ['in-unit', VARYING], 23: ['number', 4],
  24: ['block', VARYING], 25: ['number', 0], 26: ['string-index', VARYING], 27: ['number', VARYING],
  28: ['elsewhere', 4], 29: ['elsewhere', 4], 30: ['number', 16], 31: ['elsewhere', 4], 32: ['elsewhere', 8],
  33: ['number', 0], 34: ['number', VARYING], 35: ['number', VARYING], 36: ['elsewhere', 8],
  37: ['string-index', 1], 38: ['string-index', 2], 39: ['string-index', 3], 40: ['string-index', 4],
  41: ['number', 1], 42: ['number', 2], 43: ['number', 3], 44: ['number', 4],
};

export function formOf(form: number): readonly [Meaning, number] {
  if (FORMS[form] === undefined) throw new UnreadableDwarf(`the form 0x${form.toString(16)} is not supported`);
  return FORMS[form];
}

/** Moves past a value. Returns its number, or for a text and a block the offset of the first byte. */
export function readValue(cursor: Cursor, meaning: Meaning, bytes: number): number {
  if (meaning === 'text') {
    const start = cursor.at;
    cursor.at = cursor.bytes.indexOf(0, start) + 1 || cursor.bytes.length;
    return start;
  }
  const value = bytes === VARYING ? cursor.varying() : cursor.fixed(bytes);
  if (meaning !== 'block') return value;
  cursor.at += value;
  return cursor.at - value;
}

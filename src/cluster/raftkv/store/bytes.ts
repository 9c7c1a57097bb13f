import type { ByteSlab } from '../../../sim/slab.ts';
import { crc32c } from '../../storage/checksum.ts';
import { read32, write32 } from '../../storage/record.ts';

export const CRC_BYTES = 4;

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();

/** `spareBytes` are left free behind the text. */
export function toJson(value: unknown, slab: ByteSlab, spareBytes = 0): Uint8Array {
  const text = JSON.stringify(value);
  const bytes = slab.take(text.length + spareBytes);
  const { read, written } = ENCODER.encodeInto(text, bytes);
  return read === text.length && written === read ? bytes : ENCODER.encode(text + ' '.repeat(spareBytes));
}

/** Only for bytes that a checksum vouches for. */
export function fromJson<Value>(bytes: Uint8Array): Value {
  return JSON.parse(DECODER.decode(bytes));
}

/** Ends `bytes[start, end)` with the checksum of the rest. */
export function seal(bytes: Uint8Array, start: number, end: number): void {
  write32(bytes, end - CRC_BYTES, crc32c(bytes, start, end - CRC_BYTES));
}

export function isSealed(bytes: Uint8Array, start: number, end: number): boolean {
  if (end > bytes.length || end - start <= CRC_BYTES) return false;
  return read32(bytes, end - CRC_BYTES) === crc32c(bytes, start, end - CRC_BYTES);
}

/** The content of a file that is written as a whole. */
export function sealedJson(value: unknown, slab: ByteSlab): Uint8Array {
  const bytes = toJson(value, slab, CRC_BYTES);
  seal(bytes, 0, bytes.length);
  return bytes;
}

/** null for a file that is damaged, cut short or unreadable. */
export function unsealedJson<Value>(bytes: Uint8Array | null): Value | null {
  return bytes !== null && isSealed(bytes, 0, bytes.length) ? fromJson(bytes.subarray(0, -CRC_BYTES)) : null;
}

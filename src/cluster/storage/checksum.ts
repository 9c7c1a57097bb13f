import { copiedWords, wordView } from '../../sim/words.ts';
import type { Sum } from './prepare.ts';

/**
 * The two digests of the log: CRC-32C finds damage, and a 128-bit hash identifies an entry and links it to its
 * predecessor (R29). Neither depends on the byte order of the machine.
 */

/** Reversed Castagnoli polynomial (RFC 3720, section 12.1). */
const CASTAGNOLI = 0x82f63b78;
const TABLE = crcTables();
/** From here on a view of words saves more than it costs. */
const VIEW_BYTES_MIN = 112;

/** Tables for sixteen bytes a step: `table[n * 256 + b]` is the remainder of byte `b` followed by `n` zero bytes. */
function crcTables(): Int32Array {
  const table = new Int32Array(16 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ CASTAGNOLI;
    table[byte] = crc;
  }
  for (let index = 256; index < table.length; index++) {
    const before = table[index - 256]!;
    table[index] = (before >>> 8) ^ table[before & 255]!;
  }
  return table;
}

/** The remainder of a word that `zeros` zero bytes follow. */
function remainderOf(word: number, zeros: number): number {
  const t = TABLE;
  const at = zeros * 256;
  return (
    t[at + 768 + (word & 255)]! ^
    t[at + 512 + ((word >>> 8) & 255)]! ^
    t[at + 256 + ((word >>> 16) & 255)]! ^
    t[at + (word >>> 24)]!
  );
}

/** CRC-32C of `bytes[start, end)` as an unsigned 32-bit integer. Who has the `wordView` of the bytes gives it. */
export function crc32c(
  bytes: Uint8Array,
  start: number,
  end: number,
  words: Int32Array | null = end - start >= VIEW_BYTES_MIN ? wordView(bytes) : null,
): number {
  const t = TABLE;
  let crc = -1;
  let at = start;
  if (words !== null && (start & 3) === 0) {
    for (; at + 16 <= end; at += 16) {
      const word = at >> 2;
      const rest =
        remainderOf(words[word + 1]!, 8) ^ remainderOf(words[word + 2]!, 4) ^ remainderOf(words[word + 3]!, 0);
      crc = rest ^ remainderOf(crc ^ words[word]!, 12);
    }
  }
  for (; at + 16 <= end; at += 16) {
    const rest =
      t[2816 + bytes[at + 4]!]! ^
      t[2560 + bytes[at + 5]!]! ^
      t[2304 + bytes[at + 6]!]! ^
      t[2048 + bytes[at + 7]!]! ^
      t[1792 + bytes[at + 8]!]! ^
      t[1536 + bytes[at + 9]!]! ^
      t[1280 + bytes[at + 10]!]! ^
      t[1024 + bytes[at + 11]!]! ^
      t[768 + bytes[at + 12]!]! ^
      t[512 + bytes[at + 13]!]! ^
      t[256 + bytes[at + 14]!]! ^
      t[bytes[at + 15]!]!;
    crc =
      rest ^
      t[3840 + ((crc ^ bytes[at]!) & 255)]! ^
      t[3584 + (((crc >>> 8) ^ bytes[at + 1]!) & 255)]! ^
      t[3328 + (((crc >>> 16) ^ bytes[at + 2]!) & 255)]! ^
      t[3072 + ((crc >>> 24) ^ bytes[at + 3]!)]!;
  }
  for (; at < end; at++) crc = (crc >>> 8) ^ t[(crc ^ bytes[at]!) & 255]!;
  return ~crc >>> 0;
}

/**
 * A 128-bit digest of `bytes[start, end)`, seeded by another digest. {@link hash128} is the one in use; SHA-256 over
 * (seed, bytes), cut to 128 bits, has the same form.
 */
export type Digest128 = (bytes: Uint8Array, start: number, end: number, seed: Sum, view?: Int32Array | null) => Sum;

const C1 = 0x239b961b;
const C2 = 0xab0e9789 | 0;
const C3 = 0x38b34ae5;
const C4 = 0xa1e38b93 | 0;

function avalanche(h: number): number {
  h ^= h >>> 16;
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * Four 32-bit lanes over blocks of 16 bytes, in the manner of MurmurHash3_x86_128 (Austin Appleby, public domain
 * algorithm) with a 128-bit seed. The rest of less than a block is mixed into the lanes without their rotation step,
 * and the length enters at the end, so inputs that differ in trailing zeros differ in digest. Not cryptographic: nobody
 * forges entries in this simulation.
 */
export function hash128(
  bytes: Uint8Array,
  start: number,
  end: number,
  seed: Sum,
  view: Int32Array | null = wordView(bytes),
): Sum {
  let a = seed.a | 0;
  let b = seed.b | 0;
  let c = seed.c | 0;
  let d = seed.d | 0;
  const count = (Math.max(0, Math.min(end, bytes.length) - start) >>> 4) * 4;
  const isViewed = view !== null && (start & 3) === 0;
  const words = isViewed ? view : copiedWords(bytes, start, start + count * 4);
  for (let at = isViewed ? start >> 2 : 0, last = at + count; at < last; at += 4) {
    const k1 = Math.imul(words[at]!, C1);
    a ^= Math.imul((k1 << 15) | (k1 >>> 17), C2);
    a = (Math.imul((((a << 19) | (a >>> 13)) + b) | 0, 5) + 0x561ccd1b) | 0;
    const k2 = Math.imul(words[at + 1]!, C2);
    b ^= Math.imul((k2 << 16) | (k2 >>> 16), C3);
    b = (Math.imul((((b << 17) | (b >>> 15)) + c) | 0, 5) + 0x0bcaa747) | 0;
    const k3 = Math.imul(words[at + 2]!, C3);
    c ^= Math.imul((k3 << 17) | (k3 >>> 15), C4);
    c = (Math.imul((((c << 15) | (c >>> 17)) + d) | 0, 5) + 0x96cd1c35) | 0;
    const k4 = Math.imul(words[at + 3]!, C4);
    d ^= Math.imul((k4 << 18) | (k4 >>> 14), C1);
    d = (Math.imul((((d << 13) | (d >>> 19)) + a) | 0, 5) + 0x32ac3b17) | 0;
  }
  const i = start + count * 4;
  if (i < end) {
    const k1 = Math.imul(partial(bytes, i, end), C1);
    const k2 = Math.imul(partial(bytes, i + 4, end), C2);
    const k3 = Math.imul(partial(bytes, i + 8, end), C3);
    const k4 = Math.imul(partial(bytes, i + 12, end), C4);
    a ^= Math.imul((k1 << 15) | (k1 >>> 17), C2);
    b ^= Math.imul((k2 << 16) | (k2 >>> 16), C3);
    c ^= Math.imul((k3 << 17) | (k3 >>> 15), C4);
    d ^= Math.imul((k4 << 18) | (k4 >>> 14), C1);
  }
  return finish(a, b, c, d, (end - start) | 0);
}

/** Up to four bytes from `i` on as a little-endian word, zeros beyond `end`. */
function partial(bytes: Uint8Array, i: number, end: number): number {
  let word = 0;
  for (let n = 0; n < 4 && i + n < end; n++) word |= bytes[i + n]! << (8 * n);
  return word;
}

function finish(a: number, b: number, c: number, d: number, sizeBytes: number): Sum {
  a ^= sizeBytes;
  b ^= sizeBytes;
  c ^= sizeBytes;
  d ^= sizeBytes;
  a = (a + b + c + d) | 0;
  b = avalanche((b + a) | 0);
  c = avalanche((c + a) | 0);
  d = avalanche((d + a) | 0);
  a = (avalanche(a) + b + c + d) | 0;
  return { a, b: (b + a) | 0, c: (c + a) | 0, d: (d + a) | 0 };
}

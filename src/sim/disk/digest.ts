/** From this length on a view of words pays for its allocation. All ways give the same digest. */
const VIEW_BYTES_MIN = 96;
const LITTLE_ENDIAN = new Uint8Array(new Int32Array([1]).buffer)[0] === 1;

/**
 * A 32-bit digest of written bytes for the trace hash: two lanes, eight bytes a step, little-endian words. It tells
 * runs apart; it protects nothing.
 */
export function digestBytes(bytes: Uint8Array): number {
  const length = bytes.length;
  let x = 0x9e3779b1 ^ length;
  let y = 0x85ebca77 | 0;
  let at = 0;
  if (length >= VIEW_BYTES_MIN && (bytes.byteOffset & 3) === 0 && LITTLE_ENDIAN) {
    const words = new Int32Array(bytes.buffer, bytes.byteOffset, (length >>> 3) * 2);
    for (let index = 0; index < words.length; index += 2) {
      x = Math.imul(x ^ words[index]!, 0x27d4eb2f);
      y = Math.imul(y ^ words[index + 1]!, 0x165667b1);
      x ^= x >>> 15;
      y ^= y >>> 13;
    }
    at = words.length * 4;
  } else {
    for (; at + 8 <= length; at += 8) {
      x = Math.imul(x ^ word(bytes, at), 0x27d4eb2f);
      y = Math.imul(y ^ word(bytes, at + 4), 0x165667b1);
      x ^= x >>> 15;
      y ^= y >>> 13;
    }
  }
  for (; at < length; at++) x = Math.imul(x ^ bytes[at]!, 0x27d4eb2f) ^ (y >>> 11);
  x = Math.imul(x ^ ((y << 16) | (y >>> 16)), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

function word(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}

import { wordsOf } from '../words.ts';

/**
 * A 32-bit digest of written bytes for the trace hash: four lanes that do not wait for one another, sixteen bytes a
 * step, little-endian words. It tells runs apart; it protects nothing.
 */
export function digestBytes(bytes: Uint8Array, words: Int32Array = wordsOf(bytes)): number {
  const length = bytes.length;
  const count = (length >>> 4) * 4;
  let a = 0x9e3779b1 ^ length;
  let b = 0x85ebca77 | 0;
  let c = 0xc2b2ae3d | 0;
  let d = 0x27d4eb2f;
  for (let index = 0; index < count; index += 4) {
    a = Math.imul(a ^ words[index]!, 0x27d4eb2f);
    b = Math.imul(b ^ words[index + 1]!, 0x165667b1);
    c = Math.imul(c ^ words[index + 2]!, 0x9e3779b1);
    d = Math.imul(d ^ words[index + 3]!, 0x85ebca77);
    a ^= a >>> 15;
    b ^= b >>> 13;
    c ^= c >>> 15;
    d ^= d >>> 13;
  }
  let x = Math.imul(a ^ ((b << 16) | (b >>> 16)), 0xc2b2ae35);
  x = Math.imul((x ^ (x >>> 16)) + c, 0x85ebca6b);
  x = Math.imul((x ^ (x >>> 13)) + d, 0xc2b2ae35);
  for (let at = count * 4; at < length; at++) x = Math.imul(x ^ bytes[at]!, 0x27d4eb2f) ^ (x >>> 11);
  return x ^ (x >>> 16);
}

const LITTLE_ENDIAN = new Uint8Array(new Int32Array([1]).buffer)[0] === 1;
const COPIED_BYTES_MAX = 2_048;

/**
 * The whole 16-byte blocks of `bytes[start, end)` as little-endian words: a view where the bytes lie so, else a copy.
 * Loops over words take a quarter of the reads and bounds checks of loops over bytes.
 */
export function blockWords(bytes: Uint8Array, start: number, end: number): Int32Array {
  const count = (Math.max(0, Math.min(end, bytes.length) - start) >>> 4) * 4;
  // V8 keeps up to 64 bytes inside the array, and asking for its buffer would move them out.
  if (LITTLE_ENDIAN && count > 0 && bytes.length > 64 && ((bytes.byteOffset + start) & 3) === 0) {
    return new Int32Array(bytes.buffer, bytes.byteOffset + start, count);
  }
  const words = new Int32Array(count);
  for (let index = 0; index < count; index++) words[index] = wordAt(bytes, start + 4 * index);
  return words;
}

/** The little-endian word at a place. Signed, because V8 puts numbers from 2^31 on into the heap. */
export function wordAt(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}

/** {@link blockWords} of one array after another. Short ones are copied, which costs half as much as a view. */
export class WordReader {
  private readonly words = new Int32Array(COPIED_BYTES_MAX / 4);
  private readonly bytes = new Uint8Array(this.words.buffer);

  /** Holds until the next call, and may go on beyond the words of `bytes`. */
  wordsOf(bytes: Uint8Array): Int32Array {
    if (!LITTLE_ENDIAN || bytes.length > COPIED_BYTES_MAX) return blockWords(bytes, 0, bytes.length);
    this.bytes.set(bytes);
    return this.words;
  }
}

/** A word as eight hexadecimal digits. In halves, because V8 prints numbers from 2^31 on by floating-point division. */
export function wordText(word: number): string {
  return (word >>> 16).toString(16).padStart(4, '0') + (word & 0xffff).toString(16).padStart(4, '0');
}

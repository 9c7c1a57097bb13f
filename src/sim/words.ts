const LITTLE_ENDIAN = new Uint8Array(new Int32Array([1]).buffer)[0] === 1;
const COPIED_BYTES_MAX = 2_048;

/**
 * The same memory as little-endian words, or null where it does not lie so. Loops over words take a quarter of the reads
 * and bounds checks of loops over bytes; the view costs as much as sixty bytes do.
 */
export function wordView(bytes: Uint8Array): Int32Array | null {
  // V8 keeps up to 64 bytes inside the array, and asking for its buffer would move them out.
  if (!LITTLE_ENDIAN || bytes.length <= 64 || (bytes.byteOffset & 3) !== 0) return null;
  return new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length >>> 2);
}

/** The whole words of `bytes[start, end)`, copied. */
export function copiedWords(bytes: Uint8Array, start: number, end: number): Int32Array {
  const words = new Int32Array(Math.max(0, end - start) >>> 2);
  for (let index = 0; index < words.length; index++) words[index] = wordAt(bytes, start + 4 * index);
  return words;
}

/** The whole words of `bytes`: a view where they lie so, else a copy. */
export function wordsOf(bytes: Uint8Array): Int32Array {
  return wordView(bytes) ?? copiedWords(bytes, 0, bytes.length);
}

/** The little-endian word at a place. Signed, because V8 puts numbers from 2^31 on into the heap. */
export function wordAt(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}

/** {@link wordsOf} of one array after another. Short ones are copied, which costs half as much as a view. */
export class WordReader {
  private readonly words = new Int32Array(COPIED_BYTES_MAX / 4);
  private readonly bytes = new Uint8Array(this.words.buffer);

  /** Holds until the next call, and may go on beyond the words of `bytes`. */
  wordsOf(bytes: Uint8Array): Int32Array {
    if (!LITTLE_ENDIAN || bytes.length > COPIED_BYTES_MAX) return wordsOf(bytes);
    this.bytes.set(bytes);
    return this.words;
  }
}

/** A word as eight hexadecimal digits. In halves, because V8 prints numbers from 2^31 on by floating-point division. */
export function wordText(word: number): string {
  return (word >>> 16).toString(16).padStart(4, '0') + (word & 0xffff).toString(16).padStart(4, '0');
}

import { expect, test } from 'vitest';
import { digestBytes } from '../../src/sim/disk/digest.ts';
import { copiedWords, WordReader, wordsOf } from '../../src/sim/words.ts';

const bytes = Uint8Array.from({ length: 203 }, (_none, at) => at * 37);

test.each([0, 1, 2, 3, 4, 150, 200])('words from byte %i on are little-endian', (start) => {
  const view = new DataView(bytes.buffer, start);
  const length = Math.floor(view.byteLength / 4);
  const expected = Int32Array.from({ length }, (_none, index) => view.getInt32(index * 4, true));
  expect(copiedWords(bytes, start, bytes.length)).toEqual(expected);
  expect(wordsOf(bytes.subarray(start))).toEqual(expected);
});

test('every byte of a write enters its digest', () => {
  const digests = [...bytes].map((byte, at) => digestBytes(bytes.with(at, byte ^ 0x80)));
  expect(new Set([digestBytes(bytes), ...digests]).size).toBe(bytes.length + 1);
});

test('a reader gives the same digests, whatever it has read before', () => {
  const reader = new WordReader();
  for (const length of [5_000, 2_049, 2_048, 203, 16, 15, 0, 203]) {
    const some = Uint8Array.from({ length: length + 1 }, (_none, at) => at * 37 + length).subarray(1);
    expect(digestBytes(some, reader.wordsOf(some))).toBe(digestBytes(some));
  }
});

import { expect, it } from 'vitest';
import { ByteSlab } from '../../src/sim/slab.ts';

const SIZES = [0, 1, 8, 9, 136, 200, 8_192, 8_193, 100_000];

it('hands out zeroed arrays that share no byte, whatever was written into the others', () => {
  const slab = new ByteSlab();
  const taken = Array.from({ length: 500 }, (_, at) => {
    const bytes = slab.take(SIZES[(at * 7) % SIZES.length] as number);
    expect(bytes.every((byte) => byte === 0)).toBe(true);
    return bytes.fill(1 + (at % 255));
  });
  for (const [at, bytes] of taken.entries()) {
    expect(bytes.length).toBe(SIZES[(at * 7) % SIZES.length]);
    expect(bytes.byteOffset % 8).toBe(0);
    expect(bytes.every((byte) => byte === 1 + (at % 255))).toBe(true);
  }
});

import { expect, test } from 'vitest';
import type { DiskOp } from '../../src/sim/api.ts';
import { SpareBuffers } from '../../src/sim/disk/spare-buffers.ts';
import { drain } from '../support/core.ts';
import { filled, prepared, writeNow } from '../support/disk.ts';

const S = 4096;

function reading() {
  const bench = prepared(2);
  const { core, disk } = bench;
  Object.assign(core, { spareBuffers: new SpareBuffers() });
  const read = (file: string): DiskOp => {
    disk.read(1, file, 0, 2 * S, 0, 0);
    return drain(core, disk).at(-1)!;
  };
  return { bench, read };
}

test('a read has the memory of one that was released, and nothing of its content', () => {
  const { bench, read } = reading();
  const first = read('zone');
  const memory = first.bytes;
  first.release?.();
  bench.disk.createFile('holes', 2 * S);
  writeNow(bench, 'holes', S + 8, filled(4, 9));
  const { bytes } = read('holes');
  expect(bytes).toBe(memory);
  expect(bytes).toEqual(new Uint8Array(2 * S).fill(9, S + 8, S + 12));
});

test('no two reads share memory, however often one was released', () => {
  const { read } = reading();
  const first = read('zone');
  first.release?.();
  first.release?.();
  expect(new Set([read('zone'), read('zone'), read('zone')].map(({ bytes }) => bytes)).size).toBe(3);
});

test('only the newest 16 MiB are kept, and a buffer that was taken makes room', () => {
  const spare = new SpareBuffers();
  const sizes = [1, 2, 3, 4, 5, 6].map((index) => (4 << 20) - index);
  for (const size of sizes.slice(0, 5)) spare.give(new Uint8Array(size));
  expect(spare.take(sizes[4])).toHaveLength(sizes[4]);
  spare.give(new Uint8Array(sizes[5]));
  expect(sizes.map((size) => spare.take(size) !== null)).toEqual([false, true, true, true, false, true]);
});

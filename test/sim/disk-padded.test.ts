import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DiskContext } from '../../src/sim/disk/context.ts';
import type { FileImage } from '../../src/sim/disk/damage.ts';
import { PaddedBytes, plainBytes } from '../../src/sim/padded.ts';
import { drain } from '../support/core.ts';
import { bench, type DiskBench, filled } from '../support/disk.ts';

const FILE = 'zone';
const SIZE = 16_384;

/** A disk whose every buffer is a whole sector of its own, and that is given every zero. */
function spacious(seed: number, sectorBytes: number): DiskBench {
  const made = bench(seed, { sectorBytes });
  const { pool } = (made.disk as unknown as { context: DiskContext }).context;
  pool.take = (lengthBytes) => filled(sectorBytes, lengthBytes === 0 ? 0 : 0xee);
  pool.release = () => {};
  const write = made.disk.write.bind(made.disk);
  made.disk.write = (life, file, at, bytes, token, tag) => write(life, file, at, plainBytes(bytes), token, tag);
  return made;
}

type Step = (b: DiskBench, images: FileImage[]) => unknown;

const length = fc.oneof(fc.constantFrom(0, 128, 256, 512), fc.nat(200), fc.nat(4_096));
const value = fc.integer({ min: 1, max: 200 });
const sector = fc.nat(3);
const place = fc.tuple(sector, fc.constantFrom(0, 0, 0, 100, 700)).map(([unit, within]) => unit * 2_048 + within);

const plain = fc.tuple(place, length, value).map(([at, count, byte]): Step => {
  return ({ disk }) => disk.write(1, FILE, at, filled(count, byte), 0, 0);
});
const padded = fc.tuple(place, fc.array(length, { maxLength: 2 }), value).map(([at, counts, byte]): Step => {
  const pieces = counts.map((count) => filled(count, byte));
  return ({ disk }) => disk.write(1, FILE, at, new PaddedBytes(pieces, 4_096), 0, 0);
});
const work = fc.constantFrom<Step>(
  ({ disk }) => disk.fsync(1, FILE, 0, 0),
  ({ core, disk }) => drain(core, disk).map(({ error }) => error),
);
const faultsAt = (index: number): Step[] => [
  ({ disk }) => disk.powerLoss('power', index === 0 ? 'unreadable' : 'mix'),
  ({ disk }) => disk.faults.rot('rot', FILE, index, 2_400),
  ({ disk }) => disk.faults.zeroSector('zero', FILE, index),
  ({ disk }) => disk.faults.tearNextWrite('tear'),
  ({ disk }) => disk.faults.loseNextWrite('lose'),
  ({ disk }) => disk.faults.shortenNextWrite('short', '', 40),
  ({ disk }) => disk.faults.misdirectNextWrite('astray', 1 + index),
  ({ disk }) => disk.faults.failNextFsync('fail', '', index < 2 ? 'btrfs' : 'ext4'),
  ({ disk }) => disk.faults.lieFsync('lie', 1),
  ({ disk }) => disk.faults.keepHistory(FILE),
  ({ disk }) => disk.dropCaches(),
  ({ disk }, images) => images.push(disk.faults.snapshotFile(FILE)!),
  ({ disk }, [image]) => image !== undefined && disk.faults.rollBackFile('back', image),
];
const fault = sector.chain((index) => fc.constantFrom(...faultsAt(index)));

test.each([512, 1_536, 4_096])(
  'zeros that are not stored show nowhere, under any fault (sectors of %i)',
  async (bytes) => {
    const steps = fc.array(fc.oneof(plain, padded, work, work, fault), { maxLength: 50, size: 'max' });
    const property = fc.property(fc.integer(), steps, (seed, list) => {
      const [own, reference] = [bench(seed, { sectorBytes: bytes }), spacious(seed, bytes)].map((b) => {
        const { core, disk, fired } = b;
        const images: FileImage[] = [];
        disk.createFile(FILE, SIZE);
        disk.syncAll();
        return (step: Step) => [
          step(b, images),
          disk.peekCached(FILE, 0, SIZE),
          disk.peekDurable(FILE, 0, SIZE, filled(SIZE, 0xdd)),
          [core.nowUs, core.ledger.entries, fired],
        ];
      });
      for (const step of list) deepStrictEqual(own!(step), reference!(step));
    });
    await fc.assert(property, { seed: 12, numRuns: 300 });
  },
);

test('every piece of a padded write, its place and the padding enter the trace', () => {
  const hashOf = (values: number[], unitBytes: number): string => {
    const { core } = bench();
    const pieces = values.map((byte) => filled(8, byte));
    core.trace.foldWrite(0, 0, 0, 0, new PaddedBytes(pieces, unitBytes));
    return core.trace.hash();
  };
  const hashes = [hashOf([1, 2], 512), hashOf([1, 3], 512), hashOf([3, 2], 512), hashOf([2, 1], 512)];
  expect(new Set([...hashes, hashOf([1, 2], 1_024)]).size).toBe(5);
});

test('a piece that is longer than its unit is refused', () => {
  expect(() => new PaddedBytes([filled(513, 1)], 512)).toThrow('a piece of 513 bytes does not fit a unit of 512');
});

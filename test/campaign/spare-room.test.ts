import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeIfRoom } from '../../src/campaign/storage/spare-room.ts';
import { scratch } from '../support/scratch.ts';

const fileIn = (folder: string, name: string, bytes = 1) => ({
  path: join(folder, name),
  bytes,
  write: () => writeFileSync(join(folder, name), 'x'),
});

it('no file of a pack is written unless all of them fit', () => {
  const folder = scratch();
  expect(writeIfRoom('pack', [fileIn(folder, 'a'), fileIn(folder, 'b', Number.MAX_SAFE_INTEGER)])).toBe(false);
  expect(readdirSync(folder)).toEqual([]);
  expect(writeIfRoom('pack', [fileIn(folder, 'a')])).toBe(true);
});

it('a pack that meets a quota gives its room back, and any other error is reported', () => {
  const folder = scratch();
  const failing = (code: string) => ({
    ...fileIn(folder, 'b'),
    write() {
      throw Object.assign(new Error(code), { code });
    },
  });
  expect(writeIfRoom('pack', [fileIn(folder, 'a'), failing('EDQUOT')])).toBe(false);
  expect(readdirSync(folder)).toEqual([]);
  expect(() => writeIfRoom('pack', [failing('EROFS')])).toThrow('EROFS');
});

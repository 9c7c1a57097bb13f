import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { keepCached, restoreCached } from '../../../src/programs/toolchain/cached.ts';
import { requireSpace, watchSpace } from '../../../src/programs/toolchain/space.ts';
import { folder } from '../node/programs.ts';

afterEach(() => vi.unstubAllEnvs());

it.each<[string, (entry: string) => void]>([
  ['a missing file', (entry) => rmSync(join(entry, 'content/global/control'))],
  ['a missing empty folder', (entry) => rmSync(join(entry, 'content/empty'), { recursive: true })],
  ['a short file', (entry) => truncateSync(join(entry, 'content/global/control'), 2)],
  ['a changed byte', (entry) => writeFileSync(join(entry, 'content/global/control'), 'whale')],
  ['no checksum', (entry) => rmSync(join(entry, 'checksum'))],
])('an entry of the cache with %s is dropped and can be made again', (_, damage) => {
  const root = folder();
  const [source, target] = [join(root, 'source'), join(root, 'target')];
  vi.stubEnv('FIREDRILL_CACHE', join(root, 'cache'));
  for (const name of ['global', 'empty']) mkdirSync(join(source, name), { recursive: true });
  writeFileSync(join(source, 'global/control'), 'whole');
  keepCached('entry', source);
  damage(join(root, 'cache/entry'));
  expect([restoreCached('entry', target), existsSync(target)]).toEqual([false, false]);
  keepCached('entry', source);
  expect(restoreCached('entry', target)).toBe(true);
  expect(readFileSync(join(target, 'global/control'), 'utf8')).toBe('whole');
});

it('a full temporary folder is an error of the machine, with a remedy', () => {
  watchSpace(folder());
  expect(() => requireSpace(new Error('other'))).not.toThrow();
  for (const error of [{ code: 'ENOSPC' }, new Error('FATAL: could not write to file "x": No space left on device')])
    expect(() => requireSpace(error)).toThrow(/no space is left for the temporary folder .*TMPDIR/s);
});

/** The disk from both sides: it must show every planted crash bug, and must not make a sound engine fail. */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { deriversOfStrategy } from '../../../../src/campaign/search/derivers.ts';
import { systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem, explore } from '../../../../src/library/node.ts';
import { CrashPointSum } from '../../../../src/plan/crash-point-sum.ts';
import { runOn } from '../../../../src/system/prepare/system.ts';
import { searchOf } from '../../../campaign/searches.ts';
import { BUGS, logWith, storeOf } from '../../../fixtures/linux/storage/system.mjs';
import { scratch } from '../../../support/scratch.ts';
import { REPETITION, sweep } from '../../../support/sweep.ts';
import { compiled, needs } from '../kit.ts';

const FIXTURES = join(import.meta.dirname, '../../../fixtures/linux/storage');
const BROKEN = /fails: (BAD|an acknowledged \w+ is lost)/;
/** With the runs that the search derives from them, these are fewer than 40 runs. */
const SEEDS = 20;
/** A whole sweep of RocksDB takes about 20 CPU minutes, and shares the cores with other tests. */
const timeout = sweep(1_800_000, 7_200_000);

const search = (definition: Parameters<typeof defineSystem>[0], seeds: number) =>
  explore(defineSystem(definition), { seeds, shrinkRuns: 0, reports: false });

async function expectToPass(definition: Parameters<typeof defineSystem>[0], seeds: number): Promise<void> {
  const { passed, vacuous } = await search(definition, seeds);
  expect(passed + vacuous).toBe(seeds);
  expect(vacuous).toBeLessThanOrEqual(seeds / 5);
}

async function expectToPassCrashPoints(definition: Parameters<typeof defineSystem>[0]): Promise<void> {
  const system = await systemOf(defineSystem(definition));
  const exhaustive = searchOf(system, 1, 12, deriversOfStrategy(system, 'crash-points'));
  const sum = new CrashPointSum();
  for (let slot = exhaustive.next(); slot !== undefined; slot = exhaustive.next()) {
    const { result } = await runOn(system, exhaustive.planOf(slot), { recording: false });
    expect(result.findings).toEqual([]);
    exhaustive.report(slot, result);
    sum.add(result);
  }
  expect(sum.result()!.open).toEqual([]);
}

describe('a small log', { timeout }, () => {
  const root = compiled({ log: ['-O1', '../storage/log.c'] });
  const NEEDS_POSIX = 'unlink-before-folder-sync';
  const others: string[] = BUGS.filter((bug: string) => bug !== NEEDS_POSIX);

  it.each(sweep(['short-tail', 'retry-fsync'], others))('fails with the bug %s', async (bug) => {
    await expect(search(logWith(bug, { root }), SEEDS)).rejects.toThrow(BROKEN);
  });

  const on = (fileSystem: string, bug: string) => search(logWith(bug, { root, fileSystem }), SEEDS);

  it('says that a failure needs more freedom than ext4 takes', REPETITION, async () => {
    await expect(on('posix', NEEDS_POSIX)).rejects.toThrow(/fails: BAD.*more freedom than ext4 takes.*system posix/s);
  });

  it('says that a failure also comes on ext4', async () => {
    await expect(on('xfs', 'overwrite-in-place')).rejects.toThrow('also comes on ext4');
  });

  it('passes at every crash point', REPETITION, () => expectToPassCrashPoints(logWith('', { root })));

  it('passes without a bug', async () => {
    await expectToPass(logWith('', { root }), sweep(5, 500));
    await expectToPass(logWith('', { root, fileSystem: 'posix' }), sweep(5, 200));
  });
});

describe('a log in Node', { timeout }, () => {
  const logOf = (BUG: string, ...faults: string[]) =>
    storeOf({ entry: join(FIXTURES, 'log.mjs'), env: { BUG } }, { faults });

  it.each([
    ['short', 'process.crash'],
    ['short', 'host.power-loss'],
    ['order', 'process.crash'],
  ])('fails with the bug %s under %s', async (bug, fault) => {
    await expect(search(logOf(bug, fault), 100)).rejects.toThrow(/BAD/);
  });

  it('passes without a bug', () => expectToPass(logOf('', 'process.crash', 'host.power-loss'), sweep(5, 20)));
});

/** These engines stop without naming the error: SQLite at a new file, and RocksDB after a failed write to its info log. */
const ON_A_FULL_DISK: Record<string, RegExp[]> = {
  sqlite: [/unable to open database file/],
  rocksdb: [/AssertFalseAndGetStatusForPrevError/],
};

describe.each([
  { name: 'SQLite with a WAL', source: 'sqlite', library: 'sqlite3', needed: '/usr/include/sqlite3.h', JOURNAL: 'wal' },
  { name: 'LMDB', source: 'lmdb', library: 'lmdb', needed: '/usr/include/lmdb.h' },
  // The last two need a large package and a Go module.
  ...sweep(
    [],
    [
      {
        name: 'SQLite with a journal',
        source: 'sqlite',
        library: 'sqlite3',
        needed: '/usr/include/sqlite3.h',
        JOURNAL: 'delete',
      },
      { name: 'RocksDB', source: 'rocksdb', library: 'rocksdb', needed: '/usr/include/rocksdb/c.h' },
      { name: 'bbolt', source: 'bbolt', library: '', needed: 'go' },
    ],
  ),
])('$name', { timeout }, ({ source, library, needed, JOURNAL = '' }) => {
  needs(needed);

  it('passes with syncing, and fails without', async () => {
    const root = scratch();
    const output = ['-o', join(root, 'store')];
    if (needed === 'go') execFileSync('go', ['build', '-buildvcs=false', ...output], { cwd: join(FIXTURES, source) });
    else execFileSync('cc', ['-w', ...output, `${source}.c`, `-l${library}`], { cwd: FIXTURES });
    const logLines = { givesUp: ON_A_FULL_DISK[source] ?? [] };
    const withSync = (SYNC: string) => storeOf({ command: ['./store'], env: { SYNC, JOURNAL } }, { root, logLines });
    await expectToPass(withSync('on'), sweep(5, 300));
    if (sweep(false, true)) await expectToPassCrashPoints(withSync('on'));
    await expect(search(withSync('off'), 20)).rejects.toThrow(/fails: (BAD|an acknowledged|crash|service-stays-down)/);
  });
});

// @module-tag rare

import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { folder, runAlone } from '../../programs/node/programs.ts';

const ROOT = join(import.meta.dirname, '../../..');
const entry = join(ROOT, 'test/fixtures/sqlite/sequences.cjs');
const SEEDS = ['1', '9'];
/** Of what the real addon of sqlite3 5.1.7 prints for these seeds. It has to be compiled, so `npm ci` leaves it out. */
const SQLITE3_DIGEST = '88825c18d0455d7d120fa782b33ac0539c1bac30';

function real(driver: string): string[] {
  const { stdout, stderr, status } = spawnSync(
    process.execPath,
    ['--no-warnings', '--expose-gc', entry, driver, ...SEEDS],
    {
      cwd: folder(),
      encoding: 'utf8',
    },
  );
  expect([status, stderr]).toEqual([0, '']);
  return stdout.trimEnd().split('\n');
}

async function simulated(driver: string): Promise<string[]> {
  const run = await runAlone(entry, { clients: { c: { entry, args: [driver, ...SEEDS] } } });
  expect(run).toMatchObject({ verdict: 'passed', unsupported: [] });
  expect(run.caveats).toContainEqual(expect.stringMatching(`SQLite 3.* stood in for the native part of ${driver}$`));
  expect(run.logs('c').join()).toMatch(/database is locked.*UNIQUE constraint/);
  return run.logs('c');
}

describe('generated calls on three connections', () => {
  it.each(['better-sqlite3', 'node:sqlite', 'libsql'])('end as with the real %s', async (driver) => {
    expect(await simulated(driver)).toEqual(real(driver));
  });

  it('end as with the real sqlite3', async () => {
    const lines = await simulated('sqlite3');
    if (existsSync(join(ROOT, 'node_modules/sqlite3/build'))) expect(lines).toEqual(real('sqlite3'));
    expect(hash('sha1', lines.join('\n'))).toBe(SQLITE3_DIGEST);
  });
});

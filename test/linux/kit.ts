import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach } from 'vitest';

const FIXTURES = join(import.meta.dirname, '../fixtures/linux');
export const IDLE = { command: ['sleep', 'infinity'] };

function reasonToSkip(needed: readonly string[]): string {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'Linux programs run only on Linux on x86-64';
  const isThere = (name: string) =>
    existsSync(name) || spawnSync('sh', ['-c', 'PATH=$PATH:/usr/sbin command -v "$0"', name]).status === 0;
  const missing = ['cc', ...needed].find((name) => !isThere(name));
  if (missing !== undefined) return `${missing} is not installed`;
  return spawnSync('setarch', ['-R', 'true']).status === 0 ? '' : 'address randomisation cannot be turned off here';
}

/** Skips the tests of a file or a group where they cannot run. In `.ci/run` they fail instead. */
export function needs(...needed: string[]): boolean {
  const reason = reasonToSkip(needed);
  beforeEach(({ skip }) => {
    if (reason !== '' && process.env['FIREDRILL_NEEDS_SERVERS']) throw new Error(reason);
    skip(reason !== '', reason);
  });
  return reason === '';
}

/** A folder with compiled programs of fixtures/linux/c. Each has its source and its further flags. */
export function compiled(programs: Record<string, string[]>): string {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-c-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  if (!needs()) return folder;
  beforeAll(() => {
    for (const [name, words] of Object.entries(programs))
      execFileSync('cc', ['-w', '-pthread', '-o', join(folder, name), ...words], { cwd: join(FIXTURES, 'c') });
  });
  return folder;
}

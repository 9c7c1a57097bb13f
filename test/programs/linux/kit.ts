import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { builtOnce } from '../../support/built-once.ts';
import { needsPrograms, program, skipBecause } from '../../support/programs.ts';

const FIXTURES = join(import.meta.dirname, '../../fixtures/linux');
export const IDLE = { command: ['sleep', 'infinity'] };

function obstacleOfMachine(): string {
  if (process.platform !== 'linux' || process.arch !== 'x64') return 'Linux programs run only on Linux on x86-64';
  return spawnSync('setarch', ['-R', 'true']).status === 0 ? '' : 'address randomisation cannot be turned off here';
}

const OBSTACLE = obstacleOfMachine();

/** Skips the tests of a file or a group unless Linux programs can be simulated, and these are installed. */
export function needs(...needed: string[]): boolean {
  if (OBSTACLE === '') return needsPrograms('cc', ...needed);
  beforeEach(() => skipBecause(OBSTACLE));
  return false;
}

/** A folder with compiled programs of fixtures/linux/c. Each has its source and its further flags. */
export function compiled(programs: Record<string, string[]>): string {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-c-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  if (!needs()) return folder;
  beforeAll(() => {
    for (const [name, words] of Object.entries(programs)) {
      builtOnce(words.join(' '), join(folder, name), (output) =>
        execFileSync(program('cc'), ['-w', '-pthread', '-o', output, ...words], { cwd: join(FIXTURES, 'c') }),
      );
    }
  });
  return folder;
}

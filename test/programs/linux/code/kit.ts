import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll } from 'vitest';
import { explore } from '../../../../src/library/node.ts';
import type { DefinedSystem } from '../../../../src/system/definition/definition.ts';
import type { ExploreOptions } from '../../../../src/system/results.ts';
import { userProject } from '../../../support/user-project.ts';
import { compiled, needs } from '../kit.ts';

export const FIXTURES = join(import.meta.dirname, '../../../fixtures/linux');

/** The number of the line of a fixture that has this text. */
export function lineOf(file: string, text: string): number {
  return readFileSync(join(FIXTURES, file), 'utf8').split(text)[0]!.split('\n').length;
}

/** A folder with `ledger`, which is optimised and position-independent, its library, and a `stripped` build. */
export function ledgerFolder(): string {
  const folder = compiled({
    'libchecksum.so': ['-g', '-shared', '-fPIC', 'checksum.c'],
    stripped: ['-s', 'ledger.c', 'checksum.c'],
  });
  const flags = ['-g', '-O2', '-fPIE', '-pie', '-pthread', '-L.', '-lchecksum', '-Wl,-rpath,$ORIGIN'];
  if (needs())
    beforeAll(() => void execFileSync('cc', ['-o', 'ledger', join(FIXTURES, 'c/ledger.c'), ...flags], { cwd: folder }));
  return folder;
}

export function projectOf(definition: object, files: Record<string, string> = {}): string {
  return userProject({
    ...files,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem(${JSON.stringify({ durationMs: 1_000, ...definition })});`,
  });
}

/** The message with which an exploration fails, or 'passed'. */
export function explanationOf(system: DefinedSystem, options: ExploreOptions = {}): Promise<string> {
  return explore(system, { seeds: 1, shrinkRuns: 0, reports: false, corpus: false, ...options }).then(
    () => 'passed',
    (error) => error.message,
  );
}

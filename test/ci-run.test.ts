import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { scratch } from './support/scratch.ts';

it.runIf(process.platform === 'linux').each([
  ['true', 0, '1 passed, 0 failed'],
  ['false', 1, '0 passed, 1 failed'],
])('.ci/run with a part that runs %s exits with %i', (command, code, lastLine) => {
  const cwd = scratch({
    '.ci/run': readFileSync(new URL('../.ci/run', import.meta.url)),
    '.ci/install.sh': 'from_debian() { :; }; from_conda_forge() { :; }',
    '.ci/parts.sh': `wide_parts() { echo only; }; narrow_parts() { :; }; part_only() { ${command}; }`,
  });
  const { status, stdout } = spawnSync('bash', ['.ci/run'], { cwd, encoding: 'utf8' });
  expect([status, stdout.trim().split('\n').at(-1)]).toEqual([code, lastLine]);
});

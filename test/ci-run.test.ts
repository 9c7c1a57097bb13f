import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { scratch } from './support/scratch.ts';

function ciWith(parts: Record<string, string>) {
  const functions = Object.entries(parts).map(([name, command]) => `part_${name}() { ${command}; }`);
  const cwd = scratch({
    '.ci/run': readFileSync(new URL('../.ci/run', import.meta.url)),
    '.ci/install.sh': 'from_debian() { :; }; from_conda_forge() { :; }',
    '.ci/parts.sh': `wide_parts() { echo ${Object.keys(parts).join(' ')}; }; narrow_parts() { :; }; ${functions.join('; ')}`,
  });
  return (...words: string[]) => {
    const { status, stdout } = spawnSync('bash', ['.ci/run', ...words], { cwd, encoding: 'utf8' });
    return { status, stdout, lastLine: stdout.trim().split('\n').at(-1) };
  };
}

describe.runIf(process.platform === 'linux')('.ci/run', () => {
  it.each([
    ['true', 0, '1 passed, 0 failed'],
    ['false', 1, '0 passed, 1 failed'],
    ['exit 77', 1, '0 passed, 0 failed'],
  ])('with a part that runs %s exits with %i', (command, status, lastLine) => {
    expect(ciWith({ only: command })()).toMatchObject({ status, lastLine });
  });

  it('does not count a skipped part as passed, and tries it again when it resumes', () => {
    const run = ciWith({ first: 'true', second: 'exit 77' });
    expect(run()).toMatchObject({ status: 0, lastLine: '1 passed, 0 failed' });
    expect(run('--list').stdout).toMatch(/^ok .* first\nskipped .* second\n$/);
    const { stdout } = run('--resume');
    expect(stdout).toContain('-- second was skipped');
    expect(stdout).not.toContain('-- first');
  });
});

it.each([
  ['', 2],
  ['whole', 16],
])('the parts of the tests run each shard once, with the sweeps "%s"', (sweeps, count) => {
  const script = `
    is_whole() { [ "$0" = whole ]; }
    . .ci/parts.sh
    test_inputs() { :; }; node() { :; }; vitest() { echo "$2"; }
    for part in $(wide_parts | grep ^tests); do part_tests "\${part#tests:}"; done`;
  const { stdout } = spawnSync('bash', ['-c', script, sweeps], { encoding: 'utf8' });
  expect(stdout.trim().split('\n')).toEqual(Array.from({ length: count }, (_, at) => `--shard=${at + 1}/${count}`));
});

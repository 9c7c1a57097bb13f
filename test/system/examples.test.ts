// @module-tag rare

import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { exampleProject, program } from '../programs/node/programs.ts';
import { firedrill, firedrillIn } from '../support/firedrill.ts';
import { REPETITION } from '../support/sweep.ts';

const ROOT = join(import.meta.dirname, '../..');

it.each(['shop', 'register', 'storage'])(
  'the tests of examples/%s pass under node:test',
  { ...REPETITION, timeout: 300_000 },
  (name) => {
    const { status, stdout } = spawnSync(process.execPath, ['--test-reporter=tap', `${name}.test.ts`], {
      cwd: exampleProject(name),
      encoding: 'utf8',
    });
    expect([status, stdout]).toEqual([0, expect.stringMatching(/# pass [23]\n/)]);
  },
);

it('a campaign finds the race through --config, and the command that it prints tells it', {
  ...REPETITION,
  timeout: 300_000,
}, () => {
  const cwd = exampleProject('shop');
  const fuzz = firedrillIn(cwd, ...'fuzz --verbose --config firedrill.config.ts --seeds 1..40 --jobs 1'.split(' '));
  expect(fuzz).toMatchObject({ code: 1, out: expect.stringContaining('charged twice') });
  const words = /npx firedrill (shrink .*)/.exec(fuzz.out)?.[1]?.split(' ') ?? [];
  expect(firedrillIn(cwd, ...words, '--verbose')).toMatchObject({
    code: 0,
    out: expect.stringContaining('bank.ts:12'),
  });
  cpSync(join(cwd, 'bank-corrected.ts'), join(cwd, 'bank.ts'));
  expect(firedrillIn(cwd, 'replay', ...words.slice(1)).code).toBe(0);
});

it.each([
  ['export default {}', 'exports no system'],
  ['throw new Error("broken")', 'Error: broken'],
])('--config with %j is bad input', async (source, message) => {
  expect(await firedrill('run', '--config', program(source))).toMatchObject({
    code: 64,
    err: expect.stringContaining(message),
  });
});

it('docs/reference/api.md is what the types say', () => {
  const { stdout } = spawnSync(process.execPath, [join(ROOT, 'scripts/generate/api.mjs')], { encoding: 'utf8' });
  expect(readFileSync(join(ROOT, 'docs/reference/api.md'), 'utf8')).toBe(stdout);
});

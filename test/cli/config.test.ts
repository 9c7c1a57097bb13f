import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findConfig, readConfig } from '../../src/campaign/config.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { REPETITION } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

const run = (cwd: string, line: string) => firedrillIn(cwd, ...line.split(' '));

it('finds the config from a folder below it, but not beyond the project', () => {
  const cwd = userProject({ 'firedrill.config.mjs': '', 'src/a.js': '', 'other/package.json': '{}' });
  expect(findConfig(join(cwd, 'src'))).toMatch(/firedrill\.config\.mjs$/);
  expect(findConfig(join(cwd, 'other'))).toBeUndefined();
  mkdirSync(join(cwd, '.git'));
  expect(findConfig(join(cwd, 'other'))).toMatch(/firedrill\.config\.mjs$/);
  copyFileSync(join(cwd, 'firedrill.config.mjs'), join(cwd, 'firedrill.config.ts'));
  expect(() => findConfig(cwd)).toThrow('there are two configs');
});

it('reads several systems from a TypeScript config in a CommonJS package', async () => {
  const cwd = userProject({
    'package.json': '{"type": "commonjs"}',
    'make.ts': `import { defineSystem } from 'firedrill/node';
export const make = (name: string) => defineSystem({ name, services: {} });`,
    'firedrill.config.ts': `import { make } from './make';
export const a = make('a');
export default [make('c'), make('b'), a];`,
  });
  expect((await readConfig(join(cwd, 'firedrill.config.ts'))).map(({ name }) => name)).toEqual(['c', 'b', 'a']);
});

it(
  'fuzzes the system of the config that it finds; its results name --config where the system is missing',
  REPETITION,
  () => {
    const cwd = userProject({}, 'shop');
    const fuzz = run(cwd, 'fuzz --seeds 1..40 --jobs 1 --db s.db');
    expect(fuzz).toMatchObject({ code: 1, err: expect.stringContaining('using firedrill.config.ts (shop)') });
    const replay = /npx firedrill (replay .*)/.exec(fuzz.out)![1]!;
    expect(run(cwd, 'report s.db --format markdown --no-config').code).toBe(0);
    expect(run(cwd, `${replay} --no-config`)).toMatchObject({ code: 64, err: expect.stringContaining('add --config') });
  },
);

it('a broken config stops fuzz, but no command that names a built-in system', async () => {
  const cwd = userProject({ 'firedrill.config.ts': 'throw new Error("broken")' });
  const here = (line: string) => inProcess(cwd, ...line.split(' '));
  expect(await here('fuzz --seeds 1..2')).toMatchObject({ code: 64, err: expect.stringContaining('--no-config') });
  expect(await here('run raftkv-swarm --seed 1 --jobs 1')).toMatchObject({ code: 0 });
});

it("a gate attests the user's commit and code only where that code ran", REPETITION, () => {
  const other = 'version: 1\nname: x\nrandom: {seeds: 1, system: raftkv}\n';
  const own = 'version: 1\nname: x\nrandom: {seeds: 4}\ninconclusive_max: 50%\n';
  const config = "import { shopWith } from './shop.ts';\nexport default shopWith('./bank-corrected.ts');";
  const cwd = userProject({ 'other.yaml': other, 'own.yaml': own, 'firedrill.config.ts': config }, 'shop');
  const gate = (words: string) => {
    const ended = run(cwd, `gate --verbose --jobs 1 --commit mine --reports out --policy ${words}`);
    return { ...ended, attested: JSON.parse(readFileSync(join(cwd, 'out/attestation.json'), 'utf8')) };
  };
  const given = gate('other.yaml --config firedrill.config.ts');
  expect(given).toMatchObject({ code: 1, out: expect.stringContaining('the policy never runs shop') });
  const found = gate('other.yaml');
  expect(found).toMatchObject({ code: 0, err: expect.stringContaining('warning: the policy never runs shop') });
  expect([found.attested.commit === 'mine', found.attested.code]).toEqual([false, undefined]);
  const code = [{ system: 'shop', digest: expect.stringMatching(/^[0-9a-f]{8,}$/) }];
  expect(gate('own.yaml')).toMatchObject({ code: 0, attested: { commit: 'mine', code } });
});

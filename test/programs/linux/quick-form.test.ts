/** A corpus entry, from its bug over the proof of its fix to its quick form. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { userProject } from '../../support/user-project.ts';
import { needs } from './kit.ts';

const CRASHES = 'int main(void) { if (access("started", 0) == 0 && BUG) abort(); creat("started", 0644); pause(); }';
const DEFINITION = {
  services: { n1: { command: ['./node'] } },
  faults: [],
  strikes: [{ fault: 'process.crash', host: 'n1', atMs: 600 }],
  finalRestart: false,
  requireWork: false,
  durationMs: 2_000,
};
const TEST = `import { test } from 'node:test';
  import { testCorpus } from 'firedrill/node';
  test('fixed bugs', async () => console.log(await testCorpus(new URL('./firedrill.config.mjs', import.meta.url))));`;

needs();

it('a fixed bug gets a quick form, which fails when the bug is back', { timeout: 300_000 }, async () => {
  const config = `import { defineSystem } from 'firedrill/node'; export default defineSystem(${JSON.stringify(DEFINITION)});`;
  const headers = ['fcntl', 'stdlib', 'unistd'].map((name) => `#include <${name}.h>\n`).join('');
  const cwd = userProject({ 'firedrill.config.mjs': config, 'node.c': headers + CRASHES, 'fixed.test.mjs': TEST });
  const build = (bug: number) =>
    expect(spawnSync('cc', [`-DBUG=${bug}`, '-o', 'node', 'node.c'], { cwd }).status).toBe(0);
  const run = (line: string) => inProcess(cwd, ...line.split(' '), '--jobs', '1');
  const retests = async (words: string) =>
    JSON.parse((await run(`corpus run ${words} --json`)).out).entries.map(({ retest }) => retest);
  const junit = () => readFileSync(join(cwd, 'out/junit.xml'), 'utf8');
  build(1);
  await run('run --seed 1');
  await run(`corpus add ${globSync('reports/runs/*.json', { cwd })[0]} --note restarts`);
  const path = globSync('corpus/*.json', { cwd })[0]!;
  const quickForm = () => JSON.parse(readFileSync(join(cwd, path), 'utf8')).quick;
  expect([(await run('corpus run --quick')).code, quickForm()]).toEqual([1, undefined]);

  build(0);
  // Too few runs prove nothing, so they give no quick form.
  expect([(await run('corpus run --runs 1 --junit out/junit.xml')).code, quickForm()]).toEqual([2, undefined]);
  expect(junit()).toMatch(/failures="0" errors="0" skipped="1"/);
  const proof = await run('corpus run --quick');
  expect([proof.code, quickForm()]).toEqual([0, [expect.any(Number)]]);
  expect(proof.err).toMatch(/gets a full retest.*now has a quick form/s);
  copyFileSync(join(cwd, path), join(cwd, 'corpus/other.json'));
  // 7 of 7 variations have failed, so three must pass.
  const quick = { runs: 3, quick: true, answer: 'passes', text: expect.stringContaining('no full retest') };
  expect(await retests(`${path.slice(-13, -5)} --quick`)).toMatchObject([quick]);
  expect(await retests(`other ${path} --quick`)).toMatchObject([quick, quick]);
  // Three variations would do, but this plan has no neighbourhood that could show a rarer failure.
  expect(await retests('other')).toMatchObject([{ runs: 6, before: { runs: 7, failed: 7 } }]);
  expect(await run('corpus run missing')).toMatchObject({
    code: 64,
    err: expect.stringContaining('no file missing'),
  });

  const entry = JSON.parse(readFileSync(join(cwd, path), 'utf8'));
  const unreached = { ...entry, measured: { ...entry.measured, trigger: ['host.power-loss'] } };
  writeFileSync(join(cwd, 'corpus/other.json'), JSON.stringify(unreached));
  expect(await retests('other --quick')).toMatchObject([{ answer: 'unsure', runs: 3 }]);
  const rarer = { ...entry, measured: { ...entry.measured, failing: [1, 2, 3, 4, 5] } };
  writeFileSync(join(cwd, 'corpus/other.json'), JSON.stringify(rarer));
  expect(await retests('other --quick')).toMatchObject([{ answer: 'passes', runs: 6 }]);
  expect(await retests('other --quick --runs 1')).toMatchObject([{ answer: 'unsure', runs: 1 }]);
  copyFileSync(join(cwd, path), join(cwd, 'corpus/other.json'));

  const nodeTest = () => spawnSync(process.execPath, ['--test', 'fixed.test.mjs'], { cwd, encoding: 'utf8' });
  expect(nodeTest()).toMatchObject({ status: 0, stdout: expect.stringMatching(/no full retest.*isQuick: true/s) });
  build(1);
  expect((await run('corpus run other --quick --junit out/junit.xml')).code).toBe(1);
  expect(junit()).toMatch(/<testcase classname="corpus" name="other.json".*<failure message="it still fails.*replay/s);
  const [{ screen }] = JSON.parse((await run('corpus run other --quick --screens --json')).out).entries;
  expect(screen).toMatch(/^other.json: must pass.*restarts.*\nFAILED .*n1 crashed.* s +n1 +exits/s);
  expect(nodeTest()).toMatchObject({ status: 1, stdout: expect.stringContaining('other.json: it still fails') });
});

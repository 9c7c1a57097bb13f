// @module-tag rare

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { REPETITION, sweep } from '../../support/sweep.ts';
import { userProject } from '../../support/user-project.ts';

const CLIENT = `let lost = 0;
for (let i = 0; i < 10; i++) {
  await fetch('http://api:3000/', { signal: AbortSignal.timeout(50) }).then((r) => r.text()).catch(() => lost++);
  await new Promise((done) => setTimeout(done, 20));
}
console.log(lost);`;
const SERVER = `import { createServer } from 'node:http';
createServer((request, response) => response.end('ok')).listen(3000);`;
const system = (more) => `defineSystem({
  services: { api: new URL('./server.js', import.meta.url) },
  clients: { client: new URL('./client.js', import.meta.url) },
  ${more}
})`;
const project = (more, files = {}) =>
  userProject({
    'client.js': CLIENT,
    'server.js': SERVER,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';\nexport default ${system(more)};`,
    'gate.yaml': 'version: 1\nname: x\nrandom: { seeds: 3 }\ninconclusive_max: 70%\n',
    ...files,
  });
const EXPLORE = ['explore', '--seeds', '3', '--shrink-for', '0s'];
const FUZZ = ['fuzz', '--verbose', '--seeds', '1..3', '--jobs', '1'];
const GATE = ['gate', '--verbose', '--policy', 'gate.yaml', '--commit', 'abc', '--jobs', '1'];

it('--all lists each failure once, and an accepted failure hides no other of the same run', () => {
  const cwd = project(`atEnd({ fail }) { fail('known'); fail('new'); }`);
  const { failures } = JSON.parse(firedrillIn(cwd, ...EXPLORE, '--all', '--json').out).systems[0];
  expect(failures).toMatchObject([
    { failure: 'known', runs: 3 },
    { failure: 'new', runs: 3 },
  ]);
  expect(firedrillIn(cwd, 'accept', failures[0].bundle, '--reason', 'a: "b" # c').code).toBe(0);
  for (const command of sweep([GATE], [EXPLORE, FUZZ, GATE])) {
    const { code, out } = firedrillIn(cwd, ...command);
    expect([code, out]).toEqual([1, expect.stringMatching(/(fails:|INV-AT-END @) new/)]);
  }
  expect(firedrillIn(cwd, 'accept', failures[1].bundle, '--reason', 'later').code).toBe(0);
  expect(firedrillIn(cwd, ...GATE)).toMatchObject({ code: 1, out: expect.stringContaining('too-many-waived') });
  appendFileSync(join(cwd, 'gate.yaml'), 'waived_max: 100%\n');
  for (const command of sweep([GATE], [EXPLORE, FUZZ, GATE])) {
    const { code, out, err } = firedrillIn(cwd, ...command);
    expect([code, out + err]).toEqual([2, expect.stringContaining('names only a symptom')]);
  }
});

it(
  'an accepted crash survives edits, hides no crash at another line, and is reported when it is gone',
  REPETITION,
  () => {
    const handler = (body) => `process.on('SIGTERM', () => {\n${body}\n});\n${SERVER}`;
    const cwd = project(`faults: ['process.terminate']`, {
      'server.js': handler(`throw new Error('pid ' + Date.now());`),
    });
    const edit = (text) => writeFileSync(join(cwd, 'server.js'), text);
    const bundle = /replay: npx firedrill replay (\S+)/.exec(firedrillIn(cwd, ...FUZZ).out)[1];
    expect(firedrillIn(cwd, 'accept', bundle, '--reason', 'known').code).toBe(0);
    edit(`// moved\n\n${handler(`  throw new Error("pid " + Date.now())`)}`);
    // Every seed has this crash, so only the runs behind it reach the last checks.
    for (const command of [EXPLORE, FUZZ])
      expect(firedrillIn(cwd, ...command)).toMatchObject({
        code: 0,
        out: expect.stringMatching(/Accepted: INV-NO-EXCEPTION @ crash at server\.js.*may hide others/s),
      });
    edit(handler(`throw new Error('pid ' + process.pid);`));
    expect(firedrillIn(cwd, ...EXPLORE).code).toBe(1);
    edit(SERVER);
    for (const command of [EXPLORE, GATE]) {
      const { code, out, err } = firedrillIn(cwd, ...command);
      expect([code, out + err]).toEqual([0, expect.stringMatching(/crash at server\.js .* did not occur/)]);
    }
  },
);

it('a test without a config can accept its failure, until the entry expires', { tags: ['end-to-end'] }, () => {
  const cwd = userProject({
    'client.js': CLIENT,
    // Every seed has this crash, so only the runs behind it reach the last checks.
    'server.js': `process.on('SIGTERM', () => {\nthrow new Error('known');\n});\n${SERVER}`,
    'a.test.js': `import { defineSystem, explore } from 'firedrill/node';
const { accepted } = await explore(${system(`faults: ['process.terminate']`)}, { seeds: 2, shrinkRuns: 0 });
console.log(accepted);`,
  });
  const env = { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] };
  const test = () => spawnSync(process.execPath, ['a.test.js'], { cwd, env, encoding: 'utf8' });
  const bundle = /Accept it: npx firedrill accept (\S+)/.exec(test().stderr)[1];
  expect(firedrillIn(cwd, 'accept', bundle, '--reason', 'x', '--expires', '9999-01-01').code).toBe(0);
  expect(test()).toMatchObject({ status: 0, stdout: '4\n' });
  const file = join(cwd, 'firedrill.accepted.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace('9999', '2020'));
  expect(test()).toMatchObject({ status: 1, stderr: expect.stringContaining('expired on 2020-01-01') });
  writeFileSync(file, readFileSync(file, 'utf8').replace('reason:', 'raeson:'));
  expect(test().stderr).toMatch(/firedrill\.accepted\.yaml:\d+/);
});

it('a failure is printed and saved before it is shrunk, and Ctrl-C keeps the best result', async () => {
  // The second run waits for the test, so that the signal comes while explore shrinks.
  const cwd = project(`atEnd({ fail, touched }) {
    if (!touched('api')) return;
    const { existsSync } = process.getBuiltinModule('node:fs');
    while (existsSync('out') && !existsSync('go')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    fail('hit');
  }`);
  const main = join(import.meta.dirname, '../../../src/cli/main.ts');
  const child = spawn(process.execPath, [main, 'explore', '--reports', 'out'], { cwd });
  let out = '';
  child.stdout.on('data', (text) => (out += text));
  await once(child.stdout, 'data');
  const bundle = /fails: hit\nSaved as (\S+)\. /.exec(out)[1];
  const isSaved = existsSync(join(cwd, bundle));
  child.kill('SIGINT');
  writeFileSync(join(cwd, 'go'), '');
  expect([isSaved, ...(await once(child, 'close'))]).toEqual([true, 1, null]);
  expect(out).toContain(
    `Shrinking was interrupted, and this is its best result. To go on: npx firedrill shrink ${bundle}`,
  );
  expect(firedrillIn(cwd, 'replay', bundle, '--json').out).toMatch(/"reproduced": true/);
});

it('starts no further run after SIGTERM', () => {
  const cwd = project(
    "atEnd() { if (process.listenerCount('SIGTERM') > 0) globalThis.sent ??= process.kill(process.pid); }",
  );
  const { code, out } = firedrillIn(cwd, ...EXPLORE);
  expect([code, out]).toEqual([2, expect.stringContaining('interrupted after 1 run,')]);
});

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { writeBundle } from '../../src/campaign/storage/bundles/bundle.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { REPETITION } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';

afterEach(() => vi.unstubAllEnvs());

const CLIENT = `for (let n = 0; n < 4; n++) {
  await fetch('http://api/').then((response) => response.text(), () => {});
  await new Promise((done) => setTimeout(done, 100));
}`;

function project(onError: string, more: string): string {
  return userProject({
    'client.js': CLIENT,
    'server.js': `import { appendFile } from 'node:fs/promises'; import { createServer } from 'node:http';
      createServer((_, response) => appendFile('log', 'x'.repeat(1e5)).then(() => response.end(), () => {
        ${onError}
      })).listen(80);`,
    'gate.yaml': 'version: 1\nname: x\nrandom:\n  seeds: 1\n',
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      const file = (path) => new URL(path, import.meta.url);
      const full = { fault: 'disk.full', host: 'api', atMs: 150, forMs: 200 };
      export default defineSystem({ services: { api: file('./server.js') }, clients: { c: file('./client.js') }, faults: [], ${more} });`,
  });
}

it('an endless loop after a fault is a finding with a bundle, and the campaign goes on', REPETITION, () => {
  vi.stubEnv('FIREDRILL_TURN_SECONDS', '1');
  const cwd = project('for (;;) Math.random();', 'strikes: [full]');
  const { code, out } = firedrillIn(cwd, 'fuzz', '--verbose', '--seeds', '1..2', '--jobs', '1');
  expect([code, out]).toEqual([1, expect.stringMatching(/endless-loop: api.*2 runs: 0 passed, 2 failed/s)]);
  expect(readdirSync(join(cwd, 'reports/runs'))).not.toEqual([]);
});

it('a headline names only a fault that the failure needs, and a replay on another Node says so', REPETITION, () => {
  const strikes = "strikes: [{ ...full, forMs: 20, atMs: 195 }, { fault: 'process.crash', host: 'api', atMs: 900 }]";
  const atEnd = "atEnd: ({ logs, fail }) => logs('api').length > 0 && fail('bad \\u001b[31mred\\u0007')";
  const cwd = project("console.log('lost'); response.end();", `${strikes}, ${atEnd}`);
  firedrillIn(cwd, 'gate', '--policy', 'gate.yaml', '--commit', 'abc1234', '--jobs', '1');
  for (const name of readdirSync(join(cwd, 'reports/gate')).filter((each) => /\.(md|txt|xml|json)$/.test(each)))
    expect(readFileSync(join(cwd, 'reports/gate', name), 'utf8'), name).not.toMatch(/[^\P{Cc}\n\t]/u);
  expect(readFileSync(join(cwd, 'reports/gate/summary.md'), 'utf8')).toContain('31mred');

  const path = join('reports/gate/runs', readdirSync(join(cwd, 'reports/gate/runs'))[0]!);
  const { explanation } = JSON.parse(firedrillIn(cwd, 'replay', path, '--json').out);
  expect(explanation.headline).toMatch(/^After the disk.full fault on api, /);

  const file = join(cwd, path);
  const { checksum: _, ...bundle } = JSON.parse(readFileSync(file, 'utf8'));
  writeBundle(file, { ...bundle, node: '22.18.0', expected: { ...bundle.expected, hash: '0'.repeat(16) } });
  const { code, out } = firedrillIn(cwd, 'replay', '--verbose', path);
  expect([code, out]).toEqual([1, expect.stringContaining('replay it on Node 22.18.0')]);
  expect(out).not.toMatch(/nondeterminism|has changed/);
});

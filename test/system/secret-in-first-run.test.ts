import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firedrillIn } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

it('masks the errors of the run without faults before they are shortened', { timeout: 120_000 }, () => {
  const cwd = userProject({
    'server.js': `console.log('ERROR no login with ' + process.env.DB_PASSWORD);
console.log('ERROR ' + '.'.repeat(170) + process.env.DB_PASSWORD);
setInterval(() => {}, 1000);`,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
const n1 = { entry: new URL('./server.js', import.meta.url), env: { DB_PASSWORD: 'made0up1for2this3case' } };
export default defineSystem({ services: { n1 }, faults: [], durationMs: 100, finalRestart: false });`,
    'firedrill.gate.yaml': 'version: 1\nname: g\ndrawn: { seeds: 1 }\nfaults: none\n',
  });
  firedrillIn(cwd, 'gate', '--commit', 'a', '--jobs', '1');
  const textOf = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  expect(textOf('reports/gate/attestation.json')).toContain('no login with <secret:DB_PASSWORD>');
  expect(globSync('reports/**/*.*', { cwd }).filter((name) => textOf(name).includes('made0'))).toEqual([]);
});

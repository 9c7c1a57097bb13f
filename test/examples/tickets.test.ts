// @module-tag rare

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { realPostgres } from '../support/real-postgres.ts';
import { scratch } from '../support/scratch.ts';
import { skipWithout } from '../support/servers.ts';
import { ROOT } from '../tidy/source.ts';

skipWithout(POSTGRES);

// `.ci/run` sets this to the packed tarball. Without it the test needs no network: links stand for the installation.
const PACKAGE = process.env['FIREDRILL_PACKAGE'];
const EXAMPLE = join(ROOT, 'examples/tickets');

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

it('init, record and explore find the race of examples/tickets, as the guide says', {
  timeout: 1_200_000,
}, async () => {
  const [cwd, postgres] = [scratch(), await realPostgres('not-a-dummy')];
  onTestFinished(postgres.stop);
  cpSync(EXAMPLE, cwd, { recursive: true });
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(VITEST|NODE_TEST|NODE_ENV|PG|FIREDRILL_(?!POSTGRES))/.test(name),
  );
  const PATH = `${dirname(process.execPath)}:${process.env['PATH']}`;
  const env = { ...Object.fromEntries(own), PATH, DATABASE_URL: postgres.url };
  const run = (line: string, code = 0): string => {
    const { status, stdout, stderr } = spawnSync('bash', ['-c', line], { cwd, env, encoding: 'utf8' });
    expect(status, `${line}\n${stdout}${stderr}`).toBe(code);
    return stdout;
  };
  if (PACKAGE !== undefined) run(`npm install --save-dev --ignore-scripts --no-audit --no-fund '${PACKAGE}'`);
  else {
    mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
    symlinkSync(ROOT, join(cwd, 'node_modules/firedrill'));
    symlinkSync('../firedrill/dist/cli/main.js', join(cwd, 'node_modules/.bin/firedrill'));
    for (const name of ['express', 'pg'])
      symlinkSync(join(ROOT, 'node_modules', name), join(cwd, 'node_modules', name));
  }

  const guide = read('docs/guides/first-bug.md');
  const [init, record, explore, again] = [...guide.matchAll(/```sh\n(.*)\n```/g)].map(([, line]) => line!);
  run(init!);
  expect(run(record!)).toContain('The journeys cover 3 writing routes');
  const finding = run(explore!, 1);
  // The guide shows the line that names the bug.
  const shown = [...guide.matchAll(/```console\n([\s\S]*?)```/g)].flatMap(([, text]) => text!.split('\n'));
  expect(finding).toContain(shown.find((line) => line.includes('at once')));

  const source = readFileSync(join(cwd, 'app.js'), 'utf8');
  writeFileSync(
    join(cwd, 'app.js'),
    source.replace('SELECT seats_left FROM concerts WHERE id = $1', (text) => `${text} FOR UPDATE`),
  );
  run(again!);
});

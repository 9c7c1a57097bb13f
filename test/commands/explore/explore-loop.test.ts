// @module-tag rare

import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { budgetOf } from '../../../src/commands/explore/budget.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { userProject } from '../../support/user-project.ts';

it.each([
  [{}, {}, { firstSeed: 1, seeds: 100, timeMs: Infinity }],
  [{ timeMs: 50 }, {}, { seeds: Infinity, timeMs: 50 }],
  [{ seeds: 5, timeMs: 50 }, { FIREDRILL_SEEDS: '900' }, { seeds: 900, timeMs: Infinity }],
  [{ seeds: 5 }, { FIREDRILL_FOR: '2m', FIREDRILL_SEED: '' }, { seeds: Infinity, timeMs: 120_000 }],
  [{ firstSeed: 3 }, { FIREDRILL_SEEDS: '10..19' }, { firstSeed: 10, seeds: 10 }],
  [{ seeds: 5 }, { FIREDRILL_SEED: '0', FIREDRILL_FOR: '2m' }, { firstSeed: 0, seeds: 1, isReplay: true }],
])('the options %j and the variables %j', (options, variables, budget) => {
  expect(budgetOf(options, variables)).toMatchObject(budget);
});

it.each([{ FIREDRILL_SEED: 'x' }, { FIREDRILL_SEEDS: '0' }, { FIREDRILL_SEEDS: '9..3' }, { FIREDRILL_FOR: 'long' }])(
  'rejects %j',
  (variables) => expect(() => budgetOf({}, variables)).toThrow(Object.keys(variables)[0]),
);

it('a failure has a bundle and a command that replays it, and runs first once it is in the corpus', () => {
  const cwd = userProject(
    {
      'a.test.mjs': `import { explore } from 'firedrill/node';
import system from './firedrill.config.ts';
await explore(system, { timeMs: 600_000, shrinkRuns: 20 });`,
      'b.test.mjs': `import { explore } from 'firedrill/node';
import { shopWith } from './shop.ts';
await explore(shopWith('./bank.ts'), { corpus: false, shrinkRuns: 0 });`,
    },
    'shop',
  );
  const node = (file: string) => spawnSync(process.execPath, [file], { cwd, env: {}, encoding: 'utf8' }).stderr;
  const bundle = /Replay it: npx firedrill replay (\S+)\n/.exec(node('a.test.mjs'))![1]!;
  expect(firedrillIn(cwd, 'replay', bundle, '--json').out).toMatch(/"reproduced": true/);
  expect(firedrillIn(cwd, 'corpus', 'add', bundle, '--note', 'twice').code).toBe(0);
  const entry = readFileSync(join(cwd, globSync('corpus/*.json', { cwd })[0]!), 'utf8');
  writeFileSync(join(cwd, 'corpus/renamed.json'), entry.replace(/"system": "[^"]+"/, '"system": "former"'));
  writeFileSync(join(cwd, 'corpus/input.json'), '{"system": "linux"}');
  const said = node('a.test.mjs');
  expect(said).toMatch(/This failure is kept in corpus\//);
  expect(said.match(/not run, .*/g)).toEqual(['not run, because the system is former: corpus file renamed.json']);
  expect(node('b.test.mjs')).toMatch(/Replay it: FIREDRILL_SEED=\d+ node b\.test\.mjs\n/);
});

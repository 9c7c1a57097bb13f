import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, explore } from '../../../../src/library/node.ts';
import { plant, type Tree } from './trees.ts';

function explored(packages: Tree, keep: string[], printed: string[] = []) {
  const root = plant({
    'service.mjs': `import { next } from 'esm'; import { createRequire } from 'node:module'
      const { part, data } = createRequire(import.meta.url)('common')
      console.log(next(), part === createRequire(import.meta.url)('part'), data.list.length); setInterval(() => {}, 1000)`,
    'client.mjs': 'await new Promise((done) => setTimeout(done, 3000))',
    'node_modules/esm/index.js': "import 'common'; export const next = () => 1",
    'node_modules/common/index.js': "exports.part = require('part'); exports.data = require('./data.json')",
    'node_modules/common/data.json': '{"list": [1]}',
    'node_modules/part/index.js': '',
    ...packages,
  });
  const system = defineSystem({
    services: { s: join(root, 'service.mjs') },
    clients: { c: join(root, 'client.mjs') },
    faults: ['process.crash'],
    keep,
    atEnd: ({ logs }) => void printed.push(...logs('s')),
  });
  return explore(system, { seeds: 5, reports: false });
}

it('runs go the same way with kept packages, which bring along what they load', async () => {
  const printed: string[] = [];
  expect((await explored({}, ['esm'], printed)).hash).toBe((await explored({}, [])).hash);
  expect(new Set(printed)).toEqual(new Set(['1 true 1']));
});

it.each([
  ['state', { 'node_modules/esm/index.js': 'let count = 0; export const next = () => ++count' }],
  [
    'state in a package that it loads',
    { 'node_modules/esm/index.js': "import c from 'common'; export const next = () => c.data.list.push(0)" },
  ],
  ['a side effect', { 'node_modules/part/index.js': 'Math.random()' }],
])('a cold replay finds a kept package with %s', async (_, packages) => {
  await expect(explored(packages, ['es*'])).rejects.toThrow(/^keep: seed \d goes differently.* es\*/);
  expect((await explored(packages, [])).passed).toBeGreaterThan(0);
});

it('a kept package may read the clock as it loads', async () => {
  const packages = { 'node_modules/part/index.js': 'for (let count = 0; count < 2000; count++) Date.now()' };
  expect((await explored(packages, ['esm'])).passed).toBeGreaterThan(0);
});

it('reports a name that no program loads', () =>
  expect(explored({}, ['knxe'])).rejects.toThrow('keep: no program loads a package knxe'));

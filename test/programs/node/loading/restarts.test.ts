import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, explore, replay, type SystemDefinition } from '../../../../src/library/node.ts';
import { plant, type Tree } from './trees.ts';

/** The tree's first file is the service. */
function systemOf(tree: Tree, more: Partial<SystemDefinition>) {
  const root = plant({ ...tree, 'client.mjs': 'await new Promise((done) => setTimeout(done, 3000))' });
  const services = { s: join(root, Object.keys(tree)[0]!) };
  return defineSystem({ services, clients: { c: join(root, 'client.mjs') }, faults: [], ...more });
}

it('a restarted program finds its modules and its JSON as they were at first', async () => {
  const system = systemOf(
    {
      'main.cjs': `const data = require('p/data.json'), odd = require('p/odd.json')
        console.log(require('p/count.mjs').next(), data.list.push(0), data.list instanceof Array, Object.keys(odd).join())
        setInterval(() => {}, 1000)`,
      'node_modules/p/count.mjs': 'let count = 0; export const next = () => ++count',
      'node_modules/p/data.json': '{"list": []}',
      'node_modules/p/odd.json': '{"__proto__": {}}',
    },
    { strikes: [{ fault: 'process.crash', host: 's', atMs: 500 }] },
  );
  const printed = (await replay(system, 1)).logs('s');
  expect(printed.length).toBeGreaterThan(1);
  expect(new Set(printed)).toEqual(new Set(['1 1 true __proto__']));
});

it('`durable` finds a file that a program wrote beside its entry file', async () => {
  let found = '';
  const tree = {
    'src/main.cjs':
      "require('fs').writeFileSync(__dirname + '/ledger', 'kept', { flush: true }); setInterval(() => {}, 1000)",
    'package.json': '{}',
  };
  await replay(systemOf(tree, { atEnd: ({ durable }) => void (found = durable('s', 'ledger')) }), 1);
  expect(found).toBe('kept');
});

it('`explore` lists an unsupported use once, however many runs made it', async () => {
  const tree = { 'main.cjs': "try { require('child_process').execSync('true') } catch {} setInterval(() => {}, 1000)" };
  const { unsupported } = await explore(systemOf(tree, { faults: ['process.crash'] }), { seeds: 2, reports: false });
  expect(unsupported).toEqual([{ what: 'child_process.execSync', site: 'main.cjs:1' }]);
});

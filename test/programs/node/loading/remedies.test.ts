import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, postgres, replay, type SystemDefinition } from '../../../../src/library/node.ts';
import { POSTGRES } from '../../../../src/programs/servers/postgres/install.ts';
import { skipWithout } from '../../../support/servers.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { runAlone } from '../programs.ts';
import { plant, type Tree } from './trees.ts';

type Options = (file: (name: string) => string) => Partial<SystemDefinition>;

interface Case {
  /** Its first file is the program. It prints "ok" once it loads. */
  readonly tree: Tree;
  readonly options?: Options;
  readonly remedy: RegExp;
  /** What following the remedy changes. */
  readonly fix: { readonly tree?: Tree; readonly options?: Options };
}

const OK = "module.exports = 'ok'";
const prints = (request: string) => `console.log(require('${request}'))`;
const strict: Options = () => ({ strictModules: true });
const standIn =
  (name: string): Options =>
  (file) => ({ substitutes: { [name]: file('stand-in.cjs') } });
const CHILD = {
  'main.mjs': "import { execSync } from 'node:child_process'; console.log(execSync('x'))",
  'stand-in.cjs': "module.exports = { ...require('child_process'), execSync: () => 'ok' }",
};

// biome-ignore format: a table
const CASES: Record<string, Case> = {
  'install the package': { tree: { 'main.cjs': prints('p') }, remedy: /install the package/, fix: { tree: { 'node_modules/p.js': OK } } },
  'a stand-in for a missing package': { tree: { 'main.cjs': prints('p/sub'), 'stand-in.cjs': OK }, remedy: /`substitutes`/, fix: { options: standIn('p/sub') } },
  'a stand-in for an addon': { tree: { 'main.cjs': "console.log(String(require('p')))", 'node_modules/p/index.js': "module.exports = require('./a.node')", 'node_modules/p/a.node': '', 'stand-in.cjs': OK }, remedy: /`substitutes`/, fix: { options: standIn('p') } },
  'a stand-in for a built-in module': { tree: CHILD, remedy: /`substitutes` for the package or the built-in module/, fix: { options: standIn('child_process') } },
  'the same with its prefix': { tree: CHILD, remedy: /`substitutes`/, fix: { options: standIn('node:child_process') } },
  'a stand-in for vm': { tree: { 'main.cjs': "console.log(require('vm').measureMemory())", 'stand-in.cjs': "exports.measureMemory = () => 'ok'" }, remedy: /`substitutes`/, fix: { options: standIn('node:vm') } },
  'fix the path': { tree: { 'main.cjs': prints('./b'), 'a.js': OK }, remedy: /fix the path/, fix: { tree: { 'main.cjs': prints('./a') } } },
  'keep a module out of exclude': { tree: { 'main.cjs': prints('./a'), 'a.js': OK }, options: () => ({ exclude: ['a.js'] }), remedy: /out of `exclude`/, fix: { options: () => ({}) } },
  'take the program out of exclude': { tree: { 'main.cjs': "console.log('ok')" }, options: () => ({ exclude: ['main.cjs'] }), remedy: /out of `exclude`/, fix: { options: () => ({}) } },
  'give a root': { tree: { 'api/main.cjs': "console.log(require('../' + 'a'))", 'api/package.json': '{}', 'a.js': OK }, remedy: /a `root` that holds the file/, fix: { options: (file) => ({ clients: { c: { entry: file('api/main.cjs'), root: file('.') } } }) } },
  'fix the syntax error': { tree: { 'main.cjs': 'let let' }, remedy: /fix the syntax error/, fix: { tree: { 'main.cjs': "console.log('ok')" } } },
  'fix tsconfig.json': { tree: { 'main.ts': "console.log('ok')", 'tsconfig.json': '{,' }, remedy: /tsconfig.json.*fix the syntax error/s, fix: { tree: { 'tsconfig.json': '{}' } } },
  'fix the name': { tree: { 'main.mjs': "import { b } from './a.mjs'; console.log(b)", 'a.mjs': "export const a = 'ok'" }, remedy: /fix the name/, fix: { tree: { 'main.mjs': "import { a } from './a.mjs'; console.log(a)" } } },
  'import the default export': { tree: { 'main.mjs': "import { b } from './a.cjs'; console.log(b)", 'a.cjs': "exports['b'.trim()] = 'ok'" }, options: strict, remedy: /import its default export/, fix: { tree: { 'main.mjs': "import a from './a.cjs'; console.log(a.b)" } } },
  'add the attribute': { tree: { 'main.mjs': "import a from './a.json'; console.log(a)", 'a.json': '"ok"' }, options: strict, remedy: /add with \{ type: 'json' \}/, fix: { tree: { 'main.mjs': "import a from './a.json' with { type: 'json' }; console.log(a)" } } },
  'take out strictModules': { tree: { 'main.mjs': prints('./a.cjs'), 'a.cjs': OK }, options: strict, remedy: /take out `strictModules`/, fix: { options: () => ({}) } },
  'take a package out of keep': { tree: { 'main.cjs': "console.log('ok')" }, options: () => ({ keep: ['p'] }), remedy: /take it out/, fix: { options: () => ({}) } },
  'name a stand-in that exists': { tree: { 'main.cjs': prints('p') }, options: standIn('p'), remedy: /name a file/, fix: { tree: { 'stand-in.cjs': OK } } },
};

async function run(tree: Tree, options: Options | undefined) {
  const root = plant(tree);
  return runAlone(
    join(root, Object.keys(tree)[0]!),
    options?.((name) => join(root, name)),
  );
}

it.each(Object.keys(CASES))('a remedy works when it is followed: %s', async (name) => {
  const { tree, options, remedy, fix } = CASES[name]!;
  await expect(run(tree, options)).rejects.toThrow(remedy);
  const { reason, logs } = await run({ ...tree, ...fix.tree }, fix.options ?? options);
  expect([reason, ...logs('c')]).toEqual(['', 'ok']);
});

describe('with a database', () => {
  skipWithout(POSTGRES);

  it('substitutes reach the migration', REPETITION, async () => {
    const root = plant({
      node_modules: `-> ${join(import.meta.dirname, '../../../../node_modules')}`,
      'migrate.cjs': `const client = new (require('pg').Client)('postgres://postgres@db/postgres');
        client.connect().then(() => client.query(require('addon'))).then(() => client.end());`,
      'stand-in.cjs': "module.exports = 'CREATE TABLE made (n int)'",
    });
    const system = defineSystem({
      services: { db: postgres({ migrate: join(root, 'migrate.cjs') }) },
      clients: { c: join(root, 'stand-in.cjs') },
      substitutes: { addon: join(root, 'stand-in.cjs') },
      faults: [],
      atEnd: ({ sql }) => void sql('db', 'SELECT * FROM made'),
    });
    expect((await replay(system, 1)).verdict).toBe('passed');
  });
});

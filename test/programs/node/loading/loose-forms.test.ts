// @module-tag rare

import { expect, it } from 'vitest';
import { LOOSE_FORMS, type LooseForm } from '../../../../src/programs/node/sources.ts';
import { runTree, type Tree } from './trees.ts';

/**
 * Release 0.1.0 bundled programs with esbuild. Each tree printed "ok" then, and Node rejects it for the form that is named.
 * The last three are written for Node, and accepting those forms must not change them.
 */
const MODULE = { 'package.json': '{"type": "module"}' };
const WORD = "export const word = 'ok'";
const PRINT = 'console.log(word)';
const COMPILED = "Object.defineProperty(exports, '__esModule', { value: true }); exports.default = () => 'ok'";
const COMPUTED = "module.exports = Object.fromEntries([['word', 'ok']])";
const from = (request: string) => `import { word } from '${request}'; ${PRINT}`;

const TREES: Record<string, [LooseForm | null, Tree]> = {
  'no extension': ['path', { 'main.js': from('./a'), 'a.js': WORD, ...MODULE }],
  'a folder': ['path', { 'main.mjs': from('./a'), 'a/index.js': WORD }],
  'import() without an extension': [
    'path',
    { 'main.mjs': `const { word } = await import('./a'); ${PRINT}`, 'a.js': WORD },
  ],
  'TypeScript that imports such JavaScript': [
    'path',
    { 'main.ts': from('./a'), 'a.js': "export { word } from './b'", 'b.js': WORD, ...MODULE },
  ],
  "a package's file without its extension": [
    'path',
    { 'main.mjs': from('p/a'), 'node_modules/p/a.js': "exports.word = 'ok'" },
  ],
  'a package for bundlers': [
    'path',
    {
      'main.mjs': from('p'),
      'node_modules/p/package.json': '{"module": "es/main.js"}',
      'node_modules/p/es/main.js': "export * from './a'",
      'node_modules/p/es/a.js': WORD,
    },
  ],
  'the condition "module"': [
    'path',
    {
      'main.cjs': "console.log(require('p').word)",
      'node_modules/p/package.json': '{"exports": {"module": "./a.js"}}',
      'node_modules/p/a.js': WORD,
    },
  ],
  'paths of jsconfig.json': [
    null,
    {
      'main.mjs': from('@/a'),
      'lib/a.js': WORD,
      'jsconfig.json': '{"compilerOptions": {"paths": {"@/*": ["./lib/*"]},}} // c',
    },
  ],
  'a missing base of tsconfig.json': [
    null,
    { 'main.ts': from('./a'), 'a.ts': WORD, 'tsconfig.json': '{"extends": "@absent/base"}' },
  ],
  __dirname: ['variable', { 'main.js': "import 'node:os'; console.log(__dirname === '/app' && 'ok')" }],
  __filename: [
    'variable',
    { 'main.ts': "console.log({ __filename }.__filename === '/app/main.ts' && 'ok')", ...MODULE },
  ],
  'require beside import': [
    'variable',
    { 'main.js': "import 'node:os'; console.log(require('./a').word)", 'a.js': WORD },
  ],
  'require in a package of modules': [
    'variable',
    { 'main.js': "console.log(require('./a.json'))", 'a.json': '"ok"', ...MODULE },
  ],
  'require and a top-level await': [
    'variable',
    { 'main.js': "console.log(await require('./a.json'))", 'a.json': '"ok"' },
  ],
  'JSON without its attribute': ['json', { 'main.mjs': `import word from './a.json'; ${PRINT}`, 'a.json': '"ok"' }],
  'a name from JSON': ['name', { 'main.mjs': `import { word } from './a.json'; ${PRINT}`, 'a.json': '{"word": "ok"}' }],
  'a computed name from CommonJS': ['name', { 'main.mjs': from('./a.cjs'), 'a.cjs': COMPUTED }],
  'the same through a namespace': [
    'name',
    { 'main.mjs': "import * as a from './a.cjs'; console.log(a.word)", 'a.cjs': COMPUTED },
  ],
  'the same through export *': [
    'name',
    { 'main.mjs': from('./b.mjs'), 'b.mjs': "export * from './a.cjs'", 'a.cjs': COMPUTED },
  ],
  'the same through a re-export': [
    'name',
    { 'main.mjs': from('./b.mjs'), 'b.mjs': "export { word } from './a.cjs'", 'a.cjs': COMPUTED },
  ],
  "a type's name from a built-in module": [
    'name',
    { 'main.mjs': "import { RequestListener } from 'node:http'; console.log('ok')" },
  ],
  'the default of a compiled module': [
    'default',
    { 'main.js': "import a from './a.cjs'; console.log(a())", 'a.cjs': COMPILED },
  ],
  'the same in TypeScript': [
    'default',
    { 'main.ts': "import a from './a.cjs'; console.log(await a())", 'a.cjs': COMPILED },
  ],
  'import in a package of CommonJS': [
    'mixed',
    { 'main.js': from('./a.js'), 'a.js': WORD, 'package.json': '{"type": "commonjs"}' },
  ],
  'a top-level await in .cjs': ['mixed', { 'main.cjs': "console.log(await 'ok')" }],
  'import beside module.exports': [
    'mixed',
    {
      'main.js': "console.log(require('./a').word)",
      'a.js': "import { word } from './b'; module.exports = { word }",
      'b.js': WORD,
    },
  ],
  'import beside require.main': [
    'mixed',
    { 'main.js': "import 'node:os'; if (require.main === module) console.log('ok')" },
  ],
  'import.meta beside exports': [
    'mixed',
    { 'main.js': "const __dirname = import.meta.dirname; exports.a = 1; console.log(__dirname === '/app' && 'ok')" },
  ],
  'an import assertion': [
    'syntax',
    { 'main.mjs': `import word from './a.json' assert { type: 'json' }; ${PRINT}`, 'a.json': '"ok"' },
  ],
  'a decorator in JavaScript': [
    'syntax',
    { 'main.js': "const d = () => () => 'ok'; class A { @d m() {} } console.log(new A().m())" },
  ],
  'a text file': ['asset', { 'main.mjs': `import word from './a.txt'; ${PRINT}`, 'a.txt': 'ok' }],
  'a file as text': [
    'asset',
    { 'main.mjs': `import word from './a.sql' with { type: 'text' }; ${PRINT}`, 'a.sql': 'ok' },
  ],
  'a style sheet': ['asset', { 'main.mjs': "import './a.css'; console.log('ok')", 'a.css': 'a { color: red }' }],
  'an early read in a cycle': [
    'cycle',
    {
      'main.mjs': `${from('./a.mjs')}; export const late = 1`,
      'a.mjs': "import { late } from './main.mjs'; export const word = late ?? 'ok'",
    },
  ],
  'require of an ES module in a cycle': [
    'cycle',
    {
      'main.mjs': `import a from './a.cjs'; ${WORD}; console.log(a())`,
      'a.cjs': "const main = require('./main.mjs'); module.exports = () => main.word",
    },
  ],
  'a namespace with a variable': [
    null,
    { 'main.ts': "namespace A { export let word = 'no' } A.word = 'ok'; console.log(A.word)" },
  ],
  'a file that tests for require': [
    null,
    { 'main.mjs': "console.log(typeof require === 'function' ? require('absent') : 'ok')" },
  ],
  'a global __dirname': [null, { 'main.mjs': "globalThis.__dirname = 'ok'; console.log(__dirname)" }],
  "Node's default of a compiled module": [
    null,
    { 'main.js': "import a from './a.cjs'; console.log(a.default())", 'a.cjs': COMPILED },
  ],
};

it.each(Object.keys(TREES))('runs, with a notice where Node would not: %s', async (name) => {
  const [form, tree] = TREES[name]!;
  const { logs, reason, caveats } = await runTree(tree);
  expect([reason, ...logs('c')]).toEqual(['', 'ok']);
  expect(caveats).toEqual(form === null ? [] : [expect.stringContaining(LOOSE_FORMS[form])]);
});

it('names each form once, with its first line', async () => {
  const { caveats } = await runTree({ 'main.mjs': "\nimport './a'\nimport './b'\n__dirname", 'a.js': '', 'b.js': '' });
  expect(caveats.join().split('\n').slice(1)).toEqual([
    `  main.mjs:2: ${LOOSE_FORMS.path}`,
    `  main.mjs:4: ${LOOSE_FORMS.variable}`,
  ]);
});

it.each([
  'no extension',
  '__dirname',
  'JSON without its attribute',
  'a name from JSON',
  'import in a package of CommonJS',
  'an import assertion',
])('is an error of the project with strictModules: %s', (name) =>
  expect(runTree(TREES[name]![1], { strictModules: true })).rejects.toThrow(/^main\.m?js:1: .*remedy/s),
);

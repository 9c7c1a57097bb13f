import { expect, it } from 'vitest';
import { printedBy, runTree } from './trees.ts';

const config = (compilerOptions: object) => JSON.stringify({ compilerOptions });

it.each(['commonjs', 'module'])('emits decorator metadata in a package of type %s', async (type) => {
  const printed = await printedBy({
    'src/main.ts': `import './reflect.js'; import { Repo, Status, Level, Options } from './parts.js'; import { Declared } from './declared';
      const Any = (...args: unknown[]) => {};
      @Any class Service {
        @Any status!: Status; @Any level!: Level; @Any names!: string[];
        constructor(@Any readonly repo: Repo, options: Options, count: number, declared: Declared) {}
      }`,
    'src/reflect.ts': `(Reflect as any).metadata = (key: string, value: any) => () =>
      console.log(key, [value].flat().map((each) => each.name).join());`,
    'src/parts.ts':
      "export class Repo {} export enum Status { On = 'on' } export enum Level { Low } export interface Options {}",
    'src/declared.d.ts': 'export interface Declared {}',
    'package.json': JSON.stringify({ type }),
    'tsconfig.json': '{ /* a comment */ "extends": "./base.json" }',
    'base.json': config({ experimentalDecorators: true, emitDecoratorMetadata: true, module: 'nodenext' }),
  });
  expect(printed).toEqual([
    'design:type String',
    'design:type Number',
    'design:type Array',
    'design:paramtypes Repo,Object,Number,Object',
  ]);
});

it('runs as the CommonJS that tsc would make', async () => {
  const printed = await printedBy({
    'src/main.ts': `console.log('first');
      import { a, again } from '@lib/a'; import * as call from './callable'; import whole from './callable';
      import path = require('node:path'); import { plain } from 'src/lib/plain';
      class Fields { x!: number }
      console.log(a, again, call(), whole(), path.basename(__dirname), plain, Object.keys(new Fields()));
      import('./lib/a').then((module) => console.log(module.default));`,
    'src/lib/a.ts': "import './b'; export const a = 1; export * from './b'; export default 'default';",
    'src/lib/b.ts': "import { a } from './a'; console.log('in a cycle', a); export const again = 2;",
    'src/lib/plain.ts': 'export const enum E { A = 3 } export const plain = E.A;',
    'src/callable.js': "module.exports = () => 'called';",
    'package.json': '{}',
    'tsconfig.json': config({ module: 'commonjs', target: 'es2021', baseUrl: '.', paths: { '@lib/*': ['src/lib/*'] } }),
  });
  expect(printed).toEqual(['first', 'in a cycle undefined', '1 2 called called src 3 []', 'default']);
});

it('compiles standard decorators and `using`, and lets a type be exported again', async () => {
  const printed = await printedBy({
    'main.ts': `import { one } from './index'; import data from './data.json';
      @((_: unknown, { name }: ClassDecoratorContext) => console.log(name, one, data)) class Named {}
      { await using it = { async [Symbol.asyncDispose]() { console.log('disposed'); } }; }`,
    'index.ts': "export { one, Shape } from './parts.ts';",
    'parts.ts': 'export const one = 1; export interface Shape {}',
    'data.json': '2',
  });
  expect(printed).toEqual(['Named 1 2', 'disposed']);
});

it("reports the lines of the TypeScript, and not the compiler's", async () => {
  const { reason } = await runTree({
    'main.ts': "import { fail } from './lib/fail.ts';\nfail();",
    'lib/fail.ts': 'interface A {\n  a: 1;\n}\n\nexport function fail(): void {\n  throw new Error("no");\n}',
  });
  expect(reason).toMatch(/^crash at lib\/fail.ts:6 /);
});

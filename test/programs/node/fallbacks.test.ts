// @module-tag rare

import Module from 'node:module';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { defineSystem, explore, replay } from '../../../src/library/node.ts';
import { plant, runTree, type Tree } from './loading/trees.ts';
import { program } from './programs.ts';

/** These programs ran when children, threads, contexts and SQLite only threw an error. They must still run. */

const MODULES = `-> ${join(import.meta.dirname, '../../../node_modules')}`;
const guarded = (attempt: string, rest = '') =>
  `let isReal = true; try { ${attempt} } catch { isReal = false; console.log('fallback') }\nif (isReal) { ${rest} }`;

const CASES: [name: string, tree: Tree, reason: RegExp][] = [
  [
    'a child that asks a host outside the system',
    {
      'main.cjs': guarded(
        "require('child_process').fork(__dirname + '/check.cjs', { stdio: 'ignore' }).unref()",
        'setTimeout(() => {}, 500)',
      ),
      'check.cjs': "fetch('http://updates.example/').catch(() => {})",
    },
    /updates\.example/,
  ],
  [
    'a child that dies of something unsupported, where the error went to a callback',
    {
      'main.cjs': "require('child_process').exec('node version.cjs', (error) => error && console.log('fallback'))",
      'version.cjs': "require('child_process').execSync('git describe')",
    },
    /execSync is not simulated/,
  ],
  [
    'a thread for which the parent blocks',
    {
      'main.cjs': guarded(
        "new (require('worker_threads').Worker)('', { eval: true })",
        'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)',
      ),
    },
    /Atomics\.wait/,
  ],
  [
    'a cluster whose workers need HTTP/2',
    {
      'main.cjs': `const cluster = require('cluster'); if (cluster.isWorker) require('http2').createServer();
        ${guarded('cluster.fork()')}`,
    },
    /http2\.createServer/,
  ],
  [
    'a vm context that imports',
    {
      'main.cjs': `const vm = require('vm'); let context; ${guarded('context = vm.createContext({})', "vm.runInContext('import(`x`)', context)")}`,
    },
    /import\(\) in a vm context/,
  ],
  ...["require('node:sqlite').DatabaseSync", "require('better-sqlite3')"].map((Database): [string, Tree, RegExp] => [
    `${Database} with FTS4`,
    {
      'main.cjs': `let db; ${guarded(`db = new (${Database})(':memory:')`, "db.exec('CREATE VIRTUAL TABLE t USING fts4(a)')")}`,
      node_modules: MODULES,
    },
    /FTS4/,
  ]),
];

describe('a program with a fallback', () => {
  it.each(CASES)('gets it for %s, and the result says why', async (_, tree, reason) => {
    const { verdict, logs, caveats, unsupported } = await runTree(tree);
    expect([verdict, ...logs('c')]).toEqual(['passed', 'fallback']);
    expect(caveats.find((each) => each.includes('were withheld'))).toMatch(reason);
    expect(unsupported).toHaveLength(1);
  });

  it.each(['sqlite3', 'libsql'])('gets it from loading %s if the WebAssembly build is missing', async (name) => {
    const resolve = Reflect.get(Module, '_resolveFilename').bind(Module);
    const missing = vi.spyOn(Module, '_resolveFilename' as never);
    missing.mockImplementation(((request: string, ...rest: unknown[]) =>
      resolve(request.replace('@sqlite.org', '@nobody'), ...rest)) as never);
    onTestFinished(() => missing.mockRestore());
    const run = await runTree({ 'main.cjs': guarded(`require('${name}')`), node_modules: MODULES });
    expect(run.logs('c')).toEqual(['fallback']);
    expect(run.unsupported[0]!.what).toMatch(/npm install --save-dev @sqlite.org/);
    const unused = await runTree({ 'main.cjs': `require('${name}'); console.log('ran')`, node_modules: MODULES });
    expect(unused.logs('c')).toEqual(['ran']);
  });

  it('gets it in the seeds that start a child only after a fault', async () => {
    const root = plant({
      'main.mjs': `import { fork } from 'node:child_process'; import { setTimeout as sleep } from 'node:timers/promises';
        await sleep(500);
        for (let count = 0; count < 20; count++) {
          await fetch('http://api/').catch(() => { try { fork('report.mjs') } catch {} });
          await sleep(50);
        }`,
      'report.mjs': "await fetch('http://crashes.example/').catch(() => {})",
    });
    const api = program("require('http').createServer((_, response) => response.end()).listen(80)", 'main.cjs');
    const system = defineSystem({
      services: { api },
      clients: { c: join(root, 'main.mjs') },
      faults: ['process.crash'],
    });
    const { passed, caveats } = await explore(system, { seeds: 4, reports: false, corpus: false });
    expect(passed).toBe(4);
    expect(caveats.join()).toMatch(/withheld.*crashes\.example.*seed [1-4]/);
    expect((await replay(system, 2)).hash).toBe((await replay(system, 2)).hash);
  });
});

describe('a program without a fallback', () => {
  const child = { 'child.cjs': "require('child_process').execSync('ls')" };

  it('ends with the error of its child', async () => {
    const main = "require('child_process').fork('child.cjs')";
    await expect(runTree({ 'main.cjs': main, ...child })).rejects.toThrow(/^child\.cjs:1: child_process\.execSync/);
  });

  it('is not blamed for what fails because the child was withheld', async () => {
    const main = "try { require('child_process').fork('child.cjs') } catch { null.child }";
    await expect(runTree({ 'main.cjs': main, ...child })).rejects.toThrow(/^child\.cjs:1: child_process\.execSync/);
  });
});

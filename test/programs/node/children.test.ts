// @module-tag rare

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, redis, replay } from '../../../src/library/node.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { skipWithout } from '../../support/servers.ts';
import { REPETITION } from '../../support/sweep.ts';
import { plant, printedBy, runTree } from './loading/trees.ts';
import { program } from './programs.ts';

/** test/fixtures/node/like-node compares children and threads with Node's. These tests are about what only a simulation has. */

const quiet = { reports: false, corpus: false } as const;

const clusterOf = (handler: string) =>
  program(`import cluster from 'node:cluster'; import { createServer } from 'node:http';
    if (cluster.isPrimary) { cluster.fork(); cluster.fork(); cluster.on('exit', () => cluster.fork()) }
    else { let count = 0; createServer((request, response) => { ${handler} }).listen(80) }`);

const visitor = () =>
  program(`for (let done = 0; done < 6; ) {
      const options = { headers: { connection: 'close' }, signal: AbortSignal.timeout(1000) };
      await fetch('http://api/', options).then((response) => response.text()).then((text) => console.log(done++, text), () => {});
      await new Promise((resolve) => setTimeout(resolve, 300));
    }`);

describe('a cluster', () => {
  it('comes back after faults, and its seeds replay in any order', async () => {
    const api = clusterOf('response.end([cluster.worker.id, ++count].join())');
    const faults = ['process.crash', 'process.terminate', 'host.power-loss', 'net.reset'] as const;
    const system = defineSystem({ services: { api }, clients: { c: visitor() }, faults });
    expect((await explore(system, { ...quiet, seeds: 8 })).passed).toBeGreaterThan(5);
    const runs: string[] = [];
    for (const seed of [1, 2, 2, 1]) runs.push((await replay(system, seed)).story);
    expect(runs).toEqual(runs.toReversed());
    expect(runs[0]).toMatch(/starts a process \[\d+\]/);
  });

  it('has a state in each worker, and the crash of one is a finding', async () => {
    const run = (handler: string) =>
      replay(defineSystem({ services: { api: clusterOf(handler) }, clients: { c: visitor() }, faults: [] }), 1);
    const counts = (await run('response.end(String(++count))')).logs('c').map((line) => line.split(' ')[1]);
    expect(counts.slice(0, 6)).toEqual(['1', '1', '2', '2', '3', '3']);
    expect((await run('null.x')).reason).toMatch(/^crash at main.mjs:3/);
  });
});

it("a thread's error that its parent does not handle is a crash at the thread's line", async () => {
  const tree = { 'main.cjs': "new (require('worker_threads').Worker)('./work.js')", 'work.js': '\nnull.x' };
  expect((await runTree(tree)).reason).toMatch(/^crash at work.js:2/);
});

it('children end with the program that the host has started', async () => {
  const root = plant({
    'main.cjs': "require('child_process').fork('./child'); setTimeout(() => process.exit(), 1500)",
    'child.js': "setInterval(() => console.log('tick'), 1000)",
    'wait.cjs': 'setTimeout(() => {}, 5000)',
  });
  const clients = { c: join(root, 'main.cjs'), other: join(root, 'wait.cjs') };
  const { logs } = await replay(defineSystem({ services: { s: program('') }, clients, faults: [] }), 1);
  expect(logs('c')).toEqual(['tick']);
});

it('a cluster comes back after a crash inside a synchronous call of a worker', REPETITION, async () => {
  const api = clusterOf(
    "process.getBuiltinModule('fs').writeFileSync('count', String(++count)); response.end('saved')",
  );
  const system = defineSystem({ services: { api }, clients: { c: visitor() }, faults: ['process.crash'] });
  const { exercised } = await explore(system, { ...quiet, firstSeed: 16, seeds: 20 });
  expect(JSON.stringify(exercised)).toContain('process.crash-in-call');
});

it('a child preloads what its command line names', async () => {
  const main = "require('child_process').fork('./child', { execArgv: ['-r', './first.js', '--import=./second.mjs'] })";
  const prints = (word: string) => `console.log('${word}')`;
  const tree = { 'main.cjs': main, 'first.js': prints('a'), 'second.mjs': prints('b'), 'child.js': prints('c') };
  expect(await printedBy(tree)).toEqual(['a', 'b', 'c']);
});

it('asks the threads of Piscina not to block, and no others', async () => {
  const thread = "require('worker_threads').parentPort.postMessage(process.env.PISCINA_DISABLE_ATOMICS)";
  const main = `const { Worker } = require('worker_threads');
    for (const file of ['./node_modules/piscina/worker.js', './own.js']) new Worker(file).on('message', console.log)`;
  const { logs, caveats } = await runTree({
    'main.cjs': main,
    'node_modules/piscina/worker.js': thread,
    'own.js': thread,
  });
  expect(logs('c').toSorted()).toEqual(['1', 'undefined']);
  expect(caveats).toEqual([expect.stringContaining('The threads of piscina waited without Atomics')]);
});

it.each([
  ["cp.fork('./idle.js', { execArgv: ['--expose-gc'] })", 'the option --expose-gc of a child process or thread'],
  ["cp.fork('./idle.js', { stdio: [0, 1, 2, 'ipc', 'pipe'] })", 'a further pipe in `stdio`'],
  ["cp.fork('./idle.js').send('server', require('net').createServer().listen(80))", 'sending a server'],
  ["cp.exec('node idle.js | cat')", 'child_process.exec'],
  ["cp.spawnSync('node', ['idle.js'])", 'child_process.spawnSync'],
  ["for (;;) cp.fork('./idle.js')", 'too many'],
  ["new Worker('new BroadcastChannel(`a`)', { eval: true })", 'a BroadcastChannel in a worker thread'],
  ["new Worker('./idle.js', { workerData: new Blob([]) })", 'sending a Blob to another thread'],
  ["require('vm').runInNewContext('import(`fs`)')", 'import() in a vm context'],
])('%s is reported by name', (call, what) => {
  const main = `const cp = require('child_process'), { Worker } = require('worker_threads'); ${call}`;
  return expect(runTree({ 'main.cjs': main, 'idle.js': '' })).rejects.toThrow(what);
});

it("a vm context has the host's clock and the seed's randomness", async () => {
  const main = `const inside = require('vm').runInNewContext('[this.Date.now(), Math.random(), Intl.DateTimeFormat().format()]');
    console.log(Math.abs(inside[0] - Date.now()) < 100, inside[2] === Intl.DateTimeFormat().format(), inside[1])`;
  const [first, second] = [await printedBy({ 'main.cjs': main }), await printedBy({ 'main.cjs': main })];
  expect(first[0]).toMatch(/^true true 0\.\d+$/);
  expect(second).toEqual(first);
});

describe('with Redis', REPETITION, () => {
  skipWithout(REDIS);

  it.each([false, true])("BullMQ's sandboxed processor runs, with useWorkerThreads: %s", async (useWorkerThreads) => {
    const root = plant({
      'main.cjs': `const { Queue, Worker } = require('bullmq'), connection = { host: 'cache' };
        const queue = new Queue('sums', { connection });
        const worker = new Worker('sums', __dirname + '/sum.cjs', { connection, useWorkerThreads: ${useWorkerThreads} });
        worker.on('failed', (_, error) => console.log(error)).on('progress', (_, progress) => console.log(progress));
        worker.on('completed', async (_, sum) => { console.log(sum); await worker.close(); await queue.close() });
        queue.add('sum', [1, 2])`,
      'sum.cjs': 'module.exports = async (job) => { await job.updateProgress(50); return job.data[0] + job.data[1] }',
      node_modules: `-> ${join(import.meta.dirname, '../../../node_modules')}`,
    });
    const system = defineSystem({ services: { cache: redis() }, clients: { c: join(root, 'main.cjs') }, faults: [] });
    const { logs, reason } = await replay(system, 1);
    expect([reason, ...logs('c')]).toEqual(['', '50', '3']);
  });
});

it('answers the questions that command-line tools ask about Node', async () => {
  const main = `const { execFile } = require('node:child_process');
    execFile(process.execPath, ['--version'], (_, text) => {
      console.log(text === process.version + '\\n');
      execFile(process.execPath, ['--v8-options'], (error, options) => console.log(error, options.trim()));
    });`;
  expect(await printedBy({ 'main.cjs': main })).toEqual(['true', 'null Options:']);
});

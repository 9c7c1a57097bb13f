import { expect, it } from 'vitest';
import { defineSystem } from '../../src/library/node.ts';
import { program } from '../programs/node/programs.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';
import { endings } from './runs.ts';

const HANDLER = "process.on('uncaughtException', (error) => (console.error(error), process.exit(1)));";

const REFUSED = "connect(9, 'n1').on('error', ({ message }) => (console.error(message), process.exit(1)))";
const TIMES_OUT = `createServer((socket) => socket.resume().on('end', () => {
  console.error('FATAL waiting for the lock: timed out');
  process.exit(1);
})).listen(7, () => connect(7, 'n1').end());`;
const helper = (code: string): string =>
  `spawn(process.execPath, ['-e', ${JSON.stringify(code)}], { stdio: 'inherit' })`;

/** The service ends once, after the first writes. The adapter keeps the set itself. */
function ending(code: string, more: object = {}) {
  const entry = program(`
    import { spawn } from 'node:child_process';
    import fs from 'node:fs';
    import { connect, createServer } from 'node:net';
    import { Worker } from 'node:worker_threads';
    setInterval(() => {}, 1000);
    if (!fs.existsSync('once')) setTimeout(async () => { fs.writeFileSync('once', ''); ${code} }, 1500);`);
  const adapter = program(`
    const values = [];
    export const add = ({ value }) => void values.push(value);
    export const list = () => values;`);
  const workload = { kind: 'set', adapter, clients: 1, everyMs: 100 } as const;
  return defineSystem({
    services: { n1: { entry, restart: 'always' } },
    workload,
    faults: [],
    finalRestart: false,
    durationMs: 2_000,
    ...more,
  });
}

it.each([
  'process.abort()',
  'process.exit(1)',
  'createServer().listen(7, () => process.exit(0))',
  "new Worker('process.exit(3)', { eval: true })",
  `${HANDLER} undefined.compact()`,
  "console.error('connect ECONNREFUSED'); process.exit(1)",
  "connect(9, 'n1').on('error', ({ message }) => (console.error(message), console.error('bad index'), process.exit(1)))",
  REFUSED,
  TIMES_OUT,
  "process.on('SIGTERM', () => process.exit(1)); process.kill(process.pid, 'SIGTERM')",
  helper(
    "try { undefined.all } catch (error) { console.error('FATAL cannot compact'); console.error(error); process.exit(1) }",
  ),
])('a node in Node fails the run with `%s`, if no fault explains that', async (code) => {
  expect(await endings(ending(code), 1)).toEqual([expect.stringMatching(/^fatal-exit/)]);
});

it.each([
  [REFUSED, { strikes: [{ fault: 'process.pause', host: 'n1', atMs: 1_000, forMs: 200 }] }],
  [helper("console.error('nothing to compact'); process.exit(1)"), {}],
  ["console.error('reloading'); process.exit(1)", { logLines: { harmless: [/reloading/] } }],
  ['process.abort()', { failOnCrash: 'none' }],
])('`%s` is allowed with %o', async (code, more) => {
  expect(await endings(ending(code, more), 1)).toEqual(['passed']);
});

it('a connection that is closed explains no timeout, also after a fault', async () => {
  const strikes = [{ fault: 'disk.full', host: 'n1', atMs: 500, forMs: 100 }];
  expect(await endings(ending(TIMES_OUT, { strikes }), 1)).toEqual([expect.stringMatching(/^fatal-exit/)]);
});

const worker = (code: string): string => `new Worker(${JSON.stringify(code)}, { eval: true })`;
const POSTS = "require('node:worker_threads').parentPort.postMessage('next');";
const FAILED_WRITE =
  "await new Promise((done) => setTimeout(done, 200)); try { fs.writeFileSync('wal', Buffer.alloc(9000)); } catch {}";
const TAKES_INPUT = `await new Promise((done) => {
  createServer((socket) => socket.on('data', done)).listen(7);
  connect(7, 'n1').write('next');
});`;

it.each([
  ["console.error('the journal is gone'); process.exit(1)", /^passed/],
  [`${TAKES_INPUT} console.error('the journal is gone'); process.exit(1)`, /^fatal-exit/],
  [`${worker(`${POSTS} setInterval(() => {}, 1000)`)}.on('message', () => process.exit(1))`, /^fatal-exit/],
  [`${worker(`${POSTS} process.exit()`)}.on('message', () => process.exit(1))`, /^passed/],
  ["throw new Error('the journal is gone')", /^crash at/],
  ["throw new Error('cannot append (ENOSPC)')", /^passed/],
  ['process.abort()', /^fatal-exit/],
])('after a failed write, `%s` ends with %s', async (code, expected) => {
  const strikes = [{ fault: 'disk.full', host: 'n1', atMs: 1_600, forMs: 150 }];
  expect(await endings(ending(`${FAILED_WRITE} ${code}`, { strikes }), 1)).toEqual([expect.stringMatching(expected)]);
});

it.each([
  ["new Worker('throw new Error(1)', { eval: true }).on('error', () => {})", /^crash at/],
  ["fs.appendFileSync('node.log', 'checksum mismatch\\n')", /^fatal-line/],
])('a node that goes on after `%s` fails the run', async (code, expected) => {
  const defined = ending(code, { logLines: { fatal: [/mismatch/] } });
  expect(await endings(defined, 1)).toEqual([expect.stringMatching(expected)]);
});

it('a programming error fails the run also while the node stops on a signal', async () => {
  const code = `${HANDLER} process.on('SIGTERM', () => undefined.flush())`;
  const strikes = [{ fault: 'process.terminate', host: 'n1', atMs: 1_800 }];
  expect(await endings(ending(code, { strikes }), 1)).toEqual([expect.stringMatching(/^fatal-exit/)]);
});

it('an exit counts although a later fault of a scenario starts the node again', async () => {
  const cwd = userProject({
    'node.mjs': `import fs from 'node:fs';
      setInterval(() => {}, 1000);
      if (!fs.existsSync('once')) setTimeout(() => {
        fs.writeFileSync('once', '');
        console.error('FATAL bad index');
        process.exit(1);
      }, 5000);`,
    'adapter.mjs': 'const all = []; export const add = ({ value }) => void all.push(value), list = () => all;',
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      const beside = (name) => new URL(name, import.meta.url);
      export default defineSystem({
        services: { n1: { entry: beside('node.mjs'), restart: 'no' } },
        workload: { kind: 'set', adapter: beside('adapter.mjs'), clients: 1, everyMs: 100 },
        faults: [], finalRestart: false, durationMs: 1_000,
      });`,
    'scenarios/app/late.yaml': `{id: late, title: A late kill, severity: P1, why: It is survived.,
      inject: [{label: kill, fault: host.power-loss, target: n1, at: 7s}]}`,
  });
  const { code, out, err } = await inProcess(cwd, 'run', 'scenarios/app/late.yaml', '--seed', '1', '--jobs', '1');
  expect([code, out], err + out).toEqual([1, expect.stringContaining('FATAL bad index')]);
});

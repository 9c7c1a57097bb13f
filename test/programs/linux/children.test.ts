/** The ends of all processes of a service are judged, and not only that of its first one. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { layerOf, workFolder, writeLayout } from '../containers/kit.ts';
import { program } from '../node/programs.ts';
import { compiled } from './kit.ts';

const root = compiled({ ends: ['ends.c'], plain: ['-static', '-s', 'ends.c'] });
const images = workFolder();

const CALLS = `import { connect } from 'node:net';
  setInterval(() => connect(7, 'db').on('error', () => {}).resume().end('request'), 100);`;

function run(script: string, more: object = {}, db: object = { command: ['sh', '-c', script] }) {
  const services = { db, caller: program(CALLS) };
  return replay(
    defineSystem({ root, services, faults: [], durationMs: 1_500, requireWork: false, finalRestart: false, ...more }),
    1,
  );
}

const loop = (mode: string): string => `while :; do ./ends ${mode}; sleep 0.1; done`;
const FULL = { strikes: [{ fault: 'disk.full', host: 'db', atMs: 250, forMs: 100 }] };
const PAUSED = { strikes: [{ fault: 'process.pause', host: 'db', atMs: 250, forMs: 100 }] };
const KILLED = { strikes: [{ fault: 'process.crash', host: 'db', atMs: 500, forMs: 100 }] };

it.each([
  ['a worker that exits silently', 'exec ./ends worker-fails', {}, '[/ends exits with 3$/]'],
  [
    'that worker, with the printed line',
    'exec ./ends worker-fails',
    { logLines: { harmless: [/ends exits with 3/] } },
    '',
  ],
  ['a worker that is replaced routinely', 'exec ./ends worker-retires', {}, ''],
  ['a worker that its master kills', 'exec ./ends master-kills', {}, 'ends dies of SIGKILL'],
  [
    'a worker that its master kills after a pause',
    'exec ./ends master-kills',
    PAUSED,
    'givesUp: [/ends dies of SIGKILL$/]',
  ],
  [
    'that worker, with the printed line',
    'exec ./ends master-kills',
    { ...PAUSED, logLines: { givesUp: [/ends dies of SIGKILL$/] } },
    '',
  ],
  ['a fork that never serves', 'exec ./ends fork-fails', {}, 'ends exits with 3'],
  ['a server that exits with 0 under a script', loop('retires'), {}, 'ends exits with 0'],
  ['a worker that stops at a failed write', 'exec ./ends worker-stops', FULL, ''],
  ['a server that stops there under a script', loop('stops'), FULL, ''],
  ['a server that takes one more request first', loop('stops-late'), FULL, 'givesUp: [/ends exits with 3$/]'],
  ['a helper that also fails without faults', './ends 3; exec sleep 999', KILLED, ''],
  [
    'a helper that fails only after a fault',
    '[ -e once ] && ./ends 3; : >once; exec sleep 999',
    KILLED,
    'ends exits with 3',
  ],
  ['a tool of the system that does so', '[ -e once ] && grep -q x once; : >once; exec sleep 999', KILLED, ''],
])('the end of %s', async (_, script, more, expected) => {
  const { verdict, reason } = await run(script, more);
  expect([verdict, reason]).toEqual([expected ? 'failed' : 'passed', expect.stringContaining(expected)]);
});

it.each([
  ['a stripped tool that is no standard one', 'ends', 'failed'],
  ['a standard tool', 'cmp', 'passed'],
])('the error code of %s in /usr/bin', async (_, name, expected) => {
  const layers = [layerOf({ [`usr/bin/${name}`]: readFileSync(join(root, 'plain')) })];
  const config = { Entrypoint: [`/usr/bin/${name}`, 'checks-again'], WorkingDir: '/data' };
  const image = writeLayout(join(images, name), { layers, config });
  const { verdict, reason } = await run('', KILLED, { image });
  expect([verdict, reason.includes('exits with 3')], reason).toEqual([expected, expected === 'failed']);
});

const HANDLER = "export default () => new Response('done');";

it.each([
  ['if (!ok) process.exit(1);', 'passed'],
  ["if (!ok) throw new Error('the store has answered ' + status);", 'passed'],
  ["if (!ok) throw new Error('gap');", 'failed'],
  ['if (!ok) { while (!(await put()).ok); process.exit(1); }', 'failed'],
])('after an injected error of an outside host, a node with `%s` has %s', async (reaction, verdict) => {
  const entry = program(`const put = () => fetch('http://store/a', { method: 'PUT', body: 'a' });
    for (;;) {
      const { ok, status } = await put();
      ${reaction}
      await new Promise((done) => setTimeout(done, 100));
    }`);
  const adapter = program('const all = []; export const add = ({ value }) => void all.push(value), list = () => all;');
  const outcome = await replay(
    defineSystem({
      services: { n1: { entry } },
      workload: { kind: 'set', adapter, clients: 1, everyMs: 100 },
      outside: { store: { entry: program(HANDLER) } },
      http: 'portable',
      faults: [],
      strikes: [{ fault: 'outside.500', host: 'store', atMs: 400 }],
      durationMs: 1_500,
      finalRestart: false,
    }),
    1,
  );
  expect(outcome.verdict, outcome.reason).toBe(verdict);
});

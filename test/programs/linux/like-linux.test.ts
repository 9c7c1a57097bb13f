import { execFileSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({
  cases: ['cases.c'],
  static: ['cases.c', '-static'],
  sequences: ['sequences.c'],
  rebind: ['rebind.c'],
});
const SEEDS = process.env['FIREDRILL_SWEEPS'] === 'whole' ? 300 : 12;
const EXT4_MAGIC = 0xef53;

it.each([
  'cases threads',
  'cases processes',
  'cases signals',
  'cases events',
  'cases asynchronous_io',
  'cases long_writes',
  'static threads',
  'rebind',
  `sequences files 1 ${SEEDS}`,
  ...(statfsSync(tmpdir()).type === EXT4_MAGIC ? [`sequences blocks 1 ${SEEDS}`] : []),
  `sequences streams 1 ${SEEDS}`,
  `sequences tcp 1 ${SEEDS}`,
])('%s prints the same on real Linux and in the simulation', async (line) => {
  const [name, ...args] = line.split(' ');
  const real = execFileSync(join(root, name!), args, { cwd: scratch(), encoding: 'utf8', maxBuffer: 1e8 });
  const clients = { test: { command: [`./${name}`, ...args] } };
  const run = await replay(defineSystem({ root, services: { idle: IDLE }, clients, faults: [] }), 1);
  expect(run.logs('test').length).toBeGreaterThan(2);
  expect(run.logs('test')).toEqual(real.trimEnd().split('\n'));
  expect(run.unsupported).toEqual([]);
});

it('after a minute, only a connection that is still open holds its port', async () => {
  const clients = Object.fromEntries([0, 1, 3].map((ending) => [`c${ending}`, { command: ['./rebind', `${ending}`] }]));
  const run = await replay(defineSystem({ root, services: { idle: IDLE }, clients, faults: [], timeoutMs: 90_000 }), 1);
  expect(Object.keys(clients).map((name) => run.logs(name))).toEqual([['0'], ['1'], ['1']]);
});

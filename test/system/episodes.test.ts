import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, explore, replay, type SystemDefinition } from '../../src/library/node.ts';
import { folder, program } from '../programs/node/programs.ts';

/** A service that loads many files, and counts its connections in `count`. */
function costly(onConnection = ''): string {
  const root = folder();
  for (let n = 0; n < 100; n++) writeFileSync(join(root, `${n}.cjs`), '');
  const source = `const { always } = require('firedrill/probes'); let count = 0; console.log('boot');
    for (let n = 0; n < 100; n++) require('./' + n + '.cjs');
    require('node:net').createServer((socket) => { count++; socket.on('error', () => {}).resume(); ${onConnection} }).listen(7)`;
  writeFileSync(join(root, 'main.cjs'), source);
  return join(root, 'main.cjs');
}

const client = () =>
  program(`import net from 'node:net'; console.log('works');
    net.connect(7, 's').on('error', () => {}); setTimeout(() => process.exit(), 1_000)`);
const systemOf = (s: string, more: Partial<SystemDefinition> = {}) =>
  defineSystem({ services: { s }, clients: { c: client() }, faults: ['process.pause'], faultMsMax: 100, ...more });
const passes = async (...args: Parameters<typeof systemOf>) => (await replay(systemOf(...args), 1)).logs('c').length;

it('a costly boot serves several episodes, and each with a fault is counted', async () => {
  const system = systemOf(costly());
  const { logs } = await replay(system, 1);
  expect([logs('s').length, logs('c').length]).toEqual([2, 6]);
  expect(await explore(system, { seeds: 3 })).toMatchObject({ passed: 3, episodes: 18 });
  expect(await explore(systemOf(costly(), { faults: [], episodes: 3 }), { seeds: 1 })).toMatchObject({ episodes: 0 });
});

it('clients run once where something may depend on it, or the boot is cheap', async () => {
  expect(await passes(costly(), { atEnd() {} })).toBe(1);
  expect(await passes(costly(), { episodes: 1 })).toBe(1);
  expect(await passes(costly(`always('once', count === 1)`))).toBe(1);
  expect(await passes(program(''))).toBe(1);
  expect(await passes(program(''), { atEnd() {}, episodes: 3 })).toBe(3);
});

it('a failure of a later episode shrinks to the first, unless it needs the earlier ones', async () => {
  const failure = (body: string) =>
    explore(
      systemOf(costly(body), { episodes: 6, faults: ['process.pause', 'net.reset', 'clock.step', 'disk.slow'] }),
      {
        reports: false,
        firstSeed: 2,
      },
    ).then(String, ({ message }) => message);
  const reset = await failure(`socket.on('error', () => always('no reset', false))`);
  expect(reset).toMatch(/no reset[\s\S]*faults to 1\b/);
  expect(reset).not.toContain('for episode');
  expect(await failure(`always('few', count < 3)`)).toMatch(/episode 3[\s\S]*faults to 0\b/);
});

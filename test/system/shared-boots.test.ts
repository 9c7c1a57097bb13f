// @module-tag rare

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemOf as prepared } from '../../src/commands/explore/seeds.ts';
import { defineSystem, explore, replay, type SystemDefinition } from '../../src/library/node.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { ProgramsSubject } from '../../src/system/run/programs-subject.ts';
import { folder, program } from '../programs/node/programs.ts';

/** It prints a random number when it boots, and another for each connection. */
const service = (more = '') => `console.log('boot', Math.random()); ${more}
  require('node:net').createServer((socket) => { console.log('serves', Math.random()); socket.on('error', () => {}).resume() }).listen(7)`;

function loading(files: number, more = ''): string {
  const root = folder();
  for (let n = 0; n < files; n++) writeFileSync(join(root, `${n}.cjs`), '');
  writeFileSync(
    join(root, 'main.cjs'),
    `for (let n = 0; n < ${files}; n++) require('./' + n + '.cjs'); ${service(more)}`,
  );
  return join(root, 'main.cjs');
}

const client = () =>
  program(
    `import net from 'node:net'; net.connect(7, 's').on('error', () => {}); setTimeout(() => process.exit(), 1_000)`,
  );
const systemOf = (s: string, more: Partial<SystemDefinition> = {}) =>
  defineSystem({ services: { s }, clients: { c: client() }, faults: ['process.pause'], faultMsMax: 100, ...more });
const shared = (more: Partial<SystemDefinition> = {}, code = '') =>
  systemOf(loading(0, code), { shareBoots: true, ...more });
const printed = async (system: ReturnType<typeof systemOf>, seed: number, word: string) =>
  (await replay(system, seed)).logs('s').filter((line) => line.startsWith(word));

it('seven of eight seeds of a large service share one of a few boots', async () => {
  const { draw } = await prepared(systemOf(loading(400)));
  const boots = Array.from({ length: 1_024 }, (_, at) => draw(at + 1).settings?.['boot']);
  expect(boots.slice(0, 10)).toEqual([undefined, 1, 1, 1, 1, 1, 1, 1, undefined, 1]);
  expect(boots.filter((boot) => boot === undefined)).toHaveLength(128);
  expect(new Set(boots)).toEqual(new Set([undefined, 1, 2, 3, 4]));
});

it('a shared boot leaves a run all its episodes', async () => {
  const { draw } = await prepared(systemOf(loading(400)));
  expect(draw(2).settings).toMatchObject({ boot: 1, episodes: 6 });
});

it('no boot is shared where it is cheap, switched off, or has scheduled faults', async () => {
  const strikes = [{ fault: 'process.pause', host: 's', atMs: 10 }] as const;
  for (const system of [systemOf(loading(0)), systemOf(loading(400), { shareBoots: false }), shared({ strikes })])
    expect((await prepared(system)).draw(2).settings?.['boot']).toBeUndefined();
});

it('seeds that share a boot are equal in it, and differ after it', async () => {
  const system = shared();
  expect(await printed(system, 2, 'boot')).toEqual(await printed(system, 3, 'boot'));
  expect(await printed(system, 2, 'boot')).not.toEqual(await printed(system, 130, 'boot'));
  expect(await printed(system, 2, 'serves')).not.toEqual(await printed(system, 3, 'serves'));
  expect(await explore(system, { seeds: 8 })).toMatchObject({ passed: 8, episodes: 8 });
});

it('a plan with a shared boot has the same run where the definition shares none', async () => {
  const entry = loading(0);
  const [on, off] = [await prepared(systemOf(entry, { shareBoots: true })), await prepared(systemOf(entry))];
  const hashOn = async (system: typeof on) => (await runOn(system, on.draw(2), { recording: false })).result.traceHash;
  expect(await hashOn(off)).toBe(await hashOn(on));
});

it('the last restart is left out only where nothing can depend on it', async () => {
  const boots = async (system: ReturnType<typeof systemOf>, seed = 2) => (await printed(system, seed, 'boot')).length;
  expect(await boots(shared())).toBe(1);
  expect(await boots(shared({ atEnd() {} }))).toBe(1);
  expect(await boots(shared(), 9)).toBe(2);
  expect(await boots(shared({}, `require('node:fs').writeFileSync('state', 'x');`))).toBe(2);
  expect(await boots(shared({ auditors: { a: program('') } }))).toBe(2);
  expect(await boots(shared({ async atEnd() {} }))).toBe(2);
});

it('atEnd counts only after the services have restarted', async () => {
  const needing = (boots: number) =>
    shared({
      atEnd({ logs, fail }) {
        if (logs('s').filter((line) => line.startsWith('boot')).length < boots) fail('too few boots');
      },
    });
  expect((await replay(needing(2), 2)).verdict).toBe('passed');
  expect(await replay(needing(3), 2)).toMatchObject({ verdict: 'failed', reason: 'too few boots' });
});

it("seeds that share a boot share bcrypt's salts, which all differ within a run", async () => {
  const entry = loading(
    0,
    `const salt = () => console.log('salt', require('bcrypt').gen_salt_sync('b', 4, require('node:crypto').randomBytes(16)));
     setTimeout(salt, 500); setTimeout(salt, 600);`,
  );
  mkdirSync(join(entry, '../node_modules/bcrypt'), { recursive: true });
  writeFileSync(
    join(entry, '../node_modules/bcrypt/index.js'),
    "module.exports = require('node-gyp-build')(__dirname)",
  );
  const system = systemOf(entry, { shareBoots: true, settleMs: 1_000 });
  const salts = async (seed: number) => (await printed(system, seed, 'salt')).slice(0, 2);
  expect(await salts(2)).toEqual(await salts(3));
  expect(new Set([...(await salts(2)), ...(await salts(9)), ...(await salts(17))]).size).toBe(6);
});

it('the episodes of an unchanged system are tried only once', async () => {
  vi.stubEnv('FIREDRILL_CACHE', folder());
  const start = vi.spyOn(ProgramsSubject.prototype, 'start');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    start.mockRestore();
  });
  const [s, c] = [loading(100), client()];
  const runs = async (more = {}) => {
    start.mockClear();
    const { draw } = await prepared(systemOf(s, { clients: { c }, ...more }));
    return [start.mock.calls.length, draw(2).settings?.['episodes']];
  };
  expect([await runs(), await runs(), await runs({ timeoutMs: 5_000 })]).toEqual([
    [2, 6],
    [1, 6],
    [2, 6],
  ]);
});

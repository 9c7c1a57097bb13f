// @module-tag rare

import { expect, it } from 'vitest';
import { prepared } from '../../../src/engine/systems/defined.ts';
import { defineSystem, type RedisOptions, redis, replay, type SystemDefinition } from '../../../src/library/node.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(REDIS);

const program = (name: string) => ({ entry: new URL('../../fixtures/redis/edges.mjs', import.meta.url), args: [name] });
const system = (name: string, more: Partial<SystemDefinition> = {}, options: RedisOptions = {}) =>
  defineSystem({
    clients: { app: program(name) },
    faults: [],
    ...more,
    services: { cache: redis(options), ...more.services },
  });
const logsOf = async (...args: Parameters<typeof system>) => (await replay(system(...args), 1)).logs('app');

it('wakes a blocked client when its key expires', async () => {
  expect(await logsOf('expiringStream')).toEqual(['40']);
});

it('disconnects a subscriber that does not read', async () => {
  expect(await logsOf('slowSubscriber')).toEqual([':0']);
});

it('drops a client that has vanished after twice tcp-keepalive', async () => {
  const strikes = [{ fault: 'net.partition', host: 'gone', atMs: 500, forMs: 60_000 }] as const;
  const more = { services: { gone: program('idle') }, strikes };
  expect(await logsOf('countClients', more, { config: { 'tcp-keepalive': 9 } })).toEqual(['2', '1']);
});

// By its default rules Redis takes a snapshot after five minutes and 100 changes.
it.each([
  ['process.crash', 299_000, ':0'],
  ['process.crash', 302_000, ':100'],
  ['redis.down', 302_000, ':100'],
] as const)('has the snapshot that was due when %s hits an idle server at %d ms', async (fault, atMs, keys) => {
  const strikes = [{ fault, host: 'cache', atMs }];
  expect(await logsOf('hundredKeys', { strikes }, { persist: 'rdb' })).toEqual([keys]);
});

it.each([
  [10_000, false],
  [60_000, true],
])('a power loss at %d ms spares what a crashed server had not synced: %s', async (atMs, isSpared) => {
  let keys: unknown;
  const strikes = [
    { fault: 'process.crash', host: 'cache', atMs: 1_800 },
    { fault: 'host.power-loss', host: 'cache', atMs },
  ] as const;
  const atEnd = ({ command }) => {
    keys = command('cache', 'DBSIZE');
  };
  await logsOf('fiveKeys', { strikes, atEnd }, { persist: 'everysec' });
  expect(keys === 5).toBe(isSpared);
});

it('names the settings that have no effect', async () => {
  const part = redis({ config: { 'slowlog-log-slower-than': 10, hz: 20, 'aof-load-truncated': 'no' } });
  expect((await part.prepare('cache', { cache: part })).caveat).toMatch(
    /not simulated: slowlog-log-slower-than, aof-load-truncated\.$/,
  );
});

it.each([
  ['redis.fragments', 'pieces', ['split, and whole']],
  ['redis.reset-midway', 'pieces', ['reset after a part']],
  ['redis.reset-midway', 'message', ['reset after a part']],
] as const)('%s hits the middle of what the server sends (%s)', async (fault, name, logs) => {
  expect(await logsOf(name, { strikes: [{ fault, host: 'cache', atMs: 500, forMs: 5_000 }] })).toEqual(logs);
});

it('aims runs at an expiry, at a reconnect and at a repeated fault, and fails over only on request', async () => {
  const { draw } = await prepared(defineSystem({ services: { cache: redis() }, clients: { app: program('lock') } }))!;
  const plans = Array.from({ length: 200 }, (_, seed) => draw(seed + 1).faults);
  const some = (holds: (faults: (typeof plans)[number]) => boolean) => plans.filter(holds).length;
  const outlastsLock = ([{ trigger, durationUs }, second]) =>
    second === undefined && trigger.mark === 'after a command: SET' && durationUs > 2_990_000;
  expect(some((faults) => faults.length > 0 && outlastsLock(faults))).toBeGreaterThan(3);
  expect(some(([, second]) => second?.trigger.mark === 'struck:f101')).toBeGreaterThan(3);
  expect(some(([first]) => Number(first?.params['times']) >= 12)).toBeGreaterThan(3);
  for (const aim of ['redis.fragments', 'redis.reset-midway']) {
    expect(some(([first]) => first?.kind === aim)).toBeGreaterThan(1);
    expect(plans.findIndex(([first]) => first?.kind === aim) + 1).toBeGreaterThanOrEqual(64);
  }
  expect(some((faults) => faults.some(({ kind }) => kind === 'redis.failover'))).toBe(0);
});

import { describe, expect, it } from 'vitest';
import { RedisClient } from '../../../src/cluster/infrastructure/redis/client.ts';
import { redisMetrics } from '../../../src/cluster/infrastructure/redis/metrics.ts';
import type { Redis } from '../../../src/cluster/infrastructure/redis/server.ts';
import { MINUTE, SECOND } from '../../../src/sim/time.ts';
import { Rig, redis } from './rig.ts';

const serverOf = (rig: Rig, id = 0): Redis => rig.host(id).process as Redis;

describe('Redis', () => {
  it('lets keys expire, also across a restart', () => {
    const rig = new Rig([redis({ persistence: 'aof' })]);
    rig.sh('redis-cli set a 1 ex 10');
    rig.restart(0);
    expect(rig.sh('redis-cli ttl a; sleep 9; redis-cli exists a')).toBe('9\n0\n');
  });

  it.each([
    ['noeviction', true, 'a b c'],
    ['allkeys-lru', true, 'b c'],
    ['volatile-lru', true, 'a c'],
    ['volatile-ttl', true, 'a b'],
    ['volatile-lru', false, 'b c'],
  ] as const)('under %s (sparing lasting keys: %s) keeps %s', (policy, spares, kept) => {
    const rig = new Rig([redis({ policy, maxMemoryBytes: 150, rules: { sparesLastingKeys: () => spares } })]);
    expect(rig.sh('redis-cli set a 1; redis-cli setex b 99 1; redis-cli setex c 9 1; redis-cli ping')).toMatch(/PONG/);
    expect(serverOf(rig).keys().join(' ')).toBe(kept);
    expect(rig.sh('redis-cli set d 1')).toMatch(policy === 'noeviction' ? /^OOM/ : /^OK/);
  });

  it('goes back to its snapshot after a crash, and takes no writes while it cannot save', () => {
    const rig = new Rig([redis({ persistence: 'rdb', saveUs: MINUTE })]);
    rig.sh('redis-cli set a 1; sleep 61; redis-cli set a 2');
    rig.restart(0);
    expect(serverOf(rig).peek('a')).toBe('1');
    const { disk } = rig.host(0);
    disk.fillBytes = disk.freeBytes();
    expect(rig.sh('redis-cli incr a; sleep 61; redis-cli incr a')).toMatch(/^2\nMISCONF/);
    disk.fillBytes = 0;
    expect(rig.sh('sleep 6; redis-cli incr a')).toBe('3\n');
  });

  it.each([
    ['del', { code: 'ETIMEDOUT' }],
    ['unlink', 'PONG'],
  ])('shows a big key, and what %s of it does to others', (command, answer) => {
    const rig = new Rig([redis()]);
    rig.host(0).act(() => serverOf(rig).plant('big', { type: 'hash', elements: 10_000_000, bytes: 1 << 30 }));
    expect(rig.sh('redis-cli --bigkeys')).toContain(`hash found '"big"' has 10000000 fields`);
    expect(rig.sh('redis-cli info memory | grep used_memory_human')).toBe('used_memory_human:1.00G\r\n');
    rig.sh(`timeout 1 redis-cli ${command} big`);
    const client = new RedisClient(rig.client, { server: () => 0, timeoutUs: SECOND });
    expect([rig.run(client.command('ping'))]).toMatchObject([answer]);
  });

  it('serves old clients and turns new ones away at its limit', () => {
    const rig = new Rig([redis()]);
    const client = new RedisClient(rig.client, { server: () => 0, timeoutUs: SECOND });
    rig.run(client.command('ping'));
    serverOf(rig).occupy(20_000);
    expect(rig.sh('redis-cli ping')).toBe('ERR max number of clients reached\n\n');
    expect(redisMetrics(rig.host(0))).toMatchObject([{ name: 'redis_up', value: 0 }]);
    expect(rig.run(client.command('client', 'kill', 'type', 'normal'))).toBe(9_999);
    expect(rig.sh('redis-cli -h s0 ping', 'client')).toBe('PONG\n');
  });

  it('empties its replica when it comes back empty', () => {
    const rig = new Rig([redis(), redis({ replicaOf: 0 })]);
    expect(rig.sh('redis-cli set a 1; sleep 1; redis-cli -h s1 get a; redis-cli -h s1 del a')).toMatch(
      /^OK\n1\nREADONLY/,
    );
    rig.restart(0);
    expect(rig.sh('sleep 2; redis-cli replicaof no one; redis-cli incr a', 's1')).toBe('OK\n1\n');
  });

  it('is not on the host of the operator', () => {
    const refused = 'Could not connect to Redis at 127.0.0.1:6379: Connection refused\nexit 1';
    expect(new Rig([redis()]).sh('redis-cli ping', 'client')).toBe(refused);
  });
});

// @module-tag rare

import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  defineSystem,
  explore,
  type RedisOptions,
  redis,
  replay,
  type Strike,
  type SystemDefinition,
} from '../../../src/library/node.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(REDIS);
afterEach(() => vi.unstubAllEnvs());

const entry = new URL('../../fixtures/redis/cases.ts', import.meta.url);
const system = (args: string[], options: RedisOptions = {}, more: Partial<SystemDefinition> = {}) =>
  defineSystem({
    services: { cache: redis(options) },
    clients: { client: { entry, args } },
    faults: [],
    timeoutMs: 9_000_000,
    ...more,
  });
const at = (fault: Strike['fault'], atMs = 1_050, forMs = 1_000) => ({
  strikes: [{ fault, host: 'cache', atMs, forMs }],
});
const withReplica = { services: { cache: redis(), replica: redis({ replicaOf: 'cache' }) } };

/** The replies to thirty INCRs, and the counter after the last restart. */
async function counted(options: RedisOptions, more: Partial<SystemDefinition>, seed = 1) {
  let kept = 0;
  const atEnd: SystemDefinition['atEnd'] = ({ command }) => {
    kept = Number(command('cache', 'GET', 'n'));
  };
  const { logs, story, reason } = await replay(system(['repeat', 'INCR', 'n'], options, { atEnd, ...more }), seed);
  expect(reason).toBe('');
  const replies = logs('client');
  return { replies, acknowledged: replies.filter((reply) => /^\d+$/.test(reply)).length, kept, story };
}

describe('Redis in virtual time', () => {
  it.each(['expiry', 'blocking', 'groups', 'pages', 'resp3', 'tls', 'large', 'restarts'])('%s', async (name) => {
    expect(await replay(system([name]), 1)).toMatchObject({ reason: '', verdict: 'passed' });
  });

  it('takes its randomness from the seed, and shows nothing of the machine or of earlier runs', async () => {
    const [first, second] = [system(['random']), system(['random'])];
    const runs = [await replay(first, 1), await replay(first, 2), await replay(second, 2), await replay(second, 1)];
    const [one, two, twoAgain, oneAgain] = runs.map(({ logs }) => logs('client'));
    expect([oneAgain, twoAgain]).toEqual([one, two]);
    expect(one![0]).not.toBe(two![0]);
    expect(one!.join('\n')).toMatch(/allocator_resident:0/);
    expect(one!.join('\n')).not.toMatch(/\/tmp|\/usr/);
  });

  it('checks passwords once one is configured', async () => {
    const { logs } = await replay(system(['send', 'AUTH', 'wrong'], { config: { requirepass: 'right' } }), 1);
    expect(logs('client')[0]).toMatch(/^WRONGPASS/);
  });

  it('shows commands in the trace, and no password or raw bytes', async () => {
    const lines = (await replay(system(['resp3']), 1)).story
      .split('\n')
      .filter((line) => /^\s*\S+ s +cache /.test(line));
    expect(lines.join('\n')).toMatch(/client: HGETALL h -> \["f", "v"\].*sends client \["message", "news", "hello"\]/s);
    expect(lines.join('\n')).not.toMatch(/anything|\$\d/);
  });
});

describe('the faults of Redis', () => {
  it('loses a command before it runs, or its reply after', async () => {
    expect(await counted({}, at('redis.reset-before'))).toMatchObject({ acknowledged: 29, kept: 29 });
    expect(await counted({}, at('redis.reset-after'))).toMatchObject({ acknowledged: 29, kept: 30 });
  });

  it.each([
    ['redis.readonly', 'READONLY'],
    ['redis.loading', 'LOADING'],
    ['redis.down', 'lost'],
  ] as const)('%s makes it answer %s for a while', async (fault, error) => {
    const { replies, kept } = await counted({}, at(fault));
    expect(replies.filter((reply) => reply.startsWith(error))).toHaveLength(10);
    expect([replies.at(-1), kept]).toEqual(['20', 20]);
  });

  it('answers MISCONF while its disk is full', async () => {
    const { replies } = await counted({ persist: 'everysec' }, at('redis.disk-full', 550, 500));
    expect(replies.join()).toMatch(/^1,.*MISCONF.*,\d+$/);
  });

  it('starts again when it has exited because of a full disk', async () => {
    const { acknowledged, kept, story } = await counted({}, at('redis.disk-full', 550, 500));
    expect(story).toContain('exits with 1');
    expect([acknowledged < 30, kept]).toEqual([true, acknowledged]);
  });

  it('loses what `persist` implies', async () => {
    const lostBy = async (persist: RedisOptions['persist'] & string, fault: Strike['fault'], seed = 1) => {
      const { replies, acknowledged } = await counted({ persist }, at(fault, 1_850), seed);
      return acknowledged - Number(replies.at(-1));
    };
    expect(await lostBy('always', 'host.power-loss')).toBe(0);
    expect(await lostBy('everysec', 'process.crash')).toBe(0);
    expect(await lostBy('everysec', 'host.power-loss')).toSatisfy((lost) => lost > 0 && lost <= 10);
    expect(await lostBy('rdb', 'process.crash')).toBe(18);
    expect(await lostBy('none', 'process.crash')).toBe(18);
  });

  it('keeps a snapshot, and what was unsynced when only the process is killed at the end', async () => {
    expect((await counted({ persist: 'rdb', config: { save: '1 1' } }, {})).kept).toBeGreaterThan(15);
    expect((await counted({ persist: 'everysec' }, {})).kept).toBe(30);
  });

  it('evicts only keys that the policy allows', async () => {
    let keys: string[] = [];
    const atEnd: SystemDefinition['atEnd'] = ({ command }) => {
      keys = command('cache', 'KEYS', '*');
    };
    const config = { 'maxmemory-policy': 'volatile-lru' };
    const { story } = await replay(system(['volatile'], { config }, { ...at('redis.evict', 500), atEnd }), 1);
    expect(story).toContain('evicts lock');
    expect(keys).toEqual(['kept']);
  });

  it('replicates, and WAIT sees a replica that lags', async () => {
    expect((await replay(system(['replicated'], {}, withReplica), 1)).logs('client')).toEqual(['1 v']);
    const lagging = system(['replicated'], {}, { ...withReplica, ...at('redis.replica-lag', 1_400) });
    expect((await replay(lagging, 1)).logs('client')).toEqual(['0 null']);
  });

  it('loses acknowledged writes in a failover to a replica that the system does not name', async () => {
    const { acknowledged, kept } = await counted({}, at('redis.failover'));
    expect(kept).toBeGreaterThan(0);
    expect(acknowledged - kept).toBeGreaterThanOrEqual(5);
  });

  it('loses acknowledged writes in a failover, and the replica follows the new primary', async () => {
    const { acknowledged, kept } = await counted({}, { ...withReplica, ...at('redis.failover', 1_550, 500) });
    expect([acknowledged, kept]).toEqual([30, 25]);
    const atEnd: SystemDefinition['atEnd'] = ({ command }) => expect(command('replica', 'GET', 'n')).toBe('25');
    await counted({}, { ...withReplica, ...at('redis.failover', 1_550, 500), settleMs: 2_000, atEnd });
  });

  it('generates its faults, and shrinks a failure to one of them', { tags: ['end-to-end'] }, async () => {
    const atEnd: SystemDefinition['atEnd'] = ({ command, logs, fail }) => {
      if (logs('client').filter((line) => /^\d/.test(line)).length < command('cache', 'INCRBY', 'n', 0))
        fail('counted unseen');
    };
    const faults = ['redis.reset-before', 'redis.reset-after', 'redis.readonly'] as const;
    const found = explore(system(['repeat', 'INCR', 'n'], {}, { faults, atEnd }), { seeds: 10, shrinkRuns: 10 });
    await expect(found).rejects.toThrow(/counted unseen.*redis.reset-after/s);
  });
});

it('runs BullMQ while replies are lost, with equal hashes for equal seeds', async () => {
  const queue = (role: string) => ({ entry: new URL('../../fixtures/redis/queue.ts', import.meta.url), args: [role] });
  const jobs = defineSystem({
    services: { cache: redis(), worker: queue('worker') },
    clients: { producer: queue('producer') },
    faults: ['redis.reset-after'],
    atEnd: ({ logs }) => expect(new Set(logs('worker'))).toEqual(new Set(['now', 'later'])),
  });
  const [first, other, again] = [await replay(jobs, 1), await replay(jobs, 2), await replay(jobs, 1)];
  expect([first.reason, other.reason, again.hash]).toEqual(['', '', first.hash]);
  expect(first.story).toContain('but the reply is lost');
});

describe('errors around Redis', () => {
  it.each([
    [{ persist: 'often' }, /redis\(\) of cache: persist: .*"always"/],
    [{ replicaOf: 'cache' }, /replicaOf names cache, which is not a primary/],
    [{ config: { dir: '/' } }, /config.dir: this setting cannot be changed/],
    [{ config: { hz: '1\ndir /' } }, /config.hz: expected one line/],
    [{ config: { maxmemory: 'much' } }, /redis\(\) of cache does not start: .*maxmemory/s],
    [{ bin: '/nowhere' }, /names \/nowhere, and Redis is not there/],
  ])('rejects %j', async (options, message) => {
    await expect(replay(system(['send', 'PING'], options as RedisOptions), 1)).rejects.toThrow(message);
  });

  it.each([
    [['MEMORY', 'DOCTOR'], 'MEMORY DOCTOR'],
    [['CONFIG', 'SET', 'io-threads', '4'], 'CONFIG SET io-threads'],
    [['EVAL', "return redis.call('info')", '0'], 'INFO memory inside a script'],
    [['EVAL', 'return tostring({})', '0'], 'tostring of a table inside a script'],
  ])('names %j as not simulated', async (words, name) => {
    await expect(replay(system(['send', ...words]), 1)).rejects.toThrow(`${name} is not simulated`);
  });

  it('reports a command of atEnd that fails or would wait', async () => {
    const asking = (...words: string[]) =>
      replay(system(['send', 'PING'], {}, { atEnd: ({ command }) => void command('cache', ...words) }), 1);
    await expect(asking('GET')).rejects.toThrow('command(): GET fails: ERR wrong number');
    await expect(asking('BLPOP', 'q', '0')).rejects.toThrow('the command waits');
  });

  it('stops a script that never ends, and names it', async () => {
    const script = '-- This is too long for a line of a trace.\nwhile true do end';
    vi.stubEnv('FIREDRILL_STATEMENT_LIMIT_MS', '1500');
    await expect(replay(system(['send', 'EVAL', script, '0']), 1)).rejects.toThrow(
      /stopped after .*while true do end.*seed 0/s,
    );
  });
});

import { describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../../src/library/node.ts';
import nats from '../../../fixtures/linux/nats/system.mjs';
import sentinel from '../../../fixtures/linux/sentinel/system.mjs';
import zookeeper from '../../../fixtures/linux/zookeeper/system.mjs';
import { endings } from '../../../replicated/runs.ts';
import { REPETITION, sweep } from '../../../support/sweep.ts';
import { needs } from '../kit.ts';

describe('NATS JetStream', () => {
  needs('nats-server');

  it('loses acknowledged messages at a power loss', async () => {
    const system = defineSystem({ ...nats, faults: ['host.power-loss'] });
    expect(await endings(system, 10, 'lost')).toContain('lost');
    // In CI, etcd shows that a server in Go replays.
    if (sweep(false, true)) expect((await replay(system, 1)).hash).toBe((await replay(system, 1)).hash);
  });

  it('loses none when it is only paused', async () => {
    expect(await endings(defineSystem({ ...nats, faults: ['process.pause'] }), sweep(1, 2))).toEqual(['passed']);
  });
});

describe('Redis with Sentinel', REPETITION, () => {
  needs('redis-server', 'redis-sentinel');

  it('loses acknowledged writes in a partition', async () => {
    expect(await endings(defineSystem({ ...sentinel, timeoutMs: 30_000 }), 60, 'lost')).toContain('lost');
  });
});

describe('ZooKeeper', () => {
  needs('java', '/usr/share/java/zookeeper.jar');

  it('elects another leader when its leader is down, and keeps its data', {
    ...REPETITION,
    timeout: 600_000,
  }, async () => {
    const strikes = [{ fault: 'host.down', host: 'leader', atMs: 3_000, forMs: 4_000 }];
    // A class archive does not pay for one run.
    const env = { FIREDRILL_JVM: 'no-archive' };
    const services = Object.fromEntries(
      Object.entries(zookeeper.services).map(([name, node]) => [name, { ...node, env }]),
    );
    const run = await replay(defineSystem({ ...zookeeper, services, faults: [], strikes, finalRestart: false }), 1);
    const leaders = ['n1', 'n2', 'n3'].filter((host) =>
      run.logs(host).some((line) => line.includes('LEADING - LEADER ELECTION TOOK')),
    );
    expect([run.verdict, run.reason, leaders.length]).toEqual(['passed', '', 2]);
  });
});

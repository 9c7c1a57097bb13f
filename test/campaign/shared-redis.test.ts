import { Queue } from 'bullmq';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { bullmqEngine } from '../../src/campaign/workers/bullmq/engine-bullmq.ts';
import { jobData } from '../../src/campaign/workers/bullmq/job.ts';
import { serveQueue } from '../../src/campaign/workers/bullmq/worker-bullmq.ts';
import type { RangeJob } from '../../src/campaign/workers/engine.ts';
import { isInstalled } from '../support/programs.ts';
import { samplePlan } from '../support/sample-plan.ts';
import { PretendedEngine } from './coordinator-kit.ts';
import { OWN_BUILD, PrivateRedis } from './redis-kit.ts';

const gateJob = (campaign: string): RangeJob => ({
  campaign,
  firstIndex: 0,
  count: 1,
  source: { kind: 'plans', plans: [samplePlan()] },
  priority: 'rest',
  gate: {},
});

// skipped: without redis-server
describe.skipIf(!isInstalled('redis-server'))('a Redis that others use too', () => {
  let redis: PrivateRedis;
  beforeAll(async () => {
    redis = await PrivateRedis.start();
  });
  afterAll(() => redis.end());

  const optionsOf = (db: number) => ({ redis: `${redis.url}/${db}`, version: '9.9.9', build: OWN_BUILD, report() {} });
  async function coordinator(db: number) {
    const engine = await bullmqEngine({ ...optionsOf(db), pollMs: 50 });
    onTestFinished(() => engine.close());
    return engine;
  }
  function worker(db: number) {
    const [inner, stop] = [new PretendedEngine(), new AbortController()];
    const serving = serveQueue({ ...optionsOf(db), inner, ranges: 1, stop: stop.signal });
    onTestFinished(async () => {
      stop.abort();
      await serving;
    });
    return { serving, run: vi.spyOn(inner, 'run') };
  }

  it('has runs of killed gates, which neither end a worker nor take its time', async () => {
    const queue = new Queue('firedrill', { connection: { host: '127.0.0.1', port: redis.port } });
    for (const build of [OWN_BUILD, { ...OWN_BUILD, build: 'earlier' }])
      await queue.add('killed', jobData(gateJob('killed'), build), { priority: 1, timestamp: 1 });
    const range = (await coordinator(0)).run(gateJob('living'));
    await expect.poll(() => queue.getPrioritizedCount(), { timeout: 30_000 }).toBe(3);
    await queue.close();
    const { serving, run } = worker(0);
    expect(await Promise.race([range, serving])).toHaveLength(1);
    expect(run.mock.calls.map(([{ campaign }]) => campaign)).toEqual(['living']);
  });

  it('has workers in other databases, which do not count', async () => {
    worker(1);
    await (await coordinator(1)).run(gateJob('served'));
    const alone = await coordinator(2);
    await expect.poll(() => alone.isDeserted, { timeout: 30_000 }).toBe(true);
  });
});

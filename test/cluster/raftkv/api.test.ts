import { describe, expect, it } from 'vitest';
import { configText, readConfig } from '../../../src/cluster/raftkv/config-file.ts';
import { configOf, planLimits } from '../../../src/cluster/raftkv/settings.ts';
import { blankPlan } from '../../../src/engine/blank-plan.ts';
import { Bench } from './kit.ts';

describe.each([1, 3])('keys on %i servers', (servers) => {
  it('are put, swapped, deleted and expire', () => {
    const bench = new Bench({ servers });
    const swap = (version: number) =>
      bench.http('POST /keys/a/cas', { expected_version: version, new_value: 'grün' }).code;
    expect([swap(0), bench.http('PUT /keys/a', 'one').code, swap(2), swap(1)]).toEqual([409, 201, 409, 200]);
    bench.restart();
    bench.wait(4);
    expect(bench.json('GET /keys/a/version')).toEqual({ key: 'a', value: 'grün', version: 2 });
    expect([bench.http('DELETE /keys/a').code, bench.http('GET /keys/a').code]).toEqual([204, 404]);
    bench.http('PUT /keys/b?ttl=1s', 'brief');
    expect(bench.http('GET /keys/b').body).toBe('brief');
    bench.wait(1);
    expect(bench.http('GET /keys/b?consistent=true').code).toBe(404);
    const bad = ['PUT /keys/a?ttl=soon', 'POST /keys/a/cas', 'PATCH /keys/a', 'GET /other'];
    expect(bad.map((line) => bench.http(line, '{').code)).toEqual([400, 400, 405, 404]);
    bench.engine.end();
    expect(bench.failed).toEqual([]);
  });

  it('need a token that has not expired', () => {
    const bench = new Bench({ servers, settings: { authEnabled: 1, jwtSecret: 'secret', tokenExpiryUs: 2_000_000 } });
    const { token } = bench.json('POST /auth/login', { username: 'admin', password: 'admin' });
    const put = () => bench.http('PUT /keys/a', 'one', 0, [`Authorization: Bearer ${token}`]).code;
    expect([bench.http('PUT /keys/a').code, bench.http('GET /health').code, put()]).toEqual([401, 200, 201]);
    bench.wait(2);
    expect(put()).toBe(401);
  });
});

describe('a single node', () => {
  it('lists keys by pages, and evicts the least recently used from its cache', () => {
    const bench = new Bench({ settings: { cacheSizeMax: 2 } });
    bench.fill('a', 3);
    expect(bench.json('GET /keys?limit=2')).toMatchObject({ keys: ['a0', 'a1'], has_more: true, next_cursor: 'a1' });
    expect(bench.json('GET /keys?cursor=a2&reverse=true').keys).toEqual(['a1', 'a0']);
    for (const key of ['a1', 'a0', 'a1', 'a2']) bench.http(`GET /keys/${key}`);
    expect(bench.json('GET /stats').cache).toEqual({ hits: 2, misses: 2, hit_rate: 50, size: 2, evictions: 3 });
  });

  it.each([
    [[], 2],
    [['rate-limit-refills'], 0],
  ])('limits the rate; without %j it takes %i more a second later', (guardsOff, more) => {
    const bench = new Bench({ guardsOff, settings: { rateLimitEnabled: 1, rateLimitPerS: 2 } });
    expect(bench.fill('a', 5)).toBe(2);
    bench.wait(1);
    expect(bench.fill('a', 5)).toBe(more);
  });
});

describe('a cluster', () => {
  it('redirects writes, and serves only stale reads where it is cut off', () => {
    const bench = new Bench({ servers: 3 });
    expect(bench.http('PUT /keys/a', 'old', 1).headers).toContain('Location: http://node1:8080/keys/a');
    bench.http('PUT /keys/a', 'old');
    bench.isolate(0);
    expect(bench.http('GET /keys/a?consistent=true', '', 0).code).toBe(503);
    bench.wait(4);
    expect(bench.http('PUT /keys/a', 'new').code).toBe(201);
    expect(bench.http('GET /keys/a', '', 0).body).toBe('old');
    expect([bench.http('GET /health', '', 0).code, bench.http('GET /ready', '', 0).code]).toEqual([200, 503]);
  });

  it('keeps its term when a follower comes back, and sends it a snapshot in chunks', () => {
    const bench = new Bench({ servers: 3, settings: { trailingLogs: 0, chunkBytes: 50 } });
    const heal = bench.isolate(2);
    bench.fill('a', 10);
    bench.http('POST /admin/snapshot');
    bench.wait(10);
    heal();
    bench.wait(1);
    expect(bench.json('GET /stats', '', 2)).toMatchObject({ store: { key_count: 10 }, raft: { term: '2' } });
    expect(bench.cluster.world.marks.get('snapshot-chunk-taken')).toBeGreaterThan(2);
  });

  it('gives a newcomer no vote before it has caught up, and goes on without a leader that it removed', () => {
    const bench = new Bench({ servers: 3, spares: 1 });
    expect(bench.http('POST /cluster/join', { node_id: 'node4', addr: 'node4:7000' }).code).toBe(500);
    expect(bench.json('GET /cluster/nodes').nodes[3]).toMatchObject({ id: 'node4', suffrage: 'Nonvoter' });
    bench.restart(3);
    expect(bench.http('POST /cluster/remove', { node_id: 'node1' }).code).toBe(200);
    bench.wait(4);
    expect(bench.json('GET /cluster/leader', '', 0).state).toBe('shutdown');
    expect([bench.cluster.members, bench.fill('a', 1), bench.failed]).toEqual([[1, 2, 3], 1, []]);
  });

  it('hands leadership over without waiting for a timeout', () => {
    const bench = new Bench({ servers: 3 });
    bench.http('POST /cluster/leadership/transfer', { node_id: 'node3' });
    bench.wait(0.05);
    expect(bench.leader).toBe(2);
  });

  it('takes in a follower that has lost all its files', () => {
    const bench = new Bench({ servers: 3 });
    bench.fill('a', 5);
    bench.restart(1, (disk) => disk.files().map((file) => disk.removeFile(file)));
    expect([bench.keys(1), bench.cluster.world.marks.has('emptied-voter-demoted')]).toEqual([5, true]);
    expect(bench.cluster.status(0)?.raft).toMatchObject({ voters: [0, 1, 2], diskIds: { 1: 1 } });
  });
});

describe('the configuration', () => {
  const plan = blankPlan('raftkv', 1);
  const config = configOf(plan, { batchWaitUs: 5_000 }, 1);

  it('is read as it was written, with the environment over the file', () => {
    const environment = new Map([['RAFTKV_CACHE__TTL', '1m30s']]);
    expect(readConfig(configText(config), environment, config)).toEqual({ ...config, cacheTtlUs: 90_000_000 });
  });

  it.each([
    ['wal: [', 'yaml: line 1'],
    ['wal: {batch_wait_time: 5}', 'wal.batch_wait_time'],
    ['storage: {snapshot_every: 0}', 'must be positive'],
    ['auth: {enabled: true}', 'jwt_secret'],
  ])('refuses %s', (text, reason) => {
    expect(readConfig(text, new Map(), config)).toContain(reason);
  });

  it('of a plan is refused where no run could use it', () => {
    const settings = { chunkBytes: 0, keyPattern: 'zipf', mended: 'AMB-55 AMB-74', snapshotEvery: 0 };
    expect(planLimits({ ...plan, settings })).toHaveLength(4);
  });
});

import { describe, expect, it } from 'vitest';
import { defineSystem, explore, mongodb, RunFailure, replay } from '../../src/library/node.ts';
import { MONGODB } from '../../src/servers/mongodb/server.ts';
import { shop } from '../fixtures/mongodb/shop.ts';
import { sharedServer, skipWithout } from '../support/servers.ts';

skipWithout(MONGODB);

const entry = new URL('../fixtures/mongodb/cases.mjs', import.meta.url);
const shared = sharedServer(mongodb({ keepsSchema: false }));
const system = (args: string[], more = {}, db = shared, env = {}) =>
  defineSystem({
    services: { db },
    clients: { client: { entry, args, env } },
    faults: [],
    timeoutMs: 900_000,
    ...more,
  });

describe('MongoDB in virtual time', () => {
  it.each(['waits', 'lifetime', 'expiry', 'streams'])('%s', async (name) => {
    expect(await replay(system([name]), 1)).toMatchObject({ reason: '', verdict: 'passed' });
  });

  it('takes its randomness from the seed, and shows nothing of the machine or of earlier runs', async () => {
    const [first, second] = [system(['chance']), system(['chance'], {}, mongodb({ keepsSchema: false }))];
    const runs = [await replay(first, 1), await replay(first, 2), await replay(second, 2), await replay(second, 1)];
    const [one, two, twoAgain, oneAgain] = runs.map(({ logs }) => logs('client'));
    expect(one).toHaveLength(5);
    expect([oneAgain, twoAgain]).toEqual([one, two]);
    expect(one![0]).not.toBe(two![0]);
  });

  it.each([
    [{ serverStatus: 1 }, 'command serverStatus'],
    [{ find: 'items', filter: { $expr: { $lt: [{ $rand: {} }, 0.5] } } }, '$rand'],
    [{ create: 'items', timeseries: { timeField: 'at' } }, 'option timeseries'],
  ])('names what it does not simulate: %j', async (command, name) => {
    await expect(replay(system(['command', JSON.stringify(command)]), 1)).rejects.toThrow(`MongoDB's ${name}`);
  });
});

it('reports a transaction that its client never ends', async () => {
  const services = { db: shared, api: { entry, args: ['leak'] } };
  const clients = { client: { entry, args: ['read'] } };
  const { reason } = await replay(defineSystem({ services, clients, faults: [], checks: true }), 1);
  expect(reason).toContain('a transaction of api stays open at db');
});

describe('the options of mongodb()', () => {
  it('checks logins once there are users', async () => {
    const db = sharedServer(mongodb({ users: { ann: 'right' } }));
    const read = async (URL: string) => (await replay(system(['read'], {}, db, { URL }), 1)).logs('client')[0];
    expect(await read('mongodb://ann:right@db/shop?tls=true')).toBe('[]');
    expect(await read('mongodb://ann:right@db/shop?authMechanism=SCRAM-SHA-1')).toBe('[]');
    expect(await read('mongodb://ann:wrong@db/shop')).toBe('"AuthenticationFailed"');
    expect(await read('mongodb://db/shop')).toBe('"Unauthorized"');
    await expect(replay(system(['read'], {}, shared, { URL: 'mongodb://ann:other@db/shop' }), 1)).rejects.toThrow(
      'under `users`',
    );
  });

  it.each([
    [{ setup: { items: [{}] } }, 'setup 1 names no database'],
    [{ setup: { 'a.b': [{ _id: { $oid: 'x' } }] } }, '"x" is not an ObjectId'],
    [{ setup: { 'a.b': [{ _id: 1 }, { _id: 1 }] } }, 'setup 1: E11000 duplicate key'],
    [{ bin: '/nowhere' }, 'conda install -c conda-forge mongodb'],
  ])('rejects %j', async (options, message) => {
    await expect(replay(system(['read'], {}, mongodb(options)), 1)).rejects.toThrow(message);
  });
});

describe('a mongoose service with a journey', () => {
  const options = { reports: false, corpus: false } as const;

  it('shows its lost update and its half-done request', async () => {
    const found = await explore(shop(true), { ...options, only: 'races' }).catch((thrown) => thrown);
    expect(found).toBeInstanceOf(RunFailure);
    expect(found.failures.map(({ failure }) => failure).sort()).toEqual([
      'POST /posts/{{_id}}/likes races on posts',
      'POST /transfers is left half done',
    ]);
    expect(found.message).toMatch(/\$inc or \$push.*withTransaction/s);
    expect(found.message).toMatch(/posts\.likes \(_id=\w+\) = 1 instead of 2/);
    expect(found.message).toMatch(/accounts\.updateOne\(\{name: 'ann'\}, \{\$inc: .*\[shop\.mjs:\d+\]/);
  });

  it('passes once it is corrected', async () => {
    const { races, exercised } = await explore(shop(false), { ...options, seeds: 10 });
    expect(races!.notes).toEqual([]);
    expect(exercised.servers).toMatchObject([{ name: 'db', kind: 'mongodb' }]);
    expect(exercised.servers[0].commits).toBeGreaterThan(10);
  });
});

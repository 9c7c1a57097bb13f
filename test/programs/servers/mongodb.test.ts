// @module-tag rare
// @module-tag own-process

import { execFile } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, vi } from 'vitest';
import { defineSystem, explore, mongodb, RunFailure, replay } from '../../../src/library/node.ts';
import { MONGODB, MongoServer } from '../../../src/programs/servers/mongodb/server.ts';
import { shop } from '../../fixtures/mongodb/shop.ts';
import { sharedServer, skipWithout } from '../../support/servers.ts';
import { userProject } from '../../support/user-project.ts';
import { folder } from '../node/programs.ts';

skipWithout(MONGODB);

const entry = new URL('../../fixtures/mongodb/cases.mjs', import.meta.url);
const shared = sharedServer(mongodb({ keepsSchema: false }));
const system = (args: string[], more = {}, db = shared, env = {}) =>
  defineSystem({
    services: { db },
    clients: { client: { entry, args, env } },
    faults: [],
    timeoutMs: 900_000,
    ...more,
  });

/** What the client prints, and the documents after the last restart. */
async function outcomeOf(name: string, strikes: object[], { seed = 1, url = 'mongodb://db/shop' } = {}) {
  let kept: unknown;
  const atEnd = ({ documents }) => {
    kept = documents('db', 'items');
  };
  const more = { atEnd, strikes: strikes.map((each) => ({ host: 'db', atMs: 1_000, ...each })) };
  const { logs, reason, story } = await replay(system([name], more, shared, { URL: url }), seed);
  expect(reason).toBe('');
  return { printed: JSON.parse(logs('client')[0]!), kept, story };
}

describe('MongoDB in virtual time', () => {
  it.each(['waits', 'lifetime', 'conflicts', 'expiry', 'streams', 'concerns'])('%s', async (name) => {
    expect(await replay(system([name]), 1)).toMatchObject({ reason: '', verdict: 'passed' });
  });

  it('says in a passing result that it slows down repeated write conflicts', async () => {
    expect((await replay(system(['conflicts']), 1)).caveats.join()).toContain('slows down repeated write conflicts');
  });

  it('takes its randomness from the seed, and shows nothing of the machine or of earlier runs', async () => {
    const [first, second] = [system(['chance']), system(['chance'], {}, mongodb({ keepsSchema: false }))];
    const runs = [await replay(first, 1), await replay(first, 2), await replay(second, 2), await replay(second, 1)];
    const [one, two, twoAgain, oneAgain] = runs.map(({ logs }) => logs('client'));
    expect(one).toHaveLength(6);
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

describe('the faults of MongoDB', () => {
  it('loses an answer, and only a retryable write hides that', async () => {
    const retried = await outcomeOf('count', [{ fault: 'mongodb.reset-after' }]);
    expect([new Set(retried.printed), retried.kept]).toEqual([new Set(['ok']), [{ _id: 1, n: 20 }]]);
    expect(retried.story).toMatch(
      /cases\.mjs:\d+.* client: items\.updateOne\(\{_id: 1\}, .*but the reply is lost.*was done already/s,
    );
    const plain = await outcomeOf('count', [{ fault: 'mongodb.reset-after' }], {
      url: 'mongodb://db/shop?retryWrites=false',
    });
    expect([plain.printed.filter((each) => each !== 'ok'), plain.kept]).toEqual([
      ['MongoNetworkError'],
      [{ _id: 1, n: 20 }],
    ]);
  });

  it('steps down, which rejects writes and aborts transactions', async () => {
    const stepDown = [{ fault: 'mongodb.step-down', forMs: 300 }];
    const plain = await outcomeOf('count', stepDown, { url: 'mongodb://db/shop?retryWrites=false' });
    expect([plain.printed.filter((each) => each !== 'ok'), plain.kept]).toEqual([
      ['NotWritablePrimary'],
      [{ _id: 1, n: 19 }],
    ]);
    expect(await outcomeOf('commit', stepDown)).toMatchObject({
      printed: ['TransientTransactionError'],
      kept: [{ n: 0 }],
    });
  });

  it.each(['mongodb.step-down', 'mongodb.down', 'process.crash'])(
    '%s ends a waiting write, whose retry counts once',
    async (fault) => {
      expect(await outcomeOf('blocked', [{ fault }])).toMatchObject({ printed: 'ok', kept: [{ n: 5 }] });
    },
  );

  it('leaves the result of a commit unknown, whether or not it took place', async () => {
    const results = new Set<number>();
    for (let seed = 1; seed <= 6; seed++) {
      const { printed, kept } = await outcomeOf('commit', [{ fault: 'mongodb.unknown-commit' }], { seed });
      expect(printed).toContain('UnknownTransactionCommitResult');
      results.add(kept[0].n);
    }
    expect(results).toEqual(new Set([0, 1]));
  });
});

it('reports a transaction that its client never ends', async () => {
  const services = { db: shared, api: { entry, args: ['leak'] } };
  const clients = { client: { entry, args: ['read'] } };
  const { reason } = await replay(defineSystem({ services, clients, faults: [], checks: true }), 1);
  expect(reason).toContain('a transaction of api stays open at db');
});

describe('the options of mongodb()', () => {
  it('starts every run from setup and migrate', async () => {
    const setup = [{ 'shop.items': [{ _id: { $oid: 'a'.repeat(24) }, name: 'first', at: new Date(0) }] }];
    let kept: unknown;
    const atEnd = ({ documents }) => {
      kept = documents('db/shop', 'items', [{ $match: { name: /^m/ } }, { $unset: '_id' }]);
    };
    const vandal = system(['vandal'], { atEnd }, mongodb({ setup, migrate: { entry, args: ['migration'] } }));
    const [one, two] = [await replay(vandal, 1), await replay(vandal, 2)].map(({ logs }) =>
      JSON.parse(logs('client')[0]!),
    );
    expect(two).toEqual(one);
    expect(one).toMatchObject([
      [{ _id: 'a'.repeat(24), at: '1970-01-01T00:00:00.000Z' }, { name: 'migrated' }],
      [{ name: '_id_' }, { name: 'name_1', unique: true }],
      [{ name: 'items' }],
    ]);
    expect(kept).toEqual([{ name: 'migrated', price: '-1.50', big: 2n ** 63n - 1n }]);
  });

  it('takes a migration from the cache, with the same runs', async ({ onTestFinished }) => {
    vi.stubEnv('FIREDRILL_CACHE', folder());
    const runs = vi.spyOn(MongoServer.prototype, 'beginRun');
    onTestFinished(() => void vi.unstubAllEnvs().restoreAllMocks());
    const prepared = async () => {
      const db = mongodb({ migrate: { entry, args: ['migration'] } });
      const { hash, logs } = await replay(system(['vandal'], {}, db), 1);
      return { hash, logs: logs('client'), runs: runs.mock.calls.splice(0).length };
    };
    const first = await prepared();
    expect(first.logs[0]).toMatch(/migrated.*name_1/);
    expect(await prepared()).toEqual({ ...first, runs: first.runs - 1 });
  });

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

describe('a mongoose service with a journey', { timeout: 900_000 }, () => {
  const options = { reports: false, corpus: false } as const;

  it('shows its lost update and its half-done request', { tags: ['end-to-end'] }, async () => {
    const found = await explore(shop(true), { ...options, only: 'races' }).catch((thrown) => thrown);
    expect(found).toBeInstanceOf(RunFailure);
    expect(found.failures.map(({ failure }) => failure).sort()).toEqual([
      'POST /posts/{{_id}}/likes races on posts',
      'POST /transfers is left half done',
    ]);
    expect(found.message).toMatch(/one update both check and change.*into one transaction/s);
    expect(found.message).toMatch(/posts\.likes = 1 instead of 2/);
    expect(found.message).toMatch(/accounts\.updateOne\(\{name: 'ann'\}, \{\$inc: .*\[shop\.mjs:\d+\]/);
  });

  it('passes once it is corrected', async () => {
    const atEnd = ({ documents, fail }) => {
      const [{ sum }] = documents('db', 'accounts', [{ $group: { _id: 0, sum: { $sum: '$balance' } } }]);
      if (sum !== 200) fail('money is lost', { sum });
    };
    const { races, exercised } = await explore(shop(false, { atEnd }), { ...options, seeds: 10 });
    expect(races!.notes).toEqual([]);
    expect(exercised.servers).toMatchObject([{ name: 'db', kind: 'mongodb' }]);
    expect(exercised.servers[0].commits).toBeGreaterThan(10);
  });
});

it('init gives a mongoose project a MongoDB, and leads its URL there', { timeout: 900_000 }, async () => {
  const root = join(import.meta.dirname, '../../..');
  const folder = userProject({
    'package.json': JSON.stringify({
      type: 'module',
      main: 'server.js',
      dependencies: { express: '5', mongoose: '9' },
    }),
    '.env.example': 'MONGO_URL=mongodb+srv://<user>:<password>@cluster.example/shop?retryWrites=true&appName=A%20B',
    'server.js': readFileSync(join(root, 'test/fixtures/mongodb/shop.mjs'), 'utf8'),
  });
  for (const name of ['express', 'mongoose'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  const args = [join(root, 'src/cli/main.ts'), 'init', '--yes', '--ci', 'none'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: folder });
  expect(stdout).toMatch(/These routes changed data: .*POST \/posts/);
  expect(readFileSync(join(folder, 'firedrill.config.ts'), 'utf8')).toMatch(
    /MONGO_URL: 'mongodb:\/\/mongo:27017\/shop\?retryWrites=true'.*mongo: mongodb\(\)/s,
  );
});

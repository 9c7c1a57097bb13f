// @module-tag rare
// @module-tag own-process

import { execFile } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { BSON, MongoClient } from 'mongodb';
import { afterAll, expect, it } from 'vitest';
import { defineSystem, mongodb, replay } from '../../../src/library/node.ts';
import { Daemon } from '../../../src/programs/servers/daemon.ts';
import { serverFolder } from '../../../src/programs/servers/folder.ts';
import { decode, doc, encode, int64 } from '../../../src/programs/servers/mongodb/bson.ts';
import { notPrimary } from '../../../src/programs/servers/mongodb/errors.ts';
import { MONGODB } from '../../../src/programs/servers/mongodb/server.ts';
import { extendedJson, fromPlain, toJson } from '../../../src/programs/servers/mongodb/values.ts';
import { findBinary } from '../../../src/programs/toolchain/binaries.ts';
import { freePort } from '../../support/real-postgres.ts';
import { skipWithout } from '../../support/servers.ts';
import { userProject } from '../../support/user-project.ts';

skipWithout(MONGODB);

const at = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const entry = at('../../fixtures/mongodb/sequence.mjs');
const SEQUENCES = process.env['FIREDRILL_MONGODB_SEQUENCES'] ?? '8';

let plain: Promise<{ url: string; client: MongoClient; daemon: Daemon }> | undefined;
afterAll(async () => {
  await (await plain)?.client.close();
  (await plain)?.daemon.stop();
});

/** The same program without firedrill's library and parameters. Only its limits in real time are raised. */
async function startPlain() {
  const port = await freePort();
  const folder = serverFolder();
  mkdirSync(`${folder}/data`);
  const flags = [
    '--dbpath=data',
    '--replSet=rs0',
    '--bind_ip=127.0.0.1',
    `--port=${port}`,
    `--unixSocketPrefix=${folder}`,
  ];
  flags.push('--oplogSize=100', '--setParameter=maxTransactionLockRequestTimeoutMillis=60000');
  const command = [findBinary(MONGODB), ...flags];
  const daemon = new Daemon({ title: 'MongoDB', folder, command, readyFiles: [`mongodb-${port}.sock`] });
  daemon.start();
  const url = `mongodb://127.0.0.1:${port}/?serverSelectionTimeoutMS=150000`;
  const client = new MongoClient(url, { directConnection: true });
  const admin = client.db('admin');
  await admin.command({ replSetInitiate: { _id: 'rs0', members: [{ _id: 0, host: `127.0.0.1:${port}` }] } });
  while (!(await admin.command({ hello: 1 })).isWritablePrimary) await sleep(100);
  return { url, client, daemon };
}

it('answers generated sequences from three sessions as a plain server does', { timeout: 900_000 }, async () => {
  const { url } = await (plain ??= startPlain());
  const { stdout } = await promisify(execFile)(process.execPath, [entry, url, '1', SEQUENCES], { maxBuffer: 1 << 26 });
  const clients = { client: { entry, args: ['mongodb://db', '1', SEQUENCES] } };
  const { logs, reason } = await replay(
    defineSystem({ services: { db: mongodb() }, clients, faults: [], timeoutMs: 9_000_000 }),
    1,
  );
  expect(reason).toBe('');
  expect(logs('client')).toEqual(stdout.trim().split('\n'));
  for (const seen of ['[112,["TransientTransactionError"]', '[11000,', '"upsertedId":"id"', '"waited"', '["end","ok"]'])
    expect(stdout).toContain(seen);
});

it('records a service, with the documents and indexes that it started from', { timeout: 900_000 }, async () => {
  const { url, client } = await (plain ??= startPlain());
  const accounts = client.db('shop').collection('accounts');
  await client.db('admin').command({ createUser: 'shop', pwd: 'PLANTED-password', roles: ['root'] });
  await accounts.createIndex({ name: 1 }, { unique: true });
  await accounts.insertMany(['ann', 'bob'].map((name) => ({ name, balance: 100, apiKey: `PLANTED-key-of-${name}` })));
  const shop = readFileSync(new URL('../../fixtures/mongodb/shop.mjs', import.meta.url), 'utf8');
  const folder = userProject({
    'server.js': shop.replace('app.listen(3000)', 'export default app.listen(Number(process.env.PORT))'),
    'shop.test.js': `import server from './server.js';
      const post = (path, body) => fetch('http://localhost:' + server.address().port + path,
        { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
      const { _id } = await (await post('/posts', { title: 'hello' })).json();
      await post('/posts/' + _id + '/likes', {});
      await post('/transfers', { from: 'ann', to: 'bob', amount: 10 });
      process.exit();`,
  });
  for (const name of ['express', 'mongoose'])
    symlinkSync(at(`../../../node_modules/${name}`), `${folder}/node_modules/${name}`);
  const MONGO_URL = url.replace('//', '//shop:PLANTED-password@').replace('/?', '/shop?authSource=admin&');
  const args = [
    at('../../../src/cli/main.ts'),
    'record',
    '--entry',
    'server.js',
    '--',
    process.execPath,
    'shop.test.js',
  ];
  const env = { ...process.env, MONGO_URL, PORT: `${await freePort()}` };
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: folder, env });
  expect(stdout).toContain('cover 3 writing routes');
  const textOf = (pattern: string) =>
    globSync(`${folder}/${pattern}`)
      .map((file) => readFileSync(file, 'utf8'))
      .join();
  expect(textOf('firedrill/recorded/*.json')).toMatch(
    /"createIndexes":"accounts".*"unique":true.*"\$oid".*"balance":100/s,
  );
  expect(textOf('firedrill.config.ts')).toContain('mongodb(');
  expect(textOf('{firedrill.config.ts,firedrill/recorded/*}')).not.toContain('PLANTED');
});

// It leaves the plain server without a primary, so it comes last of those that use it.
it('rejects commands after a step-down as a plain server does', async () => {
  const { client } = await (plain ??= startPlain());
  await client.db('admin').command({ replSetStepDown: 3_600, force: true });
  const items = client.db('shop').collection('items');
  const session = client.startSession();
  session.startTransaction();
  const insert = { insert: 'items', documents: [{}] };
  for (const [send, command] of [
    [() => client.db('shop').command(insert), insert],
    [() => items.insertOne({}), { ...insert, txnNumber: int64(1) }],
    [() => items.findOne({}, { session }), { find: 'items', txnNumber: int64(1), autocommit: false }],
  ] as const) {
    const { errorResponse } = await send().catch((error) => error);
    const { code, codeName, errmsg, errorLabels } = errorResponse;
    expect(toJson(notPrimary(doc(command))!)).toEqual({ ok: 0, code, codeName, errmsg, errorLabels });
  }
});

it("reads and writes BSON as the driver's library does", () => {
  const values = {
    2: [1, 1.5, -0, 2 ** 40, null, true, 'é\0', {}],
    id: new BSON.ObjectId('a'.repeat(24)),
    long: BSON.Long.MIN_VALUE,
    at: new Date(-1),
    decimals: ['0.001', '-12.50', '1E+30'].map((text) => BSON.Decimal128.fromString(text)),
    others: [
      /a.b/i,
      new BSON.Binary(Buffer.of(1, 2)),
      new BSON.UUID('1'.repeat(32)),
      new BSON.Timestamp({ t: 1, i: 2 }),
    ],
  };
  const bytes = Buffer.from(BSON.serialize(values));
  expect(encode(decode(bytes))).toEqual(bytes);
  expect(encode(fromPlain(values) as object)).toEqual(bytes);
  expect(
    encode(
      fromPlain(BSON.EJSON.serialize(BSON.deserialize(bytes, { promoteValues: false }), { relaxed: false })) as object,
    ),
  ).toEqual(bytes);
  expect(encode(fromPlain(JSON.parse(extendedJson(decode(bytes)))) as object)).toEqual(bytes);
  expect(toJson(decode(bytes))).toMatchObject({ long: '-9223372036854775808', decimals: ['0.001', '-12.50', '1E30'] });
});

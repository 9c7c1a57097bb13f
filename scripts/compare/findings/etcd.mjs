// Repeats findings on one real node of etcd. A case has the number of its report in etcd-io/etcd.
//   unshare -rm node scripts/compare/findings/etcd.mjs EXECUTABLE [CASE...]
import { existsSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { runCases, smallDisk, start, until } from './processes.mjs';

const [executable = 'etcd', ...names] = process.argv.slice(2);
const [CLIENTS, PEERS] = ['http://127.0.0.1:23791', 'http://127.0.0.1:23801'];

const post = (path, body) =>
  fetch(`${CLIENTS}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(60_000) });

async function call(path, body = {}) {
  const response = await post(path, body);
  if (!response.ok) throw new Error((await response.json()).message);
  return response.json();
}

const pair = (key) => ({ key: btoa(key), value: btoa('1') });
const put = async (key) => (await call('kv/put', pair(key))).header.revision;
const remove = async (key) => (await call('kv/deleterange', { key: btoa(key) })).header.revision;
const compact = (revision) => call('kv/compaction', { revision, physical: true });
const count = async (prefix) =>
  Number((await call('kv/range', { key: btoa(prefix), range_end: btoa(`${prefix}~`) })).count ?? 0);
const errorOf = (promise) => promise.then(() => 'no error').catch(({ message }) => message);

async function startEtcd(folder) {
  const server = start([
    executable,
    `--data-dir=${folder}/data`,
    `--wal-dir=${folder}/wal`,
    `--listen-client-urls=${CLIENTS}`,
    `--advertise-client-urls=${CLIENTS}`,
    `--listen-peer-urls=${PEERS}`,
    `--initial-advertise-peer-urls=${PEERS}`,
    `--initial-cluster=default=${PEERS}`,
  ]);
  await until('etcd to serve', () => count('any'));
  return server;
}

async function watchAtCompactedDelete(folder) {
  await startEtcd(folder);
  await put('key');
  const revision = await remove('key');
  await put('key');
  await compact(revision);
  const { body } = await post('watch', { create_request: { key: btoa('key'), start_revision: revision } });
  // The stream breaks when the server is stopped.
  const stream = Readable.fromWeb(body).on('error', () => {});
  for await (const line of createInterface(stream).on('error', () => {})) {
    const first = JSON.parse(line).result.events?.[0].kv.mod_revision;
    if (first) return [first !== revision, `a watch from the delete at revision ${revision} begins with ${first}`];
  }
  throw new Error('the watch has ended without an event');
}

async function defragmentOnFullDisk(folder) {
  const disk = smallDisk(`${folder}/data`);
  const server = await startEtcd(folder);
  // The compaction commits the put, so that nothing but the defragmentation needs room.
  await compact(await put('key'));
  disk.fill();
  const refusal = await errorOf(call('maintenance/defragment'));
  disk.free();
  if ((await errorOf(put('key'))) !== 'no error') await until('its end', () => server.hasEnded);
  const panic = /^panic: .*nil pointer.*/m.exec(server.log)?.[0];
  return [panic !== undefined, `after "${refusal}": ${panic ?? (server.hasEnded ? 'it exits' : 'a put succeeds')}`];
}

async function lockWithExpiredLease(folder) {
  await startEtcd(folder);
  const lock = async (seconds) =>
    call('lock/lock', { name: btoa('lock'), lease: (await call('lease/grant', { TTL: seconds })).ID });
  const { key } = await lock(600);
  const waiter = errorOf(lock(5));
  await until('the second client to wait', async () => (await count('lock')) === 2);
  await until('its lease to expire', async () => (await count('lock')) === 1);
  await call('lock/unlock', { key });
  await lock(600);
  const error = await waiter;
  return [error === 'no error', `a third client has the lock, and the waiter whose lease had expired got: ${error}`];
}

async function killedDefragmentation(folder) {
  const copy = `${folder}/data/member/snap/db.tmp`;
  let server = await startEtcd(folder);
  await put('deleted');
  // A defragmentation commits its copy after every 10,000 revisions.
  const success = Array.from({ length: 125 }, (_, at) => ({ request_put: pair(`filler${at}`) }));
  for (let batch = 0; batch < 240; batch++) await call('kv/txn', { success });
  let isDone = false;
  void errorOf(call('maintenance/defragment')).then(() => (isDone = true));
  // bbolt keeps the number of a commit at byte 64.
  await until('a commit of the copy', () => isDone || readFileSync(copy).readUInt32LE(64) > 0, 1);
  await server.stop();
  if (!existsSync(copy)) throw new Error('no db.tmp is left: the kill came too late, or this release has no such file');
  server = await startEtcd(folder);
  await remove('deleted');
  await compact(await put('other'));
  await call('maintenance/defragment');
  await server.stop('SIGTERM');
  await startEtcd(folder);
  const isBack = (await count('deleted')) > 0;
  return [isBack, `after the next defragmentation and a restart, a deleted key is ${isBack ? 'back' : 'still gone'}`];
}

await runCases(
  {
    18089: watchAtCompactedDelete,
    18810: defragmentOnFullDisk,
    11456: lockWithExpiredLease,
    11613: killedDefragmentation,
  },
  names,
);

// Repeats the findings in OVSDB on three real servers. It needs strace, and root to mount their disks.
// FOLDER has the executables ovsdb-server and ovsdb-tool.
//   unshare -m node scripts/compare/findings/ovsdb.mjs FOLDER [CASE...]
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { imageDisk, killBefore, runCases, smallDisk, start, tracing, until } from './processes.mjs';

const [programs, ...names] = process.argv.slice(2);
const NODES = [1, 2, 3];
const SCHEMA = { name: 'log', tables: { Entry: { isRoot: true, columns: { value: { type: 'string' } } } } };
// A leader steps down if it hears from no majority for this long, so a follower's restart must fit in.
const ELECTION_MS = 4_000;
const STALL_MS = 30_000;

const addressOf = (node) => `tcp:127.0.0.1:2664${node}`;
const databaseOf = (folder, node) => `${folder}/n${node}/log.db`;

/** The sockets for clients and for operators both speak JSON-RPC. */
async function request(path, method, params, timeoutMs = 3 * ELECTION_MS) {
  let text = '';
  const socket = connect({ path, signal: AbortSignal.timeout(timeoutMs) });
  socket.write(JSON.stringify({ id: 0, method, params }));
  for await (const part of socket) {
    text += part;
    // No string in these answers has a brace.
    if (text.split('{').length !== text.split('}').length) continue;
    const { result, error } = JSON.parse(text);
    if (error) throw new Error(JSON.stringify(error));
    return result;
  }
  throw new Error('the server has closed the connection');
}

async function transact(folder, node, operation) {
  const results = await request(`${folder}/${node}.sock`, 'transact', ['log', { table: 'Entry', ...operation }]);
  const failure = results.find((result) => result?.error);
  if (failure) throw new Error(failure.error);
  return results[0];
}

const insertOnce = (folder, node, value) => transact(folder, node, { op: 'insert', row: { value } });
const insert = (folder, node, value) => until('an insert', () => insertOnce(folder, node, value));
const succeeds = (promise) => promise.then(() => true).catch(() => false);
const statusOf = (folder, node) => request(`${folder}/${node}.ctl`, 'cluster/status', ['log']);

/** A follower's copy may lag, so a write through that follower comes first. */
async function has(folder, node, value) {
  await insert(folder, node, 'barrier');
  const { rows } = await transact(folder, node, { op: 'select', where: [['value', '==', value]] });
  return rows.length > 0;
}

const startNode = (folder, node) =>
  start(
    [
      `${programs}/ovsdb-server`,
      `--remote=punix:${folder}/${node}.sock`,
      `--unixctl=${folder}/${node}.ctl`,
      '-vsyslog:off',
      databaseOf(folder, node),
    ],
    { env: { OVS_RUNDIR: folder } },
  );

/** Returns the servers when all of them vote, and n1 leads. */
async function boot(folder) {
  const tool = (...args) => execFileSync(`${programs}/ovsdb-tool`, args);
  const schema = `${folder}/log.ovsschema`;
  writeFileSync(schema, JSON.stringify(SCHEMA));
  for (const node of NODES) mkdirSync(`${folder}/n${node}`, { recursive: true });
  tool(`--election-timer=${ELECTION_MS}`, 'create-cluster', databaseOf(folder, 1), schema, addressOf(1));
  for (const node of [2, 3]) tool('join-cluster', databaseOf(folder, node), 'log', addressOf(node), addressOf(1));
  const servers = NODES.map((node) => startNode(folder, node));
  for (const node of NODES) await insert(folder, node, 'early');
  // A kernel may not have written back the first boot yet, and its loss is not the subject here.
  execFileSync('sync', ['--file-system', ...NODES.map((node) => databaseOf(folder, node))]);
  await sleep(1_000);
  if (!(await statusOf(folder, 1)).includes('Role: leader')) throw new Error('n1 does not lead');
  return servers;
}

/** One entry does not fit on the disk of n2. The next one does. */
async function failedWrite(folder, { leftBytes }) {
  const disk = smallDisk(`${folder}/n2`);
  let [, follower] = await boot(folder);
  disk.fill({ leftBytes });
  await insert(folder, 2, 'x'.repeat(8_000));
  disk.free();
  await insert(folder, 2, 'next');
  const before = follower.log.includes('write failed') ? 'a write has failed' : 'no write has failed';

  await follower.stop('SIGTERM');
  follower = startNode(folder, 2);
  await until('the start', async () => follower.hasEnded || (await succeeds(insertOnce(folder, 2, 'late'))));
  if (!follower.hasEnded) return [false, `${before}, and n2 serves again after a restart`];
  const reason = /ovsdb error: (.*)/.exec(follower.log)?.[1];
  if (!reason) throw new Error(`n2 has ended for another reason: ${follower.log}`);
  return [true, `${before}, and n2 serves, but its restart ends with "${reason}"`];
}

/** n2 is killed before it has synced an entry, acknowledges that entry after its restart, and loses power. */
async function recoveredLog(folder, { syncsLog }) {
  const disk = imageDisk(`${folder}/n2`, 'ext4');
  const database = databaseOf(folder, 2);
  let [leader, follower, other] = await boot(folder);
  await other.stop();
  await tracing(follower, killBefore('fsync', database));
  const isAcknowledged = succeeds(insertOnce(folder, 1, 'victim'));
  await until('the kill', () => follower.hasEnded, 5);
  if (syncsLog) execFileSync('sync', [database]);
  follower = startNode(folder, 2);
  if (!(await isAcknowledged)) throw new Error('the insert was not acknowledged');

  await Promise.all([leader.stop(), follower.stop()]);
  disk.losePower();
  for (const node of [2, 3]) startNode(folder, node);
  await insert(folder, 2, 'late');
  startNode(folder, 1);
  const lacking = [];
  for (const node of NODES) if (!(await has(folder, node, 'victim'))) lacking.push(`n${node}`);
  return [lacking.length > 0, `the insert was acknowledged, and is missing on ${lacking.join(' and ') || 'no server'}`];
}

/** The syncs of one entry fail on some servers. All later syncs would succeed. */
async function failedSyncs(folder, { victims }) {
  const servers = await boot(folder);
  const failing = victims.map((node) => servers[node - 1]);
  const options = ['-f', '--trace=fsync', '--inject=fsync:error=EIO:when=1'];
  const tracers = await Promise.all(failing.map((server) => tracing(server, options)));
  const first = succeeds(insertOnce(folder, 1, 'first'));
  await until('the failed syncs', () => failing.every(({ log }) => log.includes('fsync failed')));
  await Promise.all(tracers.map((tracer) => tracer.stop('SIGTERM')));

  for (const endMs = Date.now() + STALL_MS; Date.now() < endMs; await sleep(200)) {
    const answers = await Promise.all(NODES.map((node) => succeeds(insertOnce(folder, node, 'later'))));
    if (answers.includes(true)) return [false, `the syncs failed on ${victims.length} of 3 servers, and inserts go on`];
  }
  await first;
  const running = servers.filter(({ hasEnded }) => !hasEnded).length;
  await Promise.all(failing.map((server) => server.stop()));
  for (const node of victims) startNode(folder, node);
  await insert(folder, 1, 'last');
  return [true, `${running} servers run, but no insert succeeds for ${STALL_MS / 1_000} s, until they are restarted`];
}

await runCases(
  {
    gap: (folder) => failedWrite(folder, { leftBytes: 0 }),
    'gap-control': (folder) => failedWrite(folder, { leftBytes: 100_000 }),
    unsynced: (folder) => recoveredLog(folder, {}),
    'unsynced-control': (folder) => recoveredLog(folder, { syncsLog: true }),
    stall: (folder) => failedSyncs(folder, { victims: NODES }),
    'stall-control': (folder) => failedSyncs(folder, { victims: [2, 3] }),
  },
  names,
);

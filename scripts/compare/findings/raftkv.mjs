// Checks the claims of scenarios/raftkv/ambiguities.md on real processes of RaftKV. A case has the id of its claim.
//   unshare -rm node scripts/compare/findings/raftkv.mjs EXECUTABLE [CASE...]
import { globSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { runCases, smallDisk, start, until } from './processes.mjs';

const [executable, ...names] = process.argv.slice(2);
const urlOf = (id) => `http://127.0.0.1:2808${id}`;
const walOf = (folder) => globSync(`${folder}/1/*.wal`).sort().at(-1);

const ask = (method, path, body, id = 1) => fetch(urlOf(id) + path, { method, body, redirect: 'manual' });
const json = async (path, id) => (await ask('GET', path, undefined, id)).json();
const keys = async (id) => ((await json('/keys', id)).keys ?? []).sort().join('');
const lastWords = ({ log }) => /^panic: .*|(?<="fatal".*"error":").*?(?=",")|^Failed.*|^unknown flag.*/m.exec(log)?.[0];

async function must(method, path, body) {
  const { ok, status } = await ask(method, path, body);
  if (!ok) throw new Error(`${method} ${path} got ${status}`);
}

const snapshot = () => must('POST', '/admin/snapshot');

/** Each letter is a key. */
async function put(letters) {
  for (const key of letters) await must('PUT', `/keys/${key}`, `value-${key}`);
}

/** Without further options the node runs alone, without Raft. */
async function startNode(folder, options = [], id = 1, env = {}) {
  const own = [`--storage.data-dir=${folder}/${id}`, `--server.http-addr=127.0.0.1:2808${id}`];
  const server = start([executable, ...own, ...options], { env });
  await until('the node to serve or exit', () => server.hasEnded || /ready to accept/.test(server.log));
  await until('its port', () => server.hasEnded || ask('GET', '/health', undefined, id));
  return server;
}

function startMember(folder, id, options = []) {
  const own = [
    `--raft.node-id=node${id}`,
    `--raft.raft-addr=127.0.0.1:2700${id}`,
    `--raft.raft-dir=${folder}/${id}/raft`,
  ];
  const role = id === 1 ? '--raft.bootstrap' : `--raft.join-addr=${urlOf(1)}`;
  return startNode(folder, ['--raft.enabled', role, ...own, ...options], id);
}

/** One lifetime of a node, with an orderly end. */
async function withNode(starting, work) {
  const server = await starting;
  const result = await work();
  await server.stop('SIGTERM');
  return result;
}

async function losesNextWrite(folder) {
  await withNode(startNode(folder), () => put('z'));
  const left = await withNode(startNode(folder), keys);
  return [!left.includes('z'), `z was acknowledged, and after a restart the keys are "${left}"`];
}

/** Starts node1 on its old store, without Raft's files. */
async function restoreFirstMember(folder) {
  await withNode(startMember(folder, 1), () => put('abcdefgh'));
  rmSync(`${folder}/1/raft`, { recursive: true });
  await startMember(folder, 1);
}

const exits = (server, pattern) => [server.hasEnded && pattern.test(server.log), lastWords(server) ?? 'it serves'];

const CASES = {
  // This must not be repeated. Otherwise the cases that end in the same way show nothing.
  control: (folder) => withNode(startNode(folder), () => put('abc').then(snapshot)).then(() => losesNextWrite(folder)),
  async 'AMB-01'(folder) {
    await withNode(startNode(folder), () => put('a').then(snapshot));
    const files = globSync('**/*.gob', { cwd: `${folder}/1` }).join();
    return [files.startsWith('snapshot-'), `the data directory has ${files}`];
  },
  async 'AMB-13'(folder) {
    await withNode(startNode(folder), () => put('abc').then(snapshot));
    for (const file of globSync(`${folder}/1/*.wal`)) rmSync(file);
    return losesNextWrite(folder);
  },
  async 'AMB-15'(folder) {
    await restoreFirstMember(folder);
    const left = await put('z').then(keys);
    return [!left.includes('z'), `z was acknowledged, and the keys are "${left}"`];
  },
  async 'AMB-16'(folder) {
    await restoreFirstMember(folder);
    await startMember(folder, 2);
    await put('z');
    await until('the joiner to catch up', async () => (await keys(2)).includes('z'));
    const [restored, joiner] = [await keys(1), await keys(2)];
    return [restored.includes('a') && !joiner.includes('a'), `node1 has "${restored}", and the joiner "${joiner}"`];
  },
  async 'AMB-21'(folder) {
    await withNode(startMember(folder, 1), () => withNode(startMember(folder, 2), () => put('a')));
    return exits(await startMember(folder, 1), /Failed to elect leader/);
  },
  async 'AMB-22'(folder) {
    await withNode(startMember(folder, 1), () => withNode(startMember(folder, 2), () => put('a')));
    return exits(await startMember(folder, 2), /join request/);
  },
  async 'AMB-23'(folder) {
    await startMember(folder, 1);
    return exits(await startMember(folder, 2, [`--raft.join-addr=${urlOf(1)}/cluster/join`]), /status 404/);
  },
  async 'AMB-36'(folder) {
    await startMember(folder, 1);
    const lines = (await (await ask('GET', '/metrics')).text()).match(/^\w*leader.*/gm) ?? [];
    return [!lines.join().includes('raftkv_raft_is_leader'), `the metrics about a leader are [${lines}]`];
  },
  async 'AMB-40'(folder) {
    await startMember(folder, 1);
    await put('abc');
    const lines = (await (await ask('GET', '/metrics')).text()).match(/^(kvstore|raftkv)\w*(key|wal|log)\w* .*/gm);
    return [lines.every((line) => line.endsWith(' 0')), lines.join(', ')];
  },
  async 'AMB-50'(folder) {
    await startNode(folder, ['--performance.enable-rate-limit', '--performance.rate-limit=5']);
    await until('the limit', async () => (await ask('GET', '/keys')).status === 429, 0);
    await sleep(3_000);
    const { status } = await ask('GET', '/keys');
    return [status === 429, `three seconds after the limit was reached, a request gets ${status}`];
  },
  'AMB-51': async (folder) => exits(await startNode(folder, ['--validate']), /unknown flag/),
  'AMB-52': async (folder) =>
    exits(await startNode(folder, ['--auth.enabled'], 1, { RAFTKV_JWT_SECRET: 'x'.repeat(32) }), /jwt.secret/i),
  async 'AMB-54'(folder) {
    await startMember(folder, 1, ['--auth.enabled', `--auth.jwt-secret=${'x'.repeat(32)}`]);
    await ask('PUT', '/keys/a', '1');
    const { ok, status } = await ask('POST', '/admin/snapshot');
    return [ok, `a snapshot without a token gets ${status}`];
  },
  async 'AMB-55'(folder) {
    await startMember(folder, 1);
    await startMember(folder, 2);
    await withNode(startMember(folder, 3), () => put('ab').then(() => sleep(1_000)));
    const restarted = await startMember(folder, 3);
    await put('cdef').then(() => sleep(5_000));
    return exits(restarted, /^panic: /m);
  },
  async 'AMB-56'(folder) {
    await withNode(startNode(folder), () => put('abc'));
    truncateSync(walOf(folder), statSync(walOf(folder)).size - 5);
    return losesNextWrite(folder);
  },
  async 'AMB-57'(folder) {
    await withNode(startNode(folder), () => put('abc'));
    writeFileSync(walOf(folder), readFileSync(walOf(folder), 'latin1').replace('value-b', 'value-?'), 'latin1');
    const left = await withNode(startNode(folder), keys);
    return [left === 'ac', `with a damaged record of b, the node serves the keys "${left}"`];
  },
  async 'AMB-59'(folder) {
    const version = async () => (await json('/keys/a/version')).version;
    const before = await withNode(startMember(folder, 1), () => put('aaa').then(snapshot).then(version));
    const after = await withNode(startMember(folder, 1), version);
    return [before > 1 && after === 1, `a restart takes a key from version ${before} to ${after}`];
  },
  async 'AMB-60'(folder) {
    await withNode(startNode(folder), () => must('PUT', '/keys/a?ttl=3s', '1'));
    const { ok, status } = await withNode(startNode(folder), () => sleep(5_000).then(() => ask('GET', '/keys/a')));
    return [ok, `after a restart, a read of an expired key gets ${status}`];
  },
  async 'AMB-61'(folder) {
    const disk = smallDisk(`${folder}/1`);
    const { status } = await withNode(startNode(folder), async () => {
      await put('a');
      disk.fill();
      await ask('PUT', '/keys/b', 'x'.repeat(10_000));
      disk.free();
      return ask('PUT', '/keys/c', '1');
    });
    const [isLost, seen] = await losesNextWrite(folder);
    return [status === 500 && isLost, `a write on the freed disk gets ${status}; after a restart ${seen}`];
  },
  async 'AMB-66'(folder) {
    await startMember(folder, 1);
    await startMember(folder, 2);
    const location = (await ask('PUT', '/keys/a', '1', 2)).headers.get('location');
    return [!location?.startsWith(urlOf(1)), `the leader is at ${urlOf(1)}, and a follower redirects to ${location}`];
  },
  async 'AMB-67'(folder) {
    for (const key of 'ab') await withNode(startNode(folder), () => put(key).then(snapshot));
    truncateSync(globSync(`${folder}/1/*.gob`).sort().at(-1), 10);
    return exits(await startNode(folder), /snapshot/);
  },
};

await runCases(CASES, names);

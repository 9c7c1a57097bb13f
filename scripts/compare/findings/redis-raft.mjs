// Repeats the findings in Redis-Raft on three real servers. It needs strace, and root to mount a disk.
// FOLDER has redis-server and redis-cli, and MODULE is your build of redisraft.so.
//   unshare -m node scripts/compare/findings/redis-raft.mjs FOLDER MODULE [CASE...]
import { execFile } from 'node:child_process';
import { mkdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { killBefore, runCases, smallDisk, start, tracing, until } from './processes.mjs';

const [programs, module, ...names] = process.argv.slice(2);
const NODES = [1, 2, 3];
const LOG_BYTES_MAX = 8_000;

const portOf = (node) => `2637${node}`;
const logOf = (folder, node) => `${folder}/n${node}/redisraft.db`;

async function call(node, ...command) {
  const args = ['-e', '-h', '127.0.0.1', '-p', portOf(node), ...command];
  return (await promisify(execFile)(`${programs}/redis-cli`, args, { timeout: 10_000 })).stdout.trim();
}

async function fieldOf(node, name) {
  return new RegExp(`^raft_${name}:(\\S+)`, 'm').exec(await call(node, 'INFO', 'raft'))?.[1];
}

/** `launcher` is the beginning of the command, such as that of strace. */
function startNode(folder, node, launcher = []) {
  mkdirSync(`${folder}/n${node}`, { recursive: true });
  return start([
    ...launcher,
    `${programs}/redis-server`,
    ...['--bind', '127.0.0.1', '--port', portOf(node), '--dir', `${folder}/n${node}`, '--save', ''],
    ...['--loadmodule', resolve(module), '--raft.addr', `127.0.0.1:${portOf(node)}`],
    ...['--raft.log-max-file-size', `${LOG_BYTES_MAX}`],
  ]);
}

/** Returns the servers when all of them vote. n1 leads. */
async function boot(folder) {
  const servers = NODES.map((node) => startNode(folder, node));
  await until('the first server', () => call(1, 'RAFT.CLUSTER', 'INIT'));
  for (const node of [2, 3]) {
    await until('a join', () => call(node, 'RAFT.CLUSTER', 'JOIN', `127.0.0.1:${portOf(1)}`));
    await until('its vote', async () => (await fieldOf(node, 'is_voting')) === 'yes');
  }
  await call(1, 'SET', 'early', '1');
  await until('n3 to commit', () => hasCaughtUp(3));
  return servers;
}

const hasCaughtUp = async (node) => (await fieldOf(node, 'last_applied_index')) === (await fieldOf(1, 'commit_index'));
const outgrowLog = () => call(1, 'SET', 'large', 'x'.repeat(LOG_BYTES_MAX));

/** Redis prints the place of its crash: an exported function, or else an offset for addr2line. */
function crashOf({ log }) {
  const [, signal] = /crashed by signal: (\d+)/.exec(log) ?? [];
  const [, place] = /EIP:\n.*\/(.*)\[/.exec(log) ?? [];
  if (!signal) throw new Error(`the server has ended without a crash: ${log}`);
  return `crashes with signal ${signal} at ${place}`;
}

/** n3 needs a snapshot, and is killed before a call with which it resets its log. */
async function resetLog(folder, { before }) {
  let [, , follower] = await boot(folder);
  await follower.stop();
  await outgrowLog();
  await until('a snapshot', async () => Number(await fieldOf(1, 'snapshots_created')) > 0);
  follower = startNode(folder, 3, ['strace', '-D', ...killBefore(before, logOf(folder, 3))]);
  await until('the kill', () => follower.hasEnded);
  if (!follower.log.includes('Received snapshot file')) throw new Error('n3 was killed before it had the snapshot');
  const log = `its log has ${statSync(logOf(folder, 3)).size} bytes`;

  startNode(folder, 3);
  await until('the start', () => fieldOf(3, 'state'));
  await sleep(10_000);
  const state = await fieldOf(3, 'state');
  if (state === 'up') await until('n3 to catch up', () => hasCaughtUp(3));
  const voters = await fieldOf(1, 'num_voting_nodes');
  return [state !== 'up', `${log}; 10 s after its restart n3 is ${state}, and the leader counts ${voters} voters`];
}

/** The index of the log is buffered, so its first write comes when a compaction reads the last entry. */
async function compaction(folder, { fails }) {
  const [, , follower] = await boot(folder);
  const error = fails ? ['--inject=write:error=EIO:when=1'] : [];
  await tracing(follower, ['-P', `${logOf(folder, 3)}.idx`, '--trace=write', ...error]);
  await outgrowLog();
  await until('the compaction', async () => follower.hasEnded || Number(await fieldOf(3, 'snapshots_created')) > 0);
  return follower.hasEnded ? [true, `n3 ${crashOf(follower)}`] : [false, 'n3 takes its snapshot'];
}

/** n3 is killed, and its disk fills up. There is room again just after its start, or just before. */
async function startOnFullDisk(folder, { hasRoom }) {
  const disk = smallDisk(`${folder}/n3`);
  let [leader, other, follower] = await boot(folder);
  await follower.stop();
  disk.fill();
  if (hasRoom) disk.free();
  // The peers are paused, so that the members that n3 has loaded can be read before it hears from them.
  for (const { pid } of [leader, other]) process.kill(pid, 'SIGSTOP');
  follower = startNode(folder, 3);
  await until('the start', async () => (await fieldOf(3, 'state')) === 'up', 20);
  const loaded = `n3 starts with ${await fieldOf(3, 'num_voting_nodes')} of 3 voters`;
  if (!hasRoom) disk.free();
  for (const { pid } of [leader, other]) process.kill(pid, 'SIGCONT');
  await until('n3 to catch up', async () => follower.hasEnded || (await hasCaughtUp(3)));
  return follower.hasEnded ? [true, `${loaded}, and ${crashOf(follower)}`] : [false, `${loaded}, and catches up`];
}

await runCases(
  {
    reset: (folder) => resetLog(folder, { before: 'write' }),
    'reset-control': (folder) => resetLog(folder, { before: 'ftruncate' }),
    compaction: (folder) => compaction(folder, { fails: true }),
    'compaction-control': (folder) => compaction(folder, {}),
    full: (folder) => startOnFullDisk(folder, {}),
    'full-control': (folder) => startOnFullDisk(folder, { hasRoom: true }),
  },
  names,
);

// Kills real etcd nodes at chosen system calls. It needs strace, and root to mount their disks.
//   unshare -m node scripts/compare/findings/etcd-kills.mjs EXECUTABLE [CASE...]
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { boot, count, fileOf, NODES, put, putOnce, startNode } from './etcd-cluster.mjs';
import { imageDisk, killBefore, runCases, start, until } from './processes.mjs';

const LOG = 'wal/0000000000000000-0000000000000000.wal';
const succeeds = (promise) => promise.then(() => true).catch(() => false);
const killed = (server) => until('the kill', () => server.hasEnded, 5);
const panicOf = ({ log }) => /^(?:panic|fatal error): (.*)/m.exec(log)?.[1];

/** A put may be lost in an election, so a node gets a second one. */
async function fateOf(server, node) {
  await until('its start', () => server.hasEnded || server.log.includes('elected leader'));
  await sleep(1_000);
  const serves = (await succeeds(putOnce(node, 'late'))) || (await succeeds(putOnce(node, 'late')));
  if (server.hasEnded) return `ends with "${panicOf(server)}"`;
  if (!serves) return 'does not serve';
  return (await count(node, 'victim')) > 0 ? 'has it' : 'lacks it';
}

/** n3 is killed before it has synced a put, recovers that put, and loses power before its next sync. */
async function recoveredLog(folder, options) {
  const { fileSystem = 'ext4', bytes = 20_000, isOtherUp, leaderStays, syncsLog, keepsPower, livesOn } = options;
  const disk = imageDisk(`${folder}/n3`, fileSystem);
  const log = fileOf(folder, 3, LOG);
  let [leader, other, follower] = await boot(folder);
  await put(3, 'early');
  const tracer = start(['strace', ...killBefore('fdatasync', log), '-p', `${follower.pid}`]);
  await until('strace', () => tracer.log.includes('attached'));
  if (!isOtherUp) await other.stop();
  const isAcknowledged = succeeds(putOnce(1, 'victim', 'x'.repeat(bytes)));
  await killed(follower);

  if (syncsLog) execFileSync('sync', [log]);
  follower = startNode(folder, 3, livesOn ? [] : ['strace', '-D', ...killBefore('fdatasync', log)]);
  await (livesOn ? put(3, 'next') : killed(follower));
  await follower.stop();
  if (!keepsPower) disk.losePower();
  if (!(await isAcknowledged)) throw new Error('the put was not acknowledged before the next sync of n3');

  if (!leaderStays) await leader.stop();
  if (!isOtherUp) other = startNode(folder, 2);
  follower = startNode(folder, 3);
  const ofFollowers = [await fateOf(other, 2), await fateOf(follower, 3)];
  if (!leaderStays) leader = startNode(folder, 1);
  const fates = [await fateOf(leader, 1), ...ofFollowers];
  const seen = fates.map((fate, at) => `n${at + 1} ${fate}`).join(', ');
  return [fates.some((fate) => fate !== 'has it'), `the put was acknowledged; ${seen}`];
}

/** Nodes are killed in their first boot, when their new log has just got its name. */
async function firstBoot(folder, { victims = NODES, before = 'write' }) {
  for (const node of victims)
    await killed(startNode(folder, node, ['strace', '-D', ...killBefore(before, fileOf(folder, node, LOG))]));
  const servers = NODES.map((node) => startNode(folder, node));
  await sleep(15_000);
  const answers = await Promise.all(NODES.map((node) => succeeds(putOnce(node, 'first'))));
  const serving = answers.filter(Boolean).length;
  const running = servers.filter(({ hasEnded }) => !hasEnded).length;
  return [serving < NODES.length, `${running} nodes run, and ${serving} take a put`];
}

/** A new database begins with one write of four pages. No real kill can be aimed into it, so a size limit cuts it. */
async function shortDatabase(folder, pages) {
  await killed(startNode(folder, 3, ['prlimit', `--fsize=${pages * 4_096}`]));
  const { size } = statSync(fileOf(folder, 3, 'snap/db'));
  const [, , server] = NODES.map((node) => startNode(folder, node));
  await until('n3 to serve or end', () => server.hasEnded || putOnce(3, 'first'));
  const fate = server.hasEnded ? `ends with "${panicOf(server)}"` : 'takes a put';
  return [server.hasEnded, `with a database of ${size} bytes, n3 ${fate}`];
}

const recovered = (options) => (folder) => recoveredLog(folder, options);
const booted = (options) => (folder) => firstBoot(folder, options);

await runCases(
  {
    recovered: recovered({}),
    'recovered-control': recovered({ syncsLog: true }),
    'recovered-xfs': recovered({ fileSystem: 'xfs' }),
    'recovered-small': recovered({ bytes: 1 }),
    'recovered-keeps-power': recovered({ keepsPower: true }),
    'recovered-later': recovered({ livesOn: true }),
    'recovered-other-up': recovered({ isOtherUp: true }),
    'recovered-leader-stays': recovered({ leaderStays: true }),
    boot: booted({}),
    'boot-control': booted({ before: 'fdatasync' }),
    'boot-two': booted({ victims: [1, 2] }),
    'short-db': (folder) => shortDatabase(folder, 2),
    'short-db-control': (folder) => shortDatabase(folder, 4),
  },
  process.argv.slice(3),
);

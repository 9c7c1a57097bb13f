// Repeats findings on three real nodes of ZooKeeper. It needs strace, and root to mount their disks.
// The class path needs a logger, such as slf4j-simple. The cases with voters also need commons-cli.
//   unshare -m node scripts/compare/findings/zookeeper.mjs CLASSPATH [CASE...]
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { imageDisk, runCases, smallDisk, until } from './processes.mjs';
import { Cluster } from './zookeeper-cluster.mjs';

const [classPath, ...names] = process.argv.slice(2);
const FIRST_LOG = 'log.100000001';
const STALL = 'delay_enter=100s';
const syncDisk = (cluster, id) => execFileSync('sync', ['--file-system', cluster.folderOf(id)]);
const killed = (cluster, id) => until('the kill', () => cluster.nodes[id].hasEnded);

async function writeAndRestart(cluster, id = 3) {
  await cluster.list(id);
  await cluster.add(10, id);
  await cluster.stop(id);
  await cluster.start(id);
}

/** Nodes 2 and 3 acknowledge ten writes. After a restart, nodes 1 and 3 are the first quorum. */
async function relyOnThird(cluster) {
  await cluster.list(3);
  await cluster.stop(1);
  await cluster.add(10);
  await cluster.stop(2, 3);
  cluster.launch(1);
  await cluster.start(3);
  await cluster.start(2);
}

/** The disk is full when a running follower begins a log. It deletes that empty file, and goes on writing to it. */
async function deletedLog(cluster) {
  const disk = smallDisk(cluster.folderOf(3));
  await cluster.boot();
  disk.fill();
  await cluster.add(1);
  await cluster.prints(3, /No space left.*LOOKING/s);
  disk.free();
  await relyOnThird(cluster);
}

/** A follower that has missed an election is killed while it catches up. The control kills it one step later. */
async function oldEpoch(cluster, isControl, call = 'openat') {
  await cluster.boot();
  await cluster.add(10, 3);
  await cluster.stop(3, 2);
  await cluster.start(2);
  await cluster.add(10);
  cluster.launch(3);
  await cluster.tamper(3, isControl ? 'fsync' : call, 'currentEpoch.tmp', 'signal=KILL');
  await killed(cluster, 3);
  await cluster.start(3);
}

async function firstSnapshot(cluster, isControl) {
  const disk = imageDisk(cluster.folderOf(1), 'ext4');
  await cluster.boot();
  if (isControl) syncDisk(cluster, 1);
  await cluster.add(10, 1);
  await cluster.nodes[1].stop();
  disk.losePower();
  await cluster.start(1);
}

/** A purge keeps the three newest snapshots, and then the power fails. The control syncs them first. */
async function purgedSnapshot(cluster, isControl, { ids = [1], snapshots = 3, purges = true } = {}) {
  const disks = ids.map((id) => imageDisk(cluster.folderOf(id), 'ext4'));
  const snapshotsOf = (id) => globSync(cluster.fileOf(id, 'snapshot.*'));
  cluster.moreSettings = ['snapCount=100'];
  await cluster.boot();
  await cluster.add(10);
  for (const id of ids) syncDisk(cluster, id);
  const wanted = snapshots + Math.max(...ids.map((id) => snapshotsOf(id).length));
  await until(
    'the snapshots',
    () => cluster.add(10).then(() => ids.every((id) => snapshotsOf(id).length >= wanted)),
    1,
  );
  if (purges) await Promise.all(ids.map((id) => cluster.purge(id)));
  if (isControl) execFileSync('sync', ids.flatMap(snapshotsOf));
  // ext4 commits the deletions within five seconds.
  await sleep(6_000);
  await Promise.all(ids.map((id) => cluster.nodes[id].stop()));
  for (const disk of disks) disk.losePower();
  await cluster.start(...ids);
}

/** The write fails slowly, so that the follower applies transactions that still wait for its log. */
async function failedWrite(cluster) {
  await cluster.boot();
  await cluster.add(10, 3);
  const tracer = await cluster.tamper(3, 'write', FIRST_LOG, 'error=ENOSPC:delay_enter=6s:when=1');
  await cluster.add(1);
  await cluster.add(10);
  await cluster.prints(3, /No space left/);
  await tracer.stop();
  await cluster.prints(3, /No space left.* - broadcast/s);
  await writeAndRestart(cluster);
}

/** A follower loses its leader while it waits for its disk. Node 3 would take over, and write a snapshot. */
async function slowSync(cluster) {
  await cluster.boot();
  const tracer = await cluster.tamper(1, 'fdatasync', FIRST_LOG, STALL);
  await cluster.add(10);
  await cluster.stop(2);
  await cluster.prints(1, /shutdown Follower.*hutting down/s);
  await tracer.stop();
  await cluster.start(2);
  await writeAndRestart(cluster, 1);
}

async function emptyLog(cluster) {
  await cluster.boot();
  await cluster.tamper(3, 'write', FIRST_LOG, 'signal=KILL');
  await cluster.add(10);
  await killed(cluster, 3);
  await cluster.start(3);
}

/** Voters leave one by one, and clients write while the last of them does. */
async function fewerVoters(folder, { leaving = [3, 1], writes = true, delayMs = 60, removes = false }) {
  const cluster = new Cluster(folder, classPath);
  cluster.moreSettings = ['reconfigEnabled=true', 'standaloneEnabled=false', 'skipACL=yes', 'maxClientCnxns=0'];
  await cluster.boot();
  for (const id of leaving.slice(0, -1)) await cluster.takeVote(id, removes);
  const tracer = delayMs > 0 ? await cluster.delayAnswers(2, delayMs) : undefined;
  const load = setInterval(() => writes && cluster.add(1), 20);
  await cluster.takeVote(leaving.at(-1), removes).finally(() => clearInterval(load));
  await tracer?.stop('SIGTERM');
  await sleep(60_000);
  const countOfTen = async () => (await cluster.add(10)).filter(({ status }) => status === 'fulfilled').length;
  const later = await countOfTen();
  await cluster.stop(2);
  await cluster.start(2);
  return [
    later === 0,
    `${later} of 10 writes succeed a minute later, and ${await countOfTen()} after a restart of the leader`,
  ];
}

/**
 * The last record of a log lacks a sector in its middle, or in the control all from there on. No real power loss can be
 * aimed into a write, so this changes the file by hand. The other two nodes have the record.
 */
async function tornRecord(cluster, isControl) {
  const padding = 'x'.repeat(2_000);
  await cluster.boot();
  await cluster.add(1, 3, padding);
  await sleep(2_000);
  await cluster.nodes[3].stop();
  const log = readFileSync(cluster.fileOf(3, FIRST_LOG));
  if (!log.includes(padding)) throw new Error('node 3 has not stored the write');
  const sector = 512 * Math.ceil(log.indexOf(padding) / 512);
  // The file's header has 16 bytes. A record has a checksum of 8, a length of 4, its content and an end mark.
  let end = 16;
  while (end < sector) end += 13 + log.readInt32BE(end + 8);
  writeFileSync(cluster.fileOf(3, FIRST_LOG), log.fill(0, sector, sector + 512).fill(0, isControl ? sector : end));
  await cluster.start(3);
}

/**
 * One bit of the newest snapshot of node 3 gives a persistent znode an owner, so that the checksum fails. Then that node
 * leads. The control flips a bit of the next field.
 */
async function rejectedSnapshot(cluster, isControl) {
  const OWNER_END = 64;
  await cluster.boot();
  await cluster.add(10, 3);
  // A new leader takes a snapshot.
  await cluster.stop(2);
  await cluster.prints(3, /leading - broadcast/);
  await cluster.stop(1, 3);
  const file = globSync(cluster.fileOf(3, 'snapshot.*')).find((each) => readFileSync(each).includes('/v2'));
  const snapshot = readFileSync(file);
  const znode = snapshot.indexOf('/v2') + '/v2'.length;
  snapshot[znode + OWNER_END - 1 + (isControl ? 8 : 0)] ^= 1;
  writeFileSync(file, snapshot);
  await cluster.start(1, 3);
  await cluster.prints(3, /problem reading snap file.*leading - broadcast/s);
  await cluster.start(2);
}

const caseOf = (steps, isControl) => async (folder) => {
  const cluster = new Cluster(folder, classPath);
  await steps(cluster, isControl);
  return cluster.verdict();
};
const withControl = (name, steps) => ({ [name]: caseOf(steps), [`${name}-control`]: caseOf(steps, true) });

await runCases(
  {
    'deleted-log': caseOf(deletedLog),
    ...withControl('old-epoch', oldEpoch),
    'empty-epoch': caseOf((cluster) => oldEpoch(cluster, false, 'write')),
    ...withControl('first-snapshot', firstSnapshot),
    ...withControl('purge', purgedSnapshot),
    'purge-none': caseOf((cluster) => purgedSnapshot(cluster, false, { purges: false })),
    'purge-two': caseOf((cluster) => purgedSnapshot(cluster, false, { snapshots: 2 })),
    'purge-all': caseOf((cluster) => purgedSnapshot(cluster, false, { ids: [1, 2, 3] })),
    'one-voter': (folder) => fewerVoters(folder, {}),
    'one-voter-control': (folder) => fewerVoters(folder, { writes: false }),
    'one-voter-fast': (folder) => fewerVoters(folder, { delayMs: 0 }),
    'one-voter-by-removal': (folder) => fewerVoters(folder, { removes: true }),
    'two-voters': (folder) => fewerVoters(folder, { leaving: [3] }),
    ...withControl('torn-record', tornRecord),
    ...withControl('rejected-snapshot', rejectedSnapshot),
    'failed-write': caseOf(failedWrite),
    'slow-sync': caseOf(slowSync),
    'empty-log': caseOf(emptyLog),
  },
  names,
);

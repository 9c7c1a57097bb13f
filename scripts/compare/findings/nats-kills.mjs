// Kills a real NATS server at a chosen system call. It needs strace, and root to mount the disks.
//   unshare -m node scripts/compare/findings/nats-kills.mjs EXECUTABLE [CASE...]
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ask, createStream, NODES, request, startNode } from './nats-cluster.mjs';
import { imageDisk, killBefore, runCases, start, until } from './processes.mjs';

/** In 2.15.3, a follower acknowledges the Raft entries that it has read from the page cache, without a sync. */
async function recoveredLog(folder, { waitMs = 0, syncsLog, keepsPower }) {
  const disks = NODES.map((node) => imageDisk(`${folder}/n${node}`, 'ext4'));
  const servers = NODES.map((node) => startNode(folder, node));
  const { leader, followers } = await createStream();
  const [follower, other] = followers;
  const serverOf = (node) => servers[node - 1];
  const [log] = globSync(`${folder}/n${follower}/jetstream/$SYS/_js_/S-*/msgs/1.blk`);
  await sleep(2_000);
  const tracer = start(['strace', ...killBefore('fsync', log), '-p', `${serverOf(follower).pid}`]);
  await until('strace', () => tracer.log.includes('attached'));
  await serverOf(other).stop();
  const answer = request('log', 'victim', leader, { timeoutMs: 20_000 }).catch(() => null);
  await until('the kill', () => serverOf(follower).hasEnded, 5);

  if (syncsLog) execFileSync('sync', [log]);
  servers[follower - 1] = startNode(folder, follower);
  const { seq } = (await answer) ?? {};
  if (seq === undefined) throw new Error('the message was not acknowledged');
  await sleep(waitMs);
  await Promise.all([serverOf(follower).stop(), serverOf(leader).stop()]);
  if (!keepsPower) disks[follower - 1].losePower();

  for (const node of followers) startNode(folder, node);
  const next = await ask('log', 'the next', follower);
  startNode(folder, leader);
  await sleep(15_000);
  const blocksOf = (node) => globSync(`${folder}/n${node}/jetstream/$G/streams/log/msgs/*.blk`);
  const { length } = NODES.filter((node) => blocksOf(node).some((block) => readFileSync(block).includes('victim')));
  const seen = `it was acknowledged as message ${seq}, the next one as ${next.seq}, and ${length} of 3 replicas have it`;
  return [next.seq === seq, seen];
}

const recovered = (options) => (folder) => recoveredLog(folder, options);

await runCases(
  {
    recovered: recovered({}),
    'recovered-control': recovered({ syncsLog: true }),
    'recovered-keeps-power': recovered({ keepsPower: true }),
    'recovered-later': recovered({ waitMs: 5_000 }),
  },
  process.argv.slice(3),
);

// Fills the disks of three real NATS servers during a burst of messages. It mounts those disks, which needs root.
//   unshare -m node scripts/compare/findings/nats-full.mjs EXECUTABLE [CASE...]
import { existsSync, globSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ask, createStream, NODES, request, startNode, storedOn } from './nats-cluster.mjs';
import { runCases, smallDisk } from './processes.mjs';

// The Raft log compresses this message, so it is the stream that runs out of room.
const MESSAGE = 'x'.repeat(60_000);

/** Returns the highest acknowledged sequence. While the followers are paused, entries pile up, which then commit together. */
async function burst(leader, paused) {
  const answers = [await ask('log', 'acknowledged', leader)];
  for (const { pid } of paused) process.kill(pid, 'SIGSTOP');
  for (let sent = 0; sent < 30; sent++) {
    answers.push(request('log', MESSAGE, leader, { timeoutMs: 6_000 }).catch(() => ({ seq: 0 })));
    if (paused.length > 0) await sleep(20);
  }
  for (const { pid } of paused) process.kill(pid, 'SIGCONT');
  return Math.max(...(await Promise.all(answers)).map(({ seq }) => seq));
}

/** In 2.15.4, a server goes on applying entries after a write has found the disk full, and then deletes its Raft folder. */
async function fullDisks(folder, { fillsLeader = true, pauses = true }) {
  const disks = NODES.map((node) => smallDisk(`${folder}/n${node}`));
  const startAll = () => NODES.map((node) => startNode(folder, node, ', max_file_store: 30MB'));
  const servers = startAll();
  const { leader, followers } = await createStream();
  await sleep(1_000);
  // A server may create the folder again, so a file of ours shows whether it is still the same.
  const witnesses = globSync(`${folder}/n*/jetstream/$SYS/_js_/S-*`).map((raft) => `${raft}/witness`);
  for (const file of witnesses) writeFileSync(file, '');
  for (const node of followers) disks[node - 1].fill({ leftBytes: 300_000 });
  disks[leader - 1].fill({ leftBytes: fillsLeader ? 600_000 : 3_000_000 });
  const last = await burst(leader, pauses ? followers.map((node) => servers[node - 1]) : []);
  await sleep(1_000);
  const deleted = witnesses.filter((file) => !existsSync(file)).length;

  await Promise.all(servers.map((server) => server.stop('SIGTERM')));
  for (const disk of disks) disk.free();
  startAll();
  const { seq } = await ask('log');
  await sleep(10_000);
  const stored = (await Promise.all(NODES.map(storedOn))).join(', ');
  return [
    seq <= last,
    `${deleted} of 3 Raft logs are deleted; message ${last} was acknowledged, the next one is ${seq}, and the replicas have ${stored}`,
  ];
}

await runCases(
  {
    full: (folder) => fullDisks(folder, {}),
    'full-without-pause': (folder) => fullDisks(folder, { pauses: false }),
    'full-followers': (folder) => fullDisks(folder, { fillsLeader: false }),
  },
  process.argv.slice(3),
);

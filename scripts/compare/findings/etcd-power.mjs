// Cuts the power of one of three real etcd nodes, just after it has installed a snapshot. Mounting its disk needs root.
//   unshare -m node scripts/compare/findings/etcd-power.mjs EXECUTABLE [CASE...]
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { clientUrl, count, NODES, put, startNode } from './etcd-cluster.mjs';
import { imageDisk, runCases, until } from './processes.mjs';

const names = process.argv.slice(3);
const KEYS = 100;

const putAll = (node, prefix) => Promise.all(Array.from({ length: KEYS }, (_, at) => put(node, prefix + at)));

async function powerLossAfterSnapshot(folder, { fileSystem = 'ext4', hasDefaults = false, meanwhile }) {
  const disk = imageDisk(`${folder}/n3`, fileSystem);
  const flags = hasDefaults ? [] : ['--snapshot-count=20', '--snapshot-catchup-entries=20'];
  let [, , follower] = NODES.map((node) => startNode(folder, node, flags));
  for (let at = 0; at < KEYS; at++) await put(3, `early${at}`);
  await follower.stop('SIGTERM');
  await putAll(1, 'missed');
  // By default a leader keeps 5,000 entries for its followers.
  if (hasDefaults) for (let puts = 0; puts < 5_200; puts += KEYS) await putAll(1, 'filler');

  follower = startNode(folder, 3, flags);
  await until('the snapshot', () => follower.log.includes('closed old backend file'), 10);
  const before = await count(3, 'missed');
  await meanwhile?.(`${folder}/n3/etcd/member/snap`);
  await follower.stop();
  disk.losePower();

  startNode(folder, 3, flags);
  await put(3, 'late');
  const counts = await Promise.all(NODES.map((node) => count(node, 'missed')));
  const { health } = await (await fetch(`${clientUrl(3)}/health`)).json();
  return [
    counts.some((each) => each < KEYS),
    `the nodes have ${counts.join(', ')} of ${KEYS} acknowledged keys; n3 had ${before}, and its health is ${health}`,
  ];
}

const caseWith = (options) => (folder) => powerLossAfterSnapshot(folder, options);

await runCases(
  {
    ext4: caseWith({}),
    defaults: caseWith({ hasDefaults: true }),
    'after-2s': caseWith({ meanwhile: () => sleep(2_000) }),
    'after-7s': caseWith({ meanwhile: () => sleep(7_000) }),
    'after-puts': caseWith({ meanwhile: () => putAll(3, 'more') }),
    'synced-folder': caseWith({ meanwhile: (snap) => execFileSync('sync', [snap]) }),
    xfs: caseWith({ fileSystem: 'xfs' }),
  },
  names,
);

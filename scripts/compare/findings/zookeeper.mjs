// Repeats findings on three real nodes of ZooKeeper. The class path needs a logger, such as slf4j-simple.
//   unshare -rm node scripts/compare/findings/zookeeper.mjs CLASSPATH [CASE...]
import { mkdirSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import client from '../../../test/fixtures/linux/zookeeper/adapter.mjs';
import { runCases, smallDisk, start, until } from './processes.mjs';

const [classPath, ...names] = process.argv.slice(2);
const addressOf = (id) => `127.0.70.${id}`;
const request = (id) => ({ node: addressOf(id), signal: AbortSignal.timeout(20_000) });
/** The client calls `sync` first, so the node has caught up with its leader. */
const list = (id) => until(`node ${id} to serve`, () => client.list(request(id)), 1_000);

function startNode(folder, id) {
  const settings = [
    ...['tickTime=2000', 'initLimit=10', 'syncLimit=5', 'admin.enableServer=false', `dataDir=${folder}/${id}`],
    ...['clientPort=2181', `clientPortAddress=${addressOf(id)}`],
    ...[1, 2, 3].map((each) => `server.${each}=${addressOf(each)}:2888:3888`),
  ];
  mkdirSync(`${folder}/${id}`, { recursive: true });
  writeFileSync(`${folder}/${id}/myid`, `${id}\n`);
  writeFileSync(`${folder}/${id}.cfg`, settings.join('\n'));
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  return start(['java', '-XX:TieredStopAtLevel=1', '-cp', classPath, main, `${folder}/${id}.cfg`]);
}

/** Starts three nodes, of which 2 leads, and returns once node 3 serves again after its disk was full. */
async function afterFullDisk(folder, fills = true) {
  const disk = smallDisk(`${folder}/3`);
  const nodes = { 1: startNode(folder, 1), 2: startNode(folder, 2) };
  await list(1);
  nodes[3] = startNode(folder, 3);
  await list(3);
  const acknowledged = [];
  let sent = 0;
  const add = (value) => client.add({ ...request(2), value }).then(() => acknowledged.push(value));
  const addTen = () => Promise.allSettled(Array.from({ length: 10 }, () => add(`v${++sent}`)));
  await addTen();
  if (fills) {
    disk.fill();
    await until('a failed write', () => addTen().then(() => /No space left/.test(nodes[3].log)));
    for (let round = 0; round < 5; round++) await addTen().then(() => sleep(300));
    disk.free();
  }
  await list(3);
  async function verdict() {
    const lists = await Promise.all([1, 2, 3].map(list));
    const lacking = lists.map((values) => acknowledged.filter((value) => !values.includes(value)).length);
    return [
      lacking.some(Boolean),
      `the nodes lack ${lacking.join(', ')} of ${acknowledged.length} acknowledged writes`,
    ];
  }
  return { nodes, addTen, verdict };
}

async function restartOne(folder) {
  const { nodes, addTen, verdict } = await afterFullDisk(folder);
  await addTen();
  await nodes[3].stop('SIGTERM');
  startNode(folder, 3);
  return verdict();
}

/** Nodes 2 and 3 acknowledge ten writes. After a restart, nodes 1 and 3 are the first quorum. */
async function restartAll(folder, fills) {
  const { nodes, addTen, verdict } = await afterFullDisk(folder, fills);
  await nodes[1].stop('SIGTERM');
  await addTen();
  for (const id of [2, 3]) await nodes[id].stop('SIGTERM');
  for (const id of [1, 3]) startNode(folder, id);
  await list(1);
  startNode(folder, 2);
  return verdict();
}

await runCases(
  {
    'restart-one': restartOne,
    'restart-all': (folder) => restartAll(folder, true),
    control: (folder) => restartAll(folder, false),
  },
  names,
);

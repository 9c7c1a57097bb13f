// Repeats failures of NATS JetStream on three real servers. The cases `nearly-full` and `deadlock` mount disks, which needs root.
//   unshare -m node scripts/compare/findings/nats.mjs EXECUTABLE [CASE...]
import { globSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ask, createStream, monitor, NODES, publish, request, STREAM, startNode, storedOn } from './nats-cluster.mjs';
import { proxyRoutes } from './nats-routes.mjs';
import { runCases, smallDisk, until } from './processes.mjs';

/** In 2.15.3, messages that arrive just after the first snapshot bypass the Raft log, and a recovery cuts them off. */
async function killAfterScaleUp(folder) {
  const servers = NODES.map((node) => startNode(folder, node));
  const acknowledged = [];
  const write = async () => {
    const value = crypto.randomUUID();
    await request('log', value).then(
      () => acknowledged.push(value),
      () => {},
    );
    await sleep(5);
  };
  await ask('$JS.API.STREAM.CREATE.log', { ...STREAM, num_replicas: 1 });
  while (acknowledged.length < 10) await write();
  let hasGrown = false;
  const growth = grow().finally(() => (hasGrown = true));
  while (!hasGrown) await write();
  await growth;
  await write();
  await sleep(10_000);
  const before = countMissing(folder, acknowledged);
  await Promise.all(servers.map((server) => server.stop()));
  for (const node of NODES) startNode(folder, node);
  const outcome = await ask('log').then(
    () => 'writes succeed',
    () => 'no write succeeds',
  );
  const after = countMissing(folder, acknowledged);
  const seen = `${after} of ${acknowledged.length} acknowledged messages are in no file (${before} before the kill)`;
  return [after > before, `${seen}, and ${outcome}`];
}

async function grow() {
  await ask('$JS.API.STREAM.UPDATE.log', STREAM);
  await until('three current replicas', async () => {
    const { cluster } = await request('$JS.API.STREAM.INFO.log');
    return cluster.replicas.filter(({ current }) => current).length === 2 && cluster.desired === undefined;
  });
}

/** Searches all files of all nodes, including their Raft logs. */
function countMissing(folder, values) {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const bytes = Buffer.concat(files.map(({ parentPath, name }) => readFileSync(`${parentPath}/${name}`)));
  return values.filter((value) => !bytes.includes(value)).length;
}

/** In 2.15.3, a server takes its limit of storage from the room at its start, and drops Raft entries while it is above that limit. */
async function startOnNearlyFullDisk(folder, { freesFirst = false, limit = '' }) {
  const disks = NODES.map((node) => smallDisk(`${folder}/n${node}`));
  const servers = NODES.map((node) => startNode(folder, node, limit));
  const { leader, followers } = await createStream();
  const [node] = followers;
  const disk = disks[node - 1];
  for (let sent = 0; sent < 50; sent++) await ask('log', 'x'.repeat(20_000), leader);
  await sleep(2_000);
  await servers[node - 1].stop('SIGTERM');
  disk.fill({ leftBytes: 200_000 });
  if (freesFirst) disk.free();
  const server = startNode(folder, node, limit);
  await until('the start', () => server.log.includes('Server is ready'));
  if (!freesFirst) disk.free();
  await publish(10, leader);
  await sleep(60_000);
  const [messages, { status }] = [await storedOn(node), await monitor(node, 'healthz')];
  const errors = server.log.match(/\[(ERR|FTL)\]/g)?.length ?? 0;
  await server.stop('SIGTERM');
  startNode(folder, node, limit);
  await until('all messages after another restart', async () => (await storedOn(node)) >= 70);
  return [
    messages < 70,
    `the follower has ${messages} of 70 messages, logs ${errors} errors, and /healthz answers ${status}`,
  ];
}

/**
 * In 2.15.3, a block that ends in zeros matches the stored checksum of an empty block. No real power loss can be aimed into
 * the write-back that leaves such a file, so this changes the unsynced file by hand.
 */
async function zeroedBlock(folder, { keepsSize = true, signal = 'SIGTERM' }) {
  const servers = NODES.map((node) => startNode(folder, node));
  const { cluster } = await ask('$JS.API.STREAM.CREATE.log', { ...STREAM, subjects: ['log', 'other'] });
  const node = NODES.find((each) => `n${each}` !== cluster.leader);
  await sleep(2_000);
  // A clean stop writes the index of the empty stream.
  await servers[node - 1].stop(signal);
  const server = startNode(folder, node);
  await publish(10, node);
  await until('the follower to catch up', async () => (await storedOn(node)) === 10);
  await sleep(1_000);
  await server.stop();
  for (const block of globSync(`${folder}/n${node}/jetstream/$G/streams/log/msgs/*.blk`))
    writeFileSync(block, Buffer.alloc(keepsSize ? statSync(block).size : 0));
  startNode(folder, node);
  await publish(10, node);
  await sleep(3_000);
  await ask('$JS.API.STREAM.LEADER.STEPDOWN.log', { placement: { preferred: `n${node}` } });
  await until('its election', async () => (await request('$JS.API.STREAM.INFO.log')).cluster.leader === `n${node}`);
  const { message } = await request('$JS.API.STREAM.MSG.GET.log', { seq: 1, next_by_subj: 'log' });
  return [
    message.seq !== 1,
    `the node has ${await storedOn(node)} of 20 messages, and a read by subject begins at ${message.seq}`,
  ];
}

/** In 2.15.3, a route also carries a message to the former leader, which stores it again if it leads when that arrives. */
async function lateRoute(folder, { id }) {
  const routes = proxyRoutes(NODES);
  const leaderAmong = (nodes) =>
    until('a leader', async () => {
      const states = await Promise.all(nodes.map(async (node) => (await monitor(node, 'raftz?acc=$G')).json()));
      return nodes.find((_, at) => Object.values(states[at].$G)[0].state === 'LEADER') ?? false;
    });
  try {
    for (const node of NODES) startNode(folder, node, '', 27220);
    const { leader: first, followers } = await createStream();
    routes.isolate(first);
    const second = await leaderAmong(followers);
    const third = followers.find((node) => node !== second);
    await sleep(1_000);
    await request('log', 'sent once', second, { id });
    routes.isolate(second);
    await sleep(1_000);
    while ((await leaderAmong([first, third])) !== first)
      await request('$JS.API.STREAM.LEADER.STEPDOWN.log', { placement: { preferred: `n${first}` } }, third).catch(() =>
        sleep(500),
      );
    await sleep(1_000);
    routes.isolate(undefined);
    await sleep(3_000);
    const block = readFileSync(`${folder}/n${first}/jetstream/$G/streams/log/msgs/1.blk`, 'latin1');
    const copies = block.split('sent once').length - 1;
    return [copies > 1, `the stream has ${copies === 1 ? '1 copy' : `${copies} copies`} of one publish`];
  } finally {
    routes.close();
  }
}

/** In 2.15.4, each attempt to catch up removes only one conflicting entry, and the next may wait for a timer. */
async function longTail(folder, { uncommitted }) {
  const servers = NODES.map((node) => startNode(folder, node));
  const { leader, followers } = await createStream();
  for (const node of followers) await servers[node - 1].stop();
  // The wait gives each message an entry of its own.
  for (let sent = 0; sent < uncommitted; sent++)
    await request('log', 'uncommitted', leader, { timeoutMs: 50 }).catch(() => {});
  await servers[leader - 1].stop();
  for (const node of followers) startNode(folder, node);
  await publish(100, followers[0]);
  const [server, startMs] = [startNode(folder, leader), Date.now()];
  await until('the former leader to catch up', async () => {
    await publish(1, followers[0]);
    return (await storedOn(leader)) >= 110;
  });
  const seconds = Math.round((Date.now() - startMs) / 1_000);
  const retries = server.log.split('Expected first catchup entry').length - 1;
  return [
    seconds > 30,
    `with ${uncommitted} uncommitted messages, it catches up in ${seconds} s and logs ${retries} retries`,
  ];
}

/** In 2.9.10, a follower whose last entry has another term than the leader's keeps that entry. */
async function oldLeaderReturns(folder, { writesAlone }) {
  const servers = NODES.map((node) => startNode(folder, node));
  const { leader, followers } = await createStream();
  await sleep(2_000);
  for (const node of followers) await servers[node - 1].stop();
  if (writesAlone) await request('log', 'uncommitted', leader).catch(() => {});
  await servers[leader - 1].stop();
  for (const node of followers) startNode(folder, node);
  await publish(10, followers[0]);
  startNode(folder, leader);
  await ask('log', 'the last', leader);
  const holds = (node, text) => readFileSync(`${folder}/n${node}/jetstream/$G/streams/log/msgs/1.blk`).includes(text);
  await until('all nodes to catch up', () => NODES.every((node) => holds(node, 'the last')));
  const { length } = NODES.filter((node) => holds(node, 'uncommitted'));
  return [length === 1, `${length} of 3 streams hold the uncommitted message`];
}

/** In 2.9.10, the repair of a half-written record takes a lock that the writer holds. */
async function fullFollower(folder, { fills }) {
  const disks = NODES.map((node) => smallDisk(`${folder}/n${node}`));
  const servers = NODES.map((node) => startNode(folder, node));
  const { leader, followers } = await createStream();
  const [disk, server] = [disks[followers[0] - 1], servers[followers[0] - 1]];
  await sleep(2_000);
  if (fills) disk.fill();
  await publish(50, leader);
  await sleep(2_000);
  if (fills) disk.free();
  await sleep(10_000);
  // Go prints the stack of each goroutine at this signal.
  await server.stop('SIGQUIT');
  const isStuck = /RLock.*\n.*\n.*rebuildStateLocked.*\n.*\n.*writeMsgRecord/.test(server.log);
  return [isStuck, `${isStuck ? 'a' : 'no'} goroutine waits for its own lock in writeMsgRecord`];
}

await runCases(
  {
    'scale-up': killAfterScaleUp,
    'nearly-full': (folder) => startOnNearlyFullDisk(folder, {}),
    'nearly-full-control': (folder) => startOnNearlyFullDisk(folder, { freesFirst: true }),
    'nearly-full-with-limit': (folder) => startOnNearlyFullDisk(folder, { limit: ', max_file_store: 3MB' }),
    zeros: (folder) => zeroedBlock(folder, {}),
    'zeros-without-index': (folder) => zeroedBlock(folder, { signal: 'SIGKILL' }),
    'zeros-control': (folder) => zeroedBlock(folder, { keepsSize: false }),
    'late-route': (folder) => lateRoute(folder, {}),
    'late-route-with-id': (folder) => lateRoute(folder, { id: 'one' }),
    'long-tail': (folder) => longTail(folder, { uncommitted: 50 }),
    'long-tail-control': (folder) => longTail(folder, { uncommitted: 0 }),
    'old-leader': (folder) => oldLeaderReturns(folder, { writesAlone: true }),
    'old-leader-control': (folder) => oldLeaderReturns(folder, { writesAlone: false }),
    deadlock: (folder) => fullFollower(folder, { fills: true }),
    'deadlock-control': (folder) => fullFollower(folder, { fills: false }),
  },
  process.argv.slice(3),
);

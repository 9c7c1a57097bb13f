// Repeats findings in hashicorp/raft on three real nodes of examples/go-store, whose programs are in the folder BIN.
//   unshare -rm node scripts/compare/findings/go-store.mjs BIN [CASE...]
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { runCases, smallDisk, start, until } from './processes.mjs';

const [bin, names] = [resolve(process.argv[2]), process.argv.slice(3)];
const HOSTS = [1, 2, 3].map((id) => `127.0.76.${id}`);
/** Long timeouts keep a busy machine from electing another leader. */
const SETTINGS = { HeartbeatTimeout: 3e9, ElectionTimeout: 3e9, LeaderLeaseTimeout: 3e9, TrailingLogs: 10_240 };
/** This is shorter than each of those timeouts, and than that of the transport. */
const DELAY_MS = 1_500;
const ROUNDS = 5;
/** The leader waits for up to ten seconds before it tries a follower again. */
const CATCH_UP_MS = 30_000;

/** The adapter does the requests at the same time. It sends actions to `leaders`. */
async function ask(requests, leaders = []) {
  const running = promisify(execFile)(`${bin}/adapter`, leaders);
  running.child.stdin.end(requests.map((each, id) => JSON.stringify({ id, timeoutMs: 10_000, ...each })).join('\n'));
  const answers = (await running).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return answers.sort((one, other) => one.id - other.id).map(({ result }) => result);
}

const states = () => ask(HOSTS.map((node) => ({ node, op: 'state' })));
const commits = async () => (await states()).map((state) => state.commit_number);

async function leaderOf() {
  const roles = async () => (await states()).map(({ role }) => role);
  await until('a leader', async () => (await roles()).includes('leader'));
  return (await roles()).indexOf('leader');
}

async function converges() {
  for (const endMs = Date.now() + CATCH_UP_MS; Date.now() < endMs; await sleep(1_000))
    if (new Set(await commits()).size === 1) return true;
  return false;
}

async function fullFollower(folder, pipeline) {
  const disks = HOSTS.map((host) => smallDisk(`${folder}/${host}`));
  const flags = [`-peers=${HOSTS}`, `-pipeline=${pipeline}`, `-raft=${JSON.stringify(SETTINGS)}`];
  const nodes = HOSTS.map((host) => start([`${bin}/store`, `-name=${host}`, `-data=${folder}/${host}`, ...flags]));
  const leader = await leaderOf();
  const follower = (leader + 1) % HOSTS.length;
  const write = () => ask(Array(200).fill({ node: HOSTS[leader], op: 'put', key: 'k', value: 'v'.repeat(100) }));
  for (let round = 1; round <= ROUNDS; round++) {
    nodes[follower].log = '';
    disks[follower].fill();
    await until('a failed write', () => write().then(() => nodes[follower].log.includes('failed to append')));
    disks[follower].free();
    await write();
    if (await converges()) continue;
    const seen = `30 s after full disk ${round}, the nodes have committed ${(await commits()).join(', ')} entries`;
    await nodes[leader].stop('SIGQUIT');
    const waits = nodes[leader].log.includes('(*netPipeline).AppendEntries');
    return [waits, `${seen}, and the leader ${waits ? 'waits' : 'is not'} in (*netPipeline).AppendEntries`];
  }
  return [false, `the follower has caught up after each of ${ROUNDS} full disks`];
}

/** Each node has its own /etc/hosts, in which a peer is a proxy. `deliver` decides when the bytes of a stream reach its node. */
function startBehindProxies(folder, flags, deliver) {
  const forward = (source, sink, from, to) => {
    const stream = { from, to, hasSnapshot: false };
    source.on('data', (bytes) => {
      stream.hasSnapshot ||= bytes.includes('SnapshotVersion');
      deliver(stream, () => sink.write(bytes));
    });
    source.on('error', () => {}).on('close', () => deliver(stream, () => sink.end()));
  };
  const [proxies, nodes] = [[], []];
  for (const from of HOSTS.keys()) {
    const lines = HOSTS.map((host, to) => {
      if (to === from) return `${host} n${to}\n`;
      const proxy = createServer((caller) => {
        const callee = connect(7000, host);
        forward(caller, callee, from, to);
        forward(callee, caller, to, from);
      });
      proxies.push(proxy.listen(7000, `${host}${from}`).unref());
      return `${host}${from} n${to}\n`;
    });
    const cwd = `${folder}/${from}`;
    mkdirSync(cwd);
    writeFileSync(`${cwd}/hosts`, lines.join(''));
    const store = [`${bin}/store`, `-name=n${from}`, '-peers=n0,n1,n2', `-raft=${JSON.stringify(SETTINGS)}`, ...flags];
    const withHosts = ['unshare', '-m', 'sh', '-c', 'mount --bind hosts /etc/hosts && exec "$@"', 'sh'];
    nodes.push(start([...withHosts, ...store], { cwd }));
  }
  return { proxies, nodes };
}

const put = async (node, value) => (await ask([{ node: HOSTS[node], op: 'put', key: 'k', value }]))[0] === null;

/** All that the peers send to the leader comes late, but complete and in order. Meanwhile the leader hands over. */
async function lateAnswers(folder, reads) {
  let slowed = -1;
  const deliver = ({ to }, send) => (to === slowed ? setTimeout(send, DELAY_MS) : send());
  const { proxies } = startBehindProxies(folder, [`-reads=${reads}`, '-pipeline=2'], deliver);
  const old = await leaderOf();
  const next = (old + 1) % HOSTS.length;
  const get = async (node) => (await ask([{ node: HOSTS[node], op: 'get', key: 'k' }]))[0];
  await until('the first value', async () => (await put(old, 'old')) && (await get(old)) === 'old');
  await converges();
  slowed = old;
  // Within this time a heartbeat is sent.
  await sleep(650);
  const transfer = ask([{ node: `n${next}`, op: 'action', name: 'lead' }], [HOSTS[old]]);
  await until('a put on the new leader', () => put(next, 'new'), 20);
  const value = await get(old);
  await transfer;
  for (const proxy of proxies) proxy.close();
  return [
    value === 'old',
    `after "new" was acknowledged, a get on the old leader ${value ? `returns "${value}"` : 'fails'}`,
  ];
}

/** A follower hears its leader no more, and needs a snapshot. The leader dies, and one snapshot may still arrive. */
async function lateSnapshot(folder, arrives) {
  let isCut = () => false;
  const held = [];
  const deliver = (stream, send) => (isCut(stream) ? held.push({ stream, send }) : send());
  const flags = [`-raft=${JSON.stringify({ ...SETTINGS, TrailingLogs: 2 })}`];
  const { proxies, nodes } = startBehindProxies(folder, flags, deliver);
  const old = await leaderOf();
  const [behind, other] = [1, 2].map((step) => (old + step) % HOSTS.length);
  await until('the first value', () => put(old, 'first'));
  await converges();
  isCut = ({ from, to }) => from === old && to === behind;
  for (let count = 0; count < 10; count++) await put(old, `${count}`);
  await ask([{ node: HOSTS[old], op: 'action', name: 'snapshot' }]);
  await until('a value after the snapshot', () => put(old, 'newer'));
  await until('a snapshot', () => held.some(({ stream }) => stream.hasSnapshot));
  await until('a candidate', async () => (await states())[behind].role === 'candidate');
  await nodes[old].stop('SIGKILL');
  const late = held.find(({ stream }) => stream.hasSnapshot).stream;
  if (arrives) for (const { stream, send } of held) if (stream === late) send();
  let serves = false;
  for (const endMs = Date.now() + CATCH_UP_MS; !serves && Date.now() < endMs; await sleep(1_000))
    serves = await put(other, 'last');
  for (const proxy of proxies) proxy.close();
  if (serves) return [false, 'the two other nodes have elected a leader, which has acknowledged a put'];
  const sinceSnapshot = nodes[behind].log.split('Installed remote snapshot')[1] ?? '';
  const refusals = sinceSnapshot.split('rejecting pre-vote request since we have a leader').length - 1;
  return [
    refusals > 0,
    `no put succeeds for 30 s, and since its snapshot the candidate has refused ${refusals} pre-votes`,
  ];
}

await runCases(
  {
    pipeline: (folder) => fullFollower(folder, 2),
    'pipeline-control': (folder) => fullFollower(folder, 1),
    'stale-read': (folder) => lateAnswers(folder, 'verified'),
    'stale-read-control': (folder) => lateAnswers(folder, 'logged'),
    'stuck-candidate': (folder) => lateSnapshot(folder, true),
    'stuck-candidate-control': (folder) => lateSnapshot(folder, false),
  },
  names,
);

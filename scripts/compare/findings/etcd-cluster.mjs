// Real nodes of etcd on loopback, for etcd-kills.mjs. Its first argument is etcd's executable.
import { start, until } from './processes.mjs';

const executable = process.argv[2] ?? 'etcd';

export const NODES = [1, 2, 3];
const clientUrl = (node) => `http://127.0.0.1:2381${node}`;
const peerUrl = (node) => `http://127.0.0.1:2382${node}`;
export const fileOf = (folder, node, name) => `${folder}/n${node}/etcd/member/${name}`;

async function call(node, path, body = {}) {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(20_000) };
  const response = await fetch(`${clientUrl(node)}/v3/${path}`, request);
  if (!response.ok) throw new Error((await response.json()).message);
  return response.json();
}

export const putOnce = (node, key, value = '1') => call(node, 'kv/put', { key: btoa(key), value: btoa(value) });
export const put = (node, key) => until('a put', () => putOnce(node, key));

/** This read is linearizable, as etcd's reads are by default. */
export async function count(node, prefix) {
  const range = { key: btoa(prefix), range_end: btoa(`${prefix}~`) };
  return Number((await until('a read', () => call(node, 'kv/range', range))).count ?? 0);
}

/** `launcher` is the beginning of the command, such as that of strace. */
export const startNode = (folder, node, launcher = []) =>
  start([
    ...launcher,
    executable,
    `--name=n${node}`,
    `--data-dir=${folder}/n${node}/etcd`,
    `--listen-client-urls=${clientUrl(node)}`,
    `--advertise-client-urls=${clientUrl(node)}`,
    `--listen-peer-urls=${peerUrl(node)}`,
    `--initial-advertise-peer-urls=${peerUrl(node)}`,
    `--initial-cluster=${NODES.map((each) => `n${each}=${peerUrl(each)}`)}`,
  ]);

/** Starts all nodes, and makes the first one their leader. */
export async function boot(folder) {
  const servers = NODES.map((node) => startNode(folder, node));
  for (const node of NODES) await put(node, 'early');
  await until('n1 to lead', async () => {
    const { header, leader } = await call(1, 'maintenance/status');
    if (leader === header.member_id) return true;
    const request = { targetID: header.member_id };
    await Promise.allSettled([2, 3].map((node) => call(node, 'maintenance/transfer-leadership', request)));
    return false;
  });
  return servers;
}

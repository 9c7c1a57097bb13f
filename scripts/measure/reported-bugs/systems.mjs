// The systems of the table. They have ready workloads only, and no scheduled fault.
import { globSync } from 'node:fs';
import { resolve } from 'node:path';
import nats from '../../../test/fixtures/linux/nats/system.mjs';
import zookeeper from '../../../test/fixtures/linux/zookeeper/system.mjs';
import { built } from './built.mjs';

const { DISK_ERRORS, defineSystem, USUAL_FAULTS } = await built('library/node');
const { definitionOf } = await built('system/definition/defined');

async function etcd(nodes, release) {
  process.env.NODES = nodes;
  const example = (await import('../../../examples/etcd/firedrill.config.ts')).default;
  if (release.startsWith('etcd-3.4.')) return example;
  // Newer releases have no v2 store to fill. Instead they can keep so few entries that a short burst leaves a node behind.
  const { services, workload, operations: _, ...rest } = definitionOf(example);
  const renamed = (word) =>
    word.replace('--experimental-', '--').replace('--enable-v2', '--snapshot-catchup-entries=10');
  const newer = Object.entries(services).map(([name, { command, env }]) => [
    name,
    { command: command.map(renamed), env },
  ]);
  return defineSystem({ ...rest, services: Object.fromEntries(newer), workload: { ...workload, fill: false } });
}

/** A definition has one workload. etcd's lock call blocks, so the timeout is longer than a lease. */
async function etcdLock(release) {
  const adapter = new URL('./etcd-lock.mjs', import.meta.url);
  return defineSystem({
    ...definitionOf(await etcd(3, release)),
    root: new URL('.', import.meta.url),
    workload: { kind: 'lock', leaseMs: 2_000, timeoutMs: 5_000, adapter },
    faults: USUAL_FAULTS,
  });
}

function natsCluster() {
  const names = ['n1', 'n2', 'n3'];
  const routes = names.map((name) => `nats://${name}:6222`).join();
  const cluster = ['--cluster_name', 'log', '--cluster', 'nats://0.0.0.0:6222', '--routes', routes];
  const node = (name) => ({ command: [...nats.services.n1.command, '--name', name, ...cluster] });
  return defineSystem({
    ...nats,
    services: Object.fromEntries(names.map((name) => [name, node(name)])),
    workload: { ...nats.workload, adapter: { entry: nats.workload.adapter, env: { REPLICAS: '3' } } },
    // This release does not sync before it answers, so a power loss would hide every other bug.
    faults: USUAL_FAULTS.filter((kind) => !kind.startsWith('host.')),
    durationMs: 5_000,
    timeoutMs: 90_000,
  });
}

async function example(folder, env = {}) {
  Object.assign(process.env, env);
  process.chdir(resolve(import.meta.dirname, '../../../examples', folder));
  return (await import(resolve(globSync('firedrill.config.*')[0]))).default;
}

export const SYSTEMS = {
  // The folder is one that install.sh has made.
  example: (_, folder) => example(folder, { NODES: '3', NATS_SERVER: 'nats-server', RESCALE: '' }),
  'etcd-client': () => example('etcd-client'),
  'go-store': () => example('go-store'),
  'go-store with verified reads': () => example('go-store', { READS: 'verified' }),
  etcd: (release) => etcd(3, release),
  'etcd with one node': (release) => etcd(1, release),
  'etcd as a lock': etcdLock,
  nats: natsCluster,
  zookeeper: () => defineSystem({ ...zookeeper, faults: [...USUAL_FAULTS, ...DISK_ERRORS] }),
};

import { defineSystem, USUAL_FAULTS } from 'firedrill/node';

// NODES=1 runs a single node.
const names = Array.from({ length: Number(process.env.NODES ?? 3) }, (_, index) => `n${index + 1}`);

/** The command line is the one of a real deployment. Each node has a host, a disk and a clock of its own. */
const node = (name: string) => ({
  command: [
    'etcd',
    `--name=${name}`,
    '--data-dir=/var/lib/etcd',
    '--listen-client-urls=http://0.0.0.0:2379',
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-advertise-peer-urls=http://${name}:2380`,
    '--snapshot-count={{snapshotCount}}',
    '--experimental-compaction-batch-limit={{compactionBatch}}',
    // The adapter's `fill` writes there.
    '--enable-v2',
  ],
  // The runbook changes this list, and etcd rejects a variable beside its flag.
  env: { ETCD_INITIAL_CLUSTER: names.map((each) => `${each}=http://${each}:2380`).join() },
});

export default defineSystem({
  name: 'etcd',
  root: new URL('.', import.meta.url),
  services: Object.fromEntries(names.map((name) => [name, node(name)])),
  // With etcd's defaults, which are the last values, a short run never takes a snapshot.
  settings: { snapshotCount: [20, 200, 1_000, 100_000], compactionBatch: [2, 1, 1_000] },
  workload: {
    kind: 'key-value',
    adapter: new URL('./adapter.ts', import.meta.url),
    everyMs: 500,
    delete: true,
    revisions: true,
    watch: true,
    dump: true,
    fill: true,
    // The adapter asks for 2 seconds. The rest is left for clocks that run fast.
    leaseMs: 1_500,
    valueBytesMax: 65_536,
  },
  faults: [...USUAL_FAULTS, 'action.compact', 'action.defrag'],
  // etcd does not let a member that has lost its disk rejoin under its old id.
  logLines: { givesUp: [/has already been bootstrapped/] },
  // So the search gives such a member a new one.
  rejoin: { steps: ['remove', 'add', 'start'], env: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } },
  state: {
    // The status API gives the term of the last applied entry. This page has role and term from one moment.
    port: 2379,
    path: '/debug/vars',
    everyMs: 500,
    read({ json }) {
      const { raftState, term, commit } = json['raft.status'];
      const role = raftState === 'StateLeader' ? 'leader' : raftState === 'StateFollower' ? 'follower' : 'candidate';
      // A node that is shutting down reports zeros.
      return term === 0 ? null : { role, term, commit_number: commit };
    },
  },
  // A node that is killed while it creates its files may never start again. This protects only a quick first boot.
  bootMs: 100,
  durationMs: 5_000,
  http: 'portable',
  operations: {
    services: Object.fromEntries(names.map((name) => [name, { name: 'etcd', metrics: 2379 }])),
    rules: new URL('./alerts.yml', import.meta.url),
    tools: ['etcdctl'],
    env: { ENDPOINTS: names.map((name) => `http://${name}:2379`).join(), LOST: 'n3' },
    // The incident majority-loss runs these steps.
    recovery: {
      'force-new-cluster': 'RUNBOOK.md#force-a-new-cluster',
      'add-members': 'RUNBOOK.md#add-the-members-again',
    },
    release: 'candidate',
    releases: {
      ...(process.env.LAST_ETCD && { last: process.env.LAST_ETCD }),
      // The gate's canary. Tests that pass this release could not find a lost write.
      'no-fsync': { args: ['--unsafe-no-fsync'] },
    },
  },
});

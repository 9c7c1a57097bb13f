import { defineSystem, USUAL_FAULTS } from 'firedrill/node';

const names = ['n1', 'n2', 'n3'];
const ROLES = { StateLeader: 'leader', StateFollower: 'follower' };
const ACTIONS = ['compact', 'defrag', 'transfer', 'add', 'promote', 'remove'];

const etcd = (name) => [
  'bin/server',
  `--name=${name}`,
  '--data-dir=/var/lib/etcd',
  '--listen-client-urls=http://0.0.0.0:2379',
  '--listen-peer-urls=http://0.0.0.0:2380',
  `--advertise-client-urls=http://${name}:2379`,
  `--initial-advertise-peer-urls=http://${name}:2380`,
  '--snapshot-count={{entries}}',
  '--snapshot-catchup-entries={{entries}}',
  '--compaction-batch-limit={{batch}}',
  // By default etcd changes its members only after five undisturbed seconds, which a short run seldom has.
  '--strict-reconfig-check=false',
];
const founder = (name) => ({
  command: [...etcd(name), `--initial-cluster=${names.map((each) => `${each}=http://${each}:2380`)}`],
});

export default defineSystem({
  name: 'etcd-client',
  services: {
    ...Object.fromEntries(names.map((name) => [name, founder(name)])),
    n4: { command: ['bin/join', ...etcd('n4')] },
  },
  spares: ['n4'],
  learners: ['n4'],
  logLines: {
    // A joining node exits if the peer that it asks has another list of members. Its next start gets a new list.
    // A removed node that starts again may learn of its removal before it listens, and then ends with an error.
    harmless: [/error validating peerURLs/, /listener failed.*server is stopping/],
    // On a full disk, etcd logs the error and then panics without it.
    givesUp: [/failed to save snapshot/],
  },
  // With etcd's defaults, a short run never takes or sends a snapshot.
  settings: { entries: [20, 5, 200], batch: [10, 2, 1_000] },
  workload: {
    kind: 'key-value',
    adapter: { command: ['bin/adapter'] },
    everyMs: 300,
    delete: true,
    revisions: true,
    watch: true,
    dump: true,
    fill: true,
    burstMax: 100,
    // The adapter asks for 2 seconds. The rest is left for clocks that run fast.
    leaseMs: 1_500,
    valueBytesMax: 16_384,
  },
  faults: [...USUAL_FAULTS, ...ACTIONS.map((name) => `action.${name}`)],
  state: {
    port: 2379,
    path: '/debug/vars',
    everyMs: 500,
    read({ json }) {
      const { raftState, term, commit } = json['raft.status'];
      // A node that is shutting down reports zeros.
      return term === 0 ? null : { role: ROLES[raftState] ?? 'candidate', term, commit_number: commit };
    },
  },
  ready: 'first-write',
  durationMs: 5_000,
});

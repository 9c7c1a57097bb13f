// Publicly reported bugs. A failed run counts as one of them if it shows the `cause`: the failed check, the kinds of the
// faults that took effect, and the log of some node must all match, and `allLogs` must hold for the nodes' logs.
// `fixed` names a release with the fix.
// examples/etcd-client builds etcd 3.7.4 as `server`. Copy that to DIR/etcd-3.7.4/bin/etcd.
// A row without a release searches an example as it is built in its folder.
//
// tuned      The planner and the workloads were written with these in mind.
// hard       These are known too, and most need much more luck.
// kept-back  These were hidden from the first work on the planner. The walk was written with ZOOKEEPER-4925 in view.
import { KEPT_BACK } from './kept-back.mjs';

export const MINUTES = { tuned: 5, hard: 20, 'kept-back': 10 };

export const VERSION_COMMANDS = {
  etcd: ['etcd', '--version'],
  nats: ['nats-server', '--version'],
  zookeeper: ['dpkg-query', '--show', 'libzookeeper-java'],
};

const WITHOUT_RESUMED_COMPACTION = /^(?!.*resume scheduled compaction)/s;
const INTERRUPTED_DEFRAGMENTATION = /starting to defragment((?!finished defragmenting).)*starting to defragment/s;

export const BUGS = [
  // A single node answers before its log is synced.
  {
    report: 'etcd#14370',
    set: 'tuned',
    system: 'etcd with one node',
    release: 'etcd-3.4.16',
    fixed: 'etcd-3.4.23',
    cause: {
      failure: /^(not linearizable|deleted key is back|revision (repeats|falls))/,
      faults: /host\.|process\.crash/,
      log: WITHOUT_RESUMED_COMPACTION,
    },
  },
  // A lock is granted to a waiter whose lease has expired. Release 3.4.23 still does that.
  {
    report: 'etcd#11456',
    set: 'tuned',
    system: 'etcd as a lock',
    release: 'etcd-3.4.3',
    fixed: 'etcd-3.7.4',
    cause: { failure: /^(stale token|two holders).*longer than its lease/ },
  },
  // A watch that starts at the compacted revision misses a delete there.
  {
    report: 'etcd#18089',
    set: 'tuned',
    system: 'etcd with one node',
    release: 'etcd-3.4.23',
    fixed: 'etcd-3.7.4',
    cause: { failure: /^watch skips a delete at its start/, faults: /action\.compact/ },
  },
  // The revision falls after a crash during a compaction.
  {
    report: 'etcd#17780',
    set: 'tuned',
    system: 'etcd with one node',
    release: 'etcd-3.4.23',
    fixed: 'etcd-3.7.4',
    cause: {
      failure: /^(revision (repeats|falls)|replicas differ|watch diverges)/,
      log: /resume scheduled compaction/,
    },
  },
  // A defragmentation reuses the file of an interrupted one, which brings deleted keys back.
  {
    report: 'etcd#11613',
    set: 'tuned',
    system: 'etcd with one node',
    release: 'etcd-3.4.3',
    fixed: 'etcd-3.4.23',
    cause: { failure: /^(deleted key is back|ended lease is back|replicas differ)/, log: INTERRUPTED_DEFRAGMENTATION },
  },
  // A defragmentation that runs out of space leaves the node to crash.
  {
    report: 'etcd#18810',
    set: 'tuned',
    system: 'etcd with one node',
    release: 'etcd-3.4.23',
    fixed: 'etcd-3.7.4',
    cause: { failure: /nil pointer/, faults: /disk\.full/, log: /defrag.*no space left|backend\)\.defrag/ },
  },
  // A watch goes back in time after its node has installed a snapshot.
  {
    report: 'etcd#15271',
    set: 'tuned',
    system: 'etcd',
    release: 'etcd-3.4.23',
    fixed: 'etcd-3.7.4',
    cause: { failure: /^watch goes back/, log: /applying snapshot/ },
  },
  // A node that crashes while it installs a snapshot never starts again.
  {
    report: 'etcd#10219',
    set: 'hard',
    minutes: 3,
    system: 'etcd',
    release: 'etcd-3.4.3',
    fixed: 'etcd-3.4.23',
    cause: { log: /state\.commit \d+ is out of range/ },
  },
  // A power loss undoes the rename of a snapshot: the scenario power-loss-after-snapshot of examples/etcd-client.
  {
    report: 'etcd-lost-snapshot',
    set: 'hard',
    minutes: 5,
    system: 'etcd-client',
    cause: {
      failure: /^(not linearizable|replicas differ|revision|watch (diverges|skips)|deleted key is back)/,
      log: /incoming-leader-snapshot-index":(\d+),.*Skipping snapshot backend[^\n]*"snapshot-index":\1\b/s,
    },
  },
  // A follower acknowledges entries that it has recovered from the page cache, and then loses power.
  {
    report: 'etcd-recovered-log',
    set: 'hard',
    minutes: 10,
    system: 'etcd-client',
    cause: { faults: /process\.crash.*host\./, log: /tocommit\(\d+\) is out of range/ },
  },
  // A follower keeps entries that conflict with a snapshot, and gets that snapshot again and again. The entry at the
  // snapshot's index has another term, or it was compacted while the stale entries behind it were kept.
  {
    report: 'raft#697',
    set: 'hard',
    minutes: 10,
    system: 'go-store',
    cause: {
      log: /(Installed remote snapshot\n.*(previous log term mis-match|failed to get previous log)(.*\n){1,16}?.*){8}/,
    },
  },
  // Late answers confirm a former leader: the scenario late-answers of examples/go-store.
  {
    report: 'raft-verify-leader',
    set: 'hard',
    minutes: 10,
    system: 'go-store with verified reads',
    cause: { failure: /^not linearizable.*get / },
  },
  // A read is stale after a process was paused.
  {
    report: 'etcd#20418',
    set: 'hard',
    system: 'etcd',
    release: 'etcd-3.4.23',
    cause: {
      failure: /^not linearizable.*get /,
      faults: /process\.pause|thread\./,
      log: /ReadIndex response took too long/,
    },
  },
  // A follower acknowledges a new leader before it has stored the entries that it got from it.
  // It later leads, and makes the others drop them.
  {
    report: 'ZOOKEEPER-4785',
    set: 'hard',
    system: 'zookeeper',
    release: 'zookeeper-3.8.0',
    cause: { failure: /^lost/, faults: /^(?!.*disk\.(full|\w+-error|short))/, log: /Truncating log to get in sync/ },
  },
  // A leader that is stuck in a sync revokes leases that were renewed.
  {
    report: 'etcd#15247',
    set: 'hard',
    system: 'etcd',
    release: 'etcd-3.4.23',
    cause: { failure: /^lease ends early/, faults: /disk\.(stall|slow)|thread\./ },
  },
  // A stream is not recovered if its meta file was not written out before a restart.
  {
    report: 'nats-server#3752',
    set: 'hard',
    system: 'nats',
    release: 'nats-2.9.10',
    cause: { log: /stream metafile/i },
  },
  // A passing disk error leaves a hole in the log, and a later restart loses data.
  {
    report: 'ZOOKEEPER-4882',
    set: 'hard',
    system: 'zookeeper',
    release: 'zookeeper-3.8.0',
    cause: { failure: /^lost/, log: /Severe unrecoverable error, from thread : SyncThread/ },
  },
  // A commit that arrives during synchronisation makes a follower throw.
  {
    report: 'ZOOKEEPER-4394',
    set: 'hard',
    system: 'zookeeper',
    release: 'zookeeper-3.8.0',
    cause: { log: /NullPointerException.*\n.*Learner\.syncWithLeader/ },
  },
  ...KEPT_BACK,
];

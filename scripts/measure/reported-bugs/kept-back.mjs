// The rows of table.mjs that were kept back from the work on crash points. install.sh installs their releases.
// Each has a scenario in schedules/, which says what the bug is, and shows that it is in the release.
// The causes were written before the first search, except for the second way in which ZOOKEEPER-4925 shows.

const ETCD = { set: 'kept-back', system: 'example', release: 'etcd-3.5.1', fixed: 'etcd-3.5.6' };
const NATS = { set: 'kept-back', system: 'example', release: 'nats-2.14.0', fixed: 'nats-2.15.3' };
const ZOOKEEPER = { set: 'kept-back', system: 'example', release: 'zookeeper-3.9.3', fixed: 'zookeeper-3.9.6' };

const DIVERGENCE = /^(revision|replicas differ|watch (diverges|invents)|not linearizable|deleted key is back)/;
const ETCD_START = '"msg":"Running: "';

/** The logs of the processes that were followed by another one on their node. */
const endedProcesses = (logs) => logs.flatMap((log) => log.split(ETCD_START).slice(1, -1));

function endsInDefragmentation(log) {
  return log.lastIndexOf('"msg":"defragmenting"') > log.lastIndexOf('"msg":"finished defragmenting');
}

/** This is etcd#17780, which the release also has. */
function startsBelowCompaction(log) {
  const starts = log.matchAll(/"current-rev":(\d+).*\n.*"scheduled-compact-revision":(\d+)/g);
  return starts.some(([, current, compacted]) => Number(current) < Number(compacted));
}

/** A skipped entry leaves no line, so the release's other ways to diverge must be ruled out. */
function restartsWithoutOtherCause(logs) {
  const ended = endedProcesses(logs);
  const hasReplacedDatabase = ended.some((log) => /"msg":"(defragmenting|applying snapshot)"/.test(log));
  return ended.length > 0 && !hasReplacedDatabase && !logs.some(startsBelowCompaction);
}

/** Whether a process of ZooKeeper has caught up by a diff, and later has served that range from memory, or truncated a peer to before it. */
function servesAcrossItsDiff(log) {
  const diffs = log.matchAll(/Getting a diff from the leader (0x\w+)(?:(?!Getting a ).)*?to persist and commit txns/gs);
  return diffs.some((diff) => {
    const end = BigInt(diff[1]);
    const served = log.slice(diff.index).matchAll(/maxCommittedLog=(\w+) minCommittedLog=(\w+) .*peerLastZxid=(\w+)/g);
    return served.some((line) => {
      const [newest, oldest, peer] = line.slice(1).map(BigInt);
      return oldest < end && (peer < end || (newest < end && peer > end));
    });
  });
}

/** These lines show that a process of ZooKeeper has read its data anew, which closes a gap in its memory. */
const ZOOKEEPER_LOAD = /Snapshot loaded in|Getting a snapshot from leader/;

export const KEPT_BACK = [
  {
    ...ETCD,
    report: 'etcd#14685',
    cause: { failure: DIVERGENCE, allLogs: (logs) => endedProcesses(logs).some(endsInDefragmentation) },
  },
  {
    ...ETCD,
    report: 'etcd#13494',
    cause: { failure: /tx closed/, log: /assertion failed: tx closed.*ReadConsistentIndex.*etcdserver\.NewServer/s },
  },
  { ...ETCD, report: 'etcd#13766', cause: { failure: DIVERGENCE, allLogs: restartsWithoutOtherCause } },
  {
    ...NATS,
    report: 'nats-server#8101',
    cause: { log: /RAFT .* Snapshot corrupt/ },
  },
  {
    ...NATS,
    report: 'nats-server#8199',
    cause: { log: /will be DISABLED.*JetStream cluster bootstrapping.*Detected orphaned stream/s },
  },
  {
    ...ZOOKEEPER,
    report: 'ZOOKEEPER-4925',
    cause: {
      failure: /^(lost|replicas differ)/,
      allLogs: (logs) => logs.flatMap((log) => log.split(ZOOKEEPER_LOAD)).some(servesAcrossItsDiff),
    },
  },
];

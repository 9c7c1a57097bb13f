import { defineSystem, USUAL_FAULTS } from 'firedrill/node';

const names = ['n1', 'n2', 'n3'];

const JDK_JAVA_OPTIONS = [
  // firedrill adds a class archive and further options.
  '-Xmx256m -Xbatch -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote',
  // By default a node that has found no leader for a while waits up to a minute before it asks again.
  '-Dzookeeper.fastleader.maxNotificationInterval=2000',
].join(' ');
const java = { env: { CLASSPATH: 'build/jars/*:build/classes', JDK_JAVA_OPTIONS } };

const SETTINGS = `
tickTime=200
initLimit=10
syncLimit=5
dataDir=/app/data
admin.enableServer=false
metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider
snapCount={{snapCount}}
preAllocSize={{preAllocKiB}}
snapshotSizeFactor={{logFactor}}
autopurge.purgeInterval=1
# The actions change the membership, and have no password.
reconfigEnabled=true
standaloneEnabled=false
skipACL=yes
${names.map((name, index) => `server.${index + 1}=${name}:2888:3888;2181`).join('\n')}
`;

// ZooKeeper does not sync its first snapshot, and does not start after a power loss that takes it. Linux writes the file
// back after half a minute. This does so sooner, in the first boot only.
const START = `[ -d data/version-2 ] || (until [ -f data/version-2/acceptedEpoch ]; do sleep 0.1; done; sync) &
exec java org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg`;

const node = (id) => ({
  ...java,
  command: ['sh', '-c', START],
  tools: ['java'],
  files: { 'zoo.cfg': SETTINGS, 'data/myid': `${id}\n` },
});

export default defineSystem({
  name: 'zookeeper',
  services: Object.fromEntries(names.map((name, index) => [name, node(index + 1)])),
  // The second values are the defaults. With the first, a small store takes snapshots and catches followers up from its log.
  settings: { snapCount: [100, 100_000], preAllocKiB: [8, 65_536], logFactor: [1_000, 0.33] },
  workload: {
    kind: 'set',
    adapter: { ...java, command: ['java', 'Adapter'] },
    clients: 2,
    everyMs: 100,
    timeoutMs: 1_000,
    dump: true,
    fill: true,
    // A leader keeps 500 transactions in memory for its followers.
    burstMax: 900,
  },
  faults: [...USUAL_FAULTS, 'thread.sleep', 'action.logout', 'action.demote', 'action.promote'],
  state: {
    port: 2181,
    body: 'srvr',
    everyMs: 500,
    read: ({ text }) => ({ role: /^Mode: (\w+)/m.exec(text)?.[1].replace('observer', 'learner') ?? 'candidate' }),
  },
  ready: { line: /Peer state changed: \w+ - broadcast/ },
  // With a named file system, the write that fills a disk stores its first bytes.
  fileSystem: 'ext4',
  // A leader whose followers cannot connect to it wins the next election too.
  promises: { outageMs: false },
  durationMs: 5_000,
  faultMsMax: 5_000,
  // A JVM remembers for 10 seconds that a name did not resolve.
  timeoutMs: 20_000,
});

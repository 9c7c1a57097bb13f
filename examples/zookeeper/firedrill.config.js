import { resolve } from 'node:path';
import { defineSystem } from 'firedrill/node';

if (!process.env.ZOOKEEPER_JARS) throw new Error('set ZOOKEEPER_JARS to the folder with the jars of ZooKeeper');
const jars = resolve(process.env.ZOOKEEPER_JARS);
const names = ['n1', 'n2', 'n3'];

// Each JVM lives for seconds, so these options favour a cheap start.
const JDK_JAVA_OPTIONS =
  '-Xmx256m -Xbatch -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote';
const java = { mounts: [jars], env: { CLASSPATH: `${jars}/*:classes`, JDK_JAVA_OPTIONS } };

const SETTINGS = `
tickTime=200
initLimit=10
syncLimit=5
dataDir=/app/data
clientPort=2181
admin.enableServer=false
metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider
${names.map((name, index) => `server.${index + 1}=${name}:2888:3888`).join('\n')}
`;

// ZooKeeper does not sync its first snapshot, and does not start after a power loss that takes it. Linux writes the file
// back after half a minute. This does so sooner, in the first boot only.
const START = `[ -d data/version-2 ] || (sleep 1.5; sync) &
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
  workload: { kind: 'set', adapter: { ...java, command: ['java', 'Adapter'] }, clients: 2, everyMs: 300 },
  state: {
    port: 2181,
    body: 'srvr',
    everyMs: 500,
    read: ({ text }) => ({ role: /^Mode: (\w+)/m.exec(text)?.[1] ?? 'candidate' }),
  },
  ready: { line: /Peer state changed: \w+ - broadcast/ },
  // With a named file system, the write that fills a disk stores its first bytes.
  fileSystem: 'ext4',
  durationMs: 2_000,
  timeoutMs: 10_000,
});

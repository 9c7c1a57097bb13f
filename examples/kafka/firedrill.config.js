import { resolve } from 'node:path';
import { defineSystem } from 'firedrill/node';

if (!process.env.KAFKA_JARS) throw new Error('set KAFKA_JARS to the folder with the jars of Kafka');
const jars = resolve(process.env.KAFKA_JARS);
const names = ['n1', 'n2', 'n3'];

// Each JVM lives for seconds, so these options favour a cheap start.
const JDK_JAVA_OPTIONS =
  '-Xmx512m -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote';
const java = { mounts: [jars], tools: ['java'], env: { CLASSPATH: `${jars}/*:classes`, JDK_JAVA_OPTIONS } };

const properties = (name) => `
process.roles=broker,controller
node.id=${names.indexOf(name)}
controller.quorum.voters=${names.map((each, id) => `${id}@${each}:9093`)}
controller.listener.names=CONTROLLER
# A simulated second without a controller costs many real ones.
controller.quorum.election.timeout.ms=100
listeners=PLAINTEXT://${name}:9092,CONTROLLER://${name}:9093
log.dirs=data
log.index.size.max.bytes=65536
log.cleaner.dedupe.buffer.size=2097152
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
min.insync.replicas=2
# By default Kafka does not sync, and a power loss of all nodes takes acknowledged records.
log.flush.interval.messages=1
`;

const START = `[ -d data ] || java kafka.tools.StorageTool format -t ZmlyZWRyaWxsLWthZmthIQ -c server.properties
exec java kafka.Kafka server.properties`;
const node = (name) => ({ ...java, command: ['sh', '-ec', START], files: { 'server.properties': properties(name) } });

export default defineSystem({
  name: 'kafka',
  services: Object.fromEntries(names.map((name) => [name, node(name)])),
  setup: { ...java, command: ['java', 'Adapter', 'create-topic'] },
  workload: { kind: 'log', adapter: { ...java, command: ['java', 'Adapter'] }, clients: 2 },
  durationMs: 3_000,
});

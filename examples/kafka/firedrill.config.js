import { readFileSync } from 'node:fs';
import { defineSystem, USUAL_FAULTS } from 'firedrill/node';

// With AOTMode=on, a JVM that cannot use the cache says why, instead of starting slowly.
const JDK_JAVA_OPTIONS = '@jvm.options @build/classpath -XX:AOTCache=build/kafka.aot -XX:AOTMode=on';
const java = { tools: ['java'], env: { JDK_JAVA_OPTIONS } };
const properties = (name) => readFileSync(new URL(`${name}.properties`, import.meta.url), 'utf8');

const start = (data) => `[ -d ${data} ] || { cp -r build/${data} .; sync; }; exec java kafka.Kafka node.properties`;
const node = (role, id) => ({
  ...java,
  command: ['sh', '-ec', start(`data${id}`)],
  files: { 'node.properties': (properties('server') + properties(role)).replaceAll('$N', id) },
  // A node with a full disk ends again and again, and each start is costly.
  restartMs: 1_000,
});

const controllers = { n1: node('controller', 1), n2: node('controller', 2), n3: node('controller', 3) };
const brokers = { n4: node('broker', 4), n5: node('broker', 5), n6: node('broker', 6) };

export default defineSystem({
  name: 'kafka',
  services: { ...controllers, ...brokers },
  groups: {
    controllers: { nodes: Object.keys(controllers), quorum: true, clients: false },
    brokers: { nodes: Object.keys(brokers) },
  },
  // Brokers go on taking writes while the controllers have no quorum.
  writesNeedQuorum: false,
  workload: {
    kind: 'log',
    adapter: { ...java, command: ['java', '-Dbatch.ms=100', 'Adapter'] },
    partitions: 2,
    commit: true,
    trim: true,
    // The client chooses the broker, and a replaced leader or coordinator still answers for a while.
    // A broker saves the start of its log only once a minute.
    allow: ['read goes back', 'commit goes back', 'trimmed entry is back'],
    // A further client would cost a JVM, and a further operation in a batch costs little.
    clients: 1,
    inFlight: 48,
    everyMs: 20,
  },
  // A broker stops when it has lost its disk, and when it starts without a quorum of controllers.
  logLines: { givesUp: [/Shutdown broker because/, /unable to register with the controller quorum/] },
  ready: 'first-write',
  faults: [...USUAL_FAULTS, 'action.transfer', 'action.reassign', 'action.rejoin'],
  // The incidents take the first values. The others are Kafka's defaults, which both findings in the README need.
  settings: { retentionHours: [-1, 168], snapshotBytes: [2_000, 20_971_520] },
  fileSystem: 'xfs',
  durationMs: 10_000,
  timeoutMs: 30_000,
});

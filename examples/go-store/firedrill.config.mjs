import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from 'firedrill/node';

const raft = '{ "SnapshotThreshold": {{entries}}, "TrailingLogs": {{kept}}, "MaxAppendEntries": {{batch}} }';
// ACK=early turns a deliberate bug on. PIPELINE=2, READS=verified and LEAVES=always show bugs of the library.
const { ACK = 'committed', PIPELINE = 1, READS = 'logged', LEAVES = 'checked' } = process.env;
const flags = [`-raft=${raft}`, `-ack=${ACK}`, `-pipeline=${PIPELINE}`, `-reads=${READS}`, `-leaves=${LEAVES}`];
const packages = ['main', 'github.com/hashicorp/raft'];
const actions = ['action.snapshot', 'action.lead', 'action.remove', 'action.add'];

export default defineSystem({
  name: 'go-store',
  settings: { voters: [3, 1, 2, 4, 5], entries: [20, 8_192], kept: [10, 2, 10_240], batch: [64, 2] },
  cluster({ voters }) {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, voters);
    const node = (name) => ({ command: ['bin/store', `-name=${name}`, `-peers=${names.join()}`, ...flags], packages });
    const adapter = { command: ['bin/adapter', ...names] };
    return {
      services: Object.fromEntries(names.map((name) => [name, node(name)])),
      workload: { kind: 'key-value', adapter, dump: true, burstMax: 50, inFlight: 3, everyMs: 400 },
    };
  },
  state: process.env.STATE === 'memory' ? { memory: 'hashicorp/raft' } : 'adapter',
  ready: 'first-write',
  faults: [...USUAL_FAULTS, ...DISK_ERRORS, ...actions, 'thread.sleep'],
  timeoutMs: 30_000,
  durationMs: 5_000,
});

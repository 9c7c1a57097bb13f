import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from 'firedrill/node';

// These are fields of openraft's Config. With so short a log, a node that was away needs a snapshot.
const raft = `{ "heartbeat_interval": 200, "election_timeout_min": 500, "election_timeout_max": 900,
  "snapshot_policy": { "LogsSinceLast": {{entries}} }, "max_in_snapshot_log_to_keep": {{kept}},
  "max_payload_entries": {{batch}}, "enable_pre_vote": {{prevote}}, "quorum_loss_probe_interval": 2000,
  "notification_channel_size": {{queue}}, "state_machine_channel_size": {{queue}}, "api_channel_size": {{queue}},
  "broadcast_submitted_on_append": {{eager}}, "heartbeat_min_interval": 100 }`.replace(/\s+/g, ' ');
const node = (name, names) => ({
  command: ['target/debug/server', name, names.join(), raft],
  packages: ['server', 'openraft'],
});
// The last entry of the log is also a register, whose reads must be linearizable.
const workload = process.env.WORKLOAD === 'register' ? { kind: 'register', cas: false } : { kind: 'log' };

export default defineSystem({
  name: 'rust-log',
  settings: {
    voters: [3, 1, 2, 4, 5],
    entries: [20, 5, 1_000],
    kept: [0, 10],
    batch: [300, 2],
    prevote: ['true', 'false'],
    queue: [1_024, 1],
    eager: ['false', 'true'],
  },
  cluster({ voters }) {
    const names = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, voters);
    const adapter = { command: ['target/debug/adapter', ...names] };
    return {
      services: Object.fromEntries(names.map((name) => [name, node(name, names)])),
      workload: { ...workload, adapter, burstMax: 50, inFlight: 3, everyMs: 400 },
    };
  },
  state: 'hook',
  consensus: 'raft',
  faults: [...USUAL_FAULTS, ...DISK_ERRORS, 'action.snapshot', 'action.lead', 'action.add', 'action.remove'],
  timeoutMs: 20_000,
  durationMs: 5_000,
});

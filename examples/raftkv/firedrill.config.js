import { defineSystem } from 'firedrill/node';

const { RAFTKV, KEYS, FINAL_RESTART } = process.env;
if (!RAFTKV) throw new Error("set RAFTKV to the path of RaftKV's executable kvstore");
const names = ['node1', 'node2', 'node3'];

const node = (name) => ({
  command: [
    RAFTKV,
    '--raft.enabled',
    `--raft.node-id=${name}`,
    `--raft.raft-addr=${name}:7000`,
    '--raft.raft-dir=/var/lib/raftkv/raft',
    '--storage.data-dir=/var/lib/raftkv',
  ],
  // These are variables, so that an operator can change them in /etc/default/raftkv.
  env: name === 'node1' ? { RAFTKV_RAFT__BOOTSTRAP: 'true' } : { RAFTKV_RAFT__JOIN_ADDR: 'http://node1:8080' },
  // A node that cannot join exits at once. This pause keeps it below systemd's start limit.
  restartMs: 2_500,
});

export default defineSystem({
  name: 'real-raftkv',
  root: new URL('.', import.meta.url),
  services: Object.fromEntries(names.map((name) => [name, node(name)])),
  workload: {
    // Followers serve stale reads even without faults. A set allows those, and so gets further.
    ...(KEYS ? { kind: 'key-value', cas: false } : { kind: 'set' }),
    adapter: new URL('./adapter.js', import.meta.url),
    everyMs: 300,
  },
  state: {
    port: 8080,
    path: '/stats',
    everyMs: 500,
    read: ({ json: { raft } }) => ({
      role: raft.state.toLowerCase(),
      term: Number(raft.term),
      commit_number: Number(raft.commit_index),
      op_number: Number(raft.last_log_index),
    }),
  },
  logLines: { givesUp: [/Failed to create Raft node.*join/, /Failed to elect leader/] },
  ready: { port: 8080 },
  durationMs: 4_000,
  timeoutMs: 20_000,
  finalRestart: FINAL_RESTART !== '0',
  http: 'portable',
  operations: { services: Object.fromEntries(names.map((name) => [name, { name: 'raftkv' }])) },
});

import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from 'firedrill/node';

const names = ['n1', 'n2', 'n3'];
const rescales = process.env.RESCALE === '1';

const settings = (name) => `
server_name: ${name}
http_port: 8222
# By default JetStream syncs every two minutes, and a power loss takes acknowledged messages.
jetstream { store_dir: /var/lib/nats, sync_interval: always }
cluster { name: example, port: 6222, routes: [${names.map((each) => `"nats://${each}:6222"`)}] }
`;

export const node = (name) => ({
  command: [process.env.NATS_SERVER ?? 'nats-server', '--config', 'nats.conf'],
  files: { 'nats.conf': settings(name) },
});

export default defineSystem({
  name: 'nats',
  services: Object.fromEntries(names.map((name) => [name, node(name)])),
  setup: new URL('./create-stream.js', import.meta.url),
  workload: {
    kind: 'log',
    adapter: new URL('./adapter.js', import.meta.url),
    everyMs: 500,
    // Each change of size takes a snapshot, so with trims many runs would end in the bug of purges (see the README).
    trim: !rescales,
    // Any replica may answer a direct read, whichever server has got it.
    allow: ['read goes back', 'trimmed entry is back'],
    fill: true,
    burstMax: 200,
    valueBytesMax: 6_000,
  },
  faults: [...USUAL_FAULTS, ...DISK_ERRORS, rescales ? 'action.rescale' : 'action.transfer'],
  // An election begins after 4 to 9 seconds, and a leader without a quorum steps down after 10 or more.
  faultMsMax: 15_000,
  // NATS documents that a server needs a restart after a disk error.
  logLines: {
    restart: [/(ERR|WRN).*(no space left|input\/output error)/, /JetStream out of .*resources/],
    // A server that starts on a full or failing disk says only this.
    givesUp: [/storage directory is not writable/],
  },
  state: {
    port: 8222,
    path: '/raftz?acc=$G',
    everyMs: 1_000,
    read({ json }) {
      // The stream is the only Raft group of the default account.
      const [group] = Object.values(json.$G ?? {});
      if (group === undefined || group.state === 'CLOSED') return null;
      const role = group.state.toLowerCase();
      // A stream that grows from one replica gets a new group, which counts from the beginning.
      return rescales ? { role } : { role, term: group.term, commit_number: group.committed, op_number: group.pindex };
    },
  },
  // A node that finds no leader to catch up from goes back to its snapshot, and applies its log again.
  properties: { 'commit_number never falls': false },
  // A former leader needs a second for each entry that it has not committed (see the README).
  promises: { catchUpMs: false },
  durationMs: 20_000,
});

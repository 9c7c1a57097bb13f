import { defineSystem } from 'firedrill/node';

const names = ['n1', 'n2', 'n3'];

const settings = (name) => `
server_name: ${name}
http_port: 8222
# By default JetStream syncs every two minutes, and a power loss takes acknowledged messages.
jetstream { store_dir: /var/lib/nats, sync_interval: always }
cluster { name: example, port: 6222, routes: [${names.map((each) => `"nats://${each}:6222"`)}] }
`;

const node = (name) => ({
  command: [process.env.NATS_SERVER ?? 'nats-server', '--config', 'nats.conf'],
  files: { 'nats.conf': settings(name) },
});

export default defineSystem({
  name: 'nats',
  services: Object.fromEntries(names.map((name) => [name, node(name)])),
  setup: new URL('./create-stream.js', import.meta.url),
  workload: { kind: 'log', adapter: new URL('./adapter.js', import.meta.url), everyMs: 300 },
  state: {
    port: 8222,
    path: '/raftz?acc=$G',
    everyMs: 500,
    read({ json }) {
      // The stream is the only Raft group of the default account.
      const [group] = Object.values(json.$G ?? {});
      if (group === undefined || group.state === 'CLOSED') return null;
      return {
        role: group.state.toLowerCase(),
        term: group.term,
        commit_number: group.committed,
        op_number: group.pindex,
      };
    },
  },
  durationMs: 10_000,
});

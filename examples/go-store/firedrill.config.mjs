import { defineSystem, USUAL_FAULTS } from 'firedrill/node';

const names = ['n1', 'n2', 'n3'];
// ACK=early turns a deliberate bug on.
const flags = [`-peers=${names.join()}`, `-ack=${process.env.ACK ?? 'committed'}`];

export default defineSystem({
  name: 'go-store',
  services: Object.fromEntries(names.map((name) => [name, { command: ['bin/store', `-name=${name}`, ...flags] }])),
  workload: { kind: 'key-value', adapter: { command: ['bin/adapter'] } },
  state: 'adapter',
  ready: 'first-write',
  faults: [...USUAL_FAULTS, 'action.snapshot'],
  durationMs: 5_000,
});

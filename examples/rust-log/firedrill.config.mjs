import { defineSystem } from 'firedrill/node';

const node = (id) => ({ command: ['target/debug/server', id] });

export default defineSystem({
  name: 'rust-log',
  services: { n1: node('1'), n2: node('2'), n3: node('3') },
  workload: { kind: 'log', adapter: { command: ['target/debug/adapter'] } },
  state: 'adapter',
  durationMs: 5_000,
});

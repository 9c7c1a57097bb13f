import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from 'firedrill/node';
import { node } from './firedrill.config.js';

export default defineSystem({
  name: 'nats-queue',
  services: { n1: node('n1'), n2: node('n2'), n3: node('n3') },
  setup: new URL('./create-queue.js', import.meta.url),
  workload: {
    kind: 'queue',
    adapter: new URL('./queue-adapter.js', import.meta.url),
    redeliveryMs: 2_000,
    everyMs: 500,
    burstMax: 50,
  },
  faults: [...USUAL_FAULTS, ...DISK_ERRORS],
  faultMsMax: 15_000,
  logLines: { restart: [/(ERR|WRN).*(no space left|input\/output error)/, /JetStream out of .*resources/] },
  durationMs: 20_000,
});

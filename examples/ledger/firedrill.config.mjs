import { DISK_ERRORS, defineSystem, USUAL_FAULTS } from 'firedrill/node';

const names = ['n1', 'n2', 'n3'];
const node = (name) => ({ command: ['bin/ledgerd', name, ...names], env: { BUG: process.env.BUG ?? '' } });

export default defineSystem({
  name: 'ledger',
  services: { n1: node('n1'), n2: node('n2'), n3: node('n3') },
  workload: { kind: 'own', adapter: { command: ['bin/adapter'] }, dump: true, burstMax: 50 },
  state: { port: 8000, path: '/status', everyMs: 400, read: ({ json }) => json },
  ready: 'first-write',
  faults: [...USUAL_FAULTS, ...DISK_ERRORS],
  faultMsMax: 4_000,
  durationMs: 5_000,
  timeoutMs: 30_000,
  operations: { releases: { 'snapshot-ids': { env: { BUG: 'snapshot-ids' } } } },
});

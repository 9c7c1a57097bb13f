import { defineSystem } from 'firedrill/node';

const node = { entry: new URL('./server.ts', import.meta.url), env: { BUG: process.env.BUG ?? '' } };

export default defineSystem({
  // The server imports files from ../log.
  root: new URL('..', import.meta.url),
  services: { n1: node, n2: node, n3: node },
  workload: { kind: 'key-value', adapter: new URL('./adapter.ts', import.meta.url) },
  state: {
    port: 8080,
    path: '/status',
    read: ({ json }) => ({ role: json.role, term: json.term, commit_number: json.commit, op_number: json.length }),
  },
  healQuorum: true,
  durationMs: 5_000,
  http: 'portable',
  operations: { releases: { 'no-fsync': { env: { BUG: 'no-fsync' } } } },
});

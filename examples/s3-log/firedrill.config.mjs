import { defineSystem } from 'firedrill/node';

// BUG=retry and BUG=collector turn deliberate bugs on. The credentials are made up.
const env = (BUG) => ({ BUG, S3_URL: 'http://s3:9000', S3_KEY: 'example', S3_SECRET: 'not-a-real-one' });
const writer = { command: ['bin/writer'], env: env(process.env.BUG ?? '') };
const server = ['bin/gofakes3', '-backend=memory', '-initialbucket=log', '-quiet'];

export default defineSystem({
  name: 's3-log',
  services: { w1: writer, w2: writer },
  outside: { s3: { command: server, ports: [9000], protocol: 's3' } },
  writesNeedQuorum: false,
  workload: { kind: 'log', adapter: new URL('./adapter.mjs', import.meta.url), clients: 2, everyMs: 600, burstMax: 10 },
  ready: 'first-write',
  faultMsMax: 6_000,
  timeoutMs: 20_000,
  // The gate must find the bugs in these two builds.
  operations: { releases: { retry: { env: env('retry') }, collector: { env: env('collector') } } },
});

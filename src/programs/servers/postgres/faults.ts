import { DELAY } from '../faults.ts';
import { midMessageFaults } from '../mid-message.ts';
import type { ServerFault } from '../server.ts';

export const POINT = {
  connect: 'postgres accepts a connection',
  before: 'postgres gets a statement',
  after: 'postgres has run a statement',
  committed: 'postgres has committed',
} as const;

export const FAULT = {
  resetBefore: 'postgres.reset-before',
  resetAfter: 'postgres.reset-after',
  resetAfterCommit: 'postgres.reset-after-commit',
  slow: 'postgres.slow',
  slowConnect: 'postgres.slow-connect',
  terminate: 'postgres.terminate',
  crash: 'postgres.crash',
  startingUp: 'postgres.starting-up',
  readOnly: 'postgres.read-only',
  tooManyConnections: 'postgres.too-many-connections',
  failover: 'postgres.failover',
} as const;

export const FAULTS: readonly ServerFault[] = [
  { kind: FAULT.resetBefore, words: 'the connection is reset before a statement runs', when: { point: POINT.before } },
  { kind: FAULT.resetAfter, words: 'a statement runs, and a reset loses its answer', when: { point: POINT.after } },
  {
    kind: FAULT.resetAfterCommit,
    words: 'a transaction commits, and a reset loses its answer',
    when: { point: POINT.committed },
  },
  { kind: FAULT.slow, words: 'a statement is slowed', when: { point: POINT.before }, ...DELAY },
  { kind: FAULT.slowConnect, words: 'a login is delayed', when: { point: POINT.connect }, ...DELAY },
  { kind: FAULT.terminate, words: 'all sessions are terminated, as by pg_terminate_backend', when: 'instant' },
  { kind: FAULT.crash, words: 'PostgreSQL crashes, and rejects logins while it recovers', when: 'lasting' },
  { kind: FAULT.startingUp, words: 'PostgreSQL is restarted, and rejects logins while it starts up', when: 'lasting' },
  { kind: FAULT.readOnly, words: 'PostgreSQL is restarted as a read-only standby, as in a failover', when: 'lasting' },
  { kind: FAULT.tooManyConnections, words: 'max_connections is reached, so logins are rejected', when: 'lasting' },
  {
    kind: FAULT.failover,
    words: 'an asynchronous replica receives nothing, and then it becomes the primary',
    when: 'lasting',
    isOptIn: true,
  },
  ...midMessageFaults('postgres'),
];

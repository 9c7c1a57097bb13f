import { DELAY } from '../faults.ts';
import { midMessageFaults } from '../mid-message.ts';
import type { ServerFault } from '../server.ts';

export const POINT = {
  before: 'mysql gets a statement',
  after: 'mysql has run a statement',
  committed: 'mysql has committed',
} as const;

export const FAULT = {
  resetBefore: 'mysql.reset-before',
  resetAfter: 'mysql.reset-after',
  resetAfterCommit: 'mysql.reset-after-commit',
  slow: 'mysql.slow',
  kill: 'mysql.kill',
  down: 'mysql.down',
  readOnly: 'mysql.read-only',
  tooManyConnections: 'mysql.too-many-connections',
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
  { kind: FAULT.kill, words: 'all sessions are ended, as by KILL', when: 'instant' },
  { kind: FAULT.down, words: 'MySQL is killed, and connections are refused until it starts again', when: 'lasting' },
  { kind: FAULT.readOnly, words: 'MySQL is restarted as a read-only replica, as in a failover', when: 'lasting' },
  { kind: FAULT.tooManyConnections, words: 'max_connections is reached, so logins are rejected', when: 'lasting' },
  ...midMessageFaults('mysql'),
];

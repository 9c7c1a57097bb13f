import { choice } from '../../../faults/kind.ts';
import type { Stream } from '../../../sim/random.ts';
import { DELAY } from '../faults.ts';
import type { ServerFault } from '../server.ts';

export const POINT = {
  before: 'mongodb gets a command',
  after: 'mongodb has run a command',
  commit: 'mongodb gets a commit',
  committed: 'mongodb has committed',
} as const;

export const FAULT = {
  resetBefore: 'mongodb.reset-before',
  resetAfter: 'mongodb.reset-after',
  unknownCommit: 'mongodb.unknown-commit',
  slow: 'mongodb.slow',
  stepDown: 'mongodb.step-down',
  down: 'mongodb.down',
} as const;

export const FAULTS: readonly ServerFault[] = [
  { kind: FAULT.resetBefore, words: 'the connection is reset before a command runs', when: { point: POINT.before } },
  { kind: FAULT.resetAfter, words: 'a command runs, and a reset loses its answer', when: { point: POINT.after } },
  {
    kind: FAULT.unknownCommit,
    words: "the connection is reset during a commit and during the driver's retry, so the result is unknown",
    when: { point: POINT.commit },
    params: [choice('commits', ['yes', 'no'], 'yes')],
    draw: (random: Stream) => ({ commits: random.pick(['yes', 'yes', 'no']) }),
  },
  {
    kind: FAULT.slow,
    words: 'a command is slowed',
    when: { point: POINT.before },
    ...DELAY,
  },
  {
    kind: FAULT.stepDown,
    words: 'the primary steps down, its transactions are aborted, and there is no primary until it is elected again',
    when: 'lasting',
  },
  { kind: FAULT.down, words: 'MongoDB is killed, and connections are refused until it starts again', when: 'lasting' },
];

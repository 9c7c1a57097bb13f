/** The incidents that only scenarios of a user's system have. This file is loaded with every such system, so it stays small. */
import { type FaultKind, number, type ParamSpec, UNTREATED } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import { type InjectionResult, refused, type Strike } from '../../faults/strike.ts';

/** By the world of a scenario run, what injects them there. */
export const INJECTORS = new WeakMap<object, (strike: Strike) => InjectionResult>();

const text = (name: string, byDefault: string): ParamSpec => ({ kind: 'text', name, default: byDefault });

function incident(kind: string, words: string, params: readonly ParamSpec[]): FaultKind {
  const strike = (given: Strike): InjectionResult =>
    INJECTORS.get(given.world)?.(given) ?? refused('the plan is not a scenario');
  // Nothing ends these but the operator's commands.
  return ownKind({ ...UNTREATED, kind, words, params, lasts: 'instant', strike });
}

export const RELEASE_FAULT: FaultKind = {
  ...incident('release.deploy', 'another release of the service is deployed', [
    text('release', ''),
    number('partition', 0, 64, 0),
  ]),
  restarts: true,
};

export const POSTGRES_FAULT = incident(
  'postgres.idle-sessions',
  'another application opens sessions, runs SQL in each, and leaves them open',
  [
    number('sessions', 1, 200, 1),
    text('sql', 'BEGIN'),
    text('database', ''),
    text('user', 'postgres'),
    text('application', 'batch-job'),
  ],
);

export const REDIS_FAULT = incident(
  'redis.fill',
  'another application writes keys without expiry, until Redis refuses them or all are written',
  [text('prefix', 'filler:'), number('keys', 1, 100_000, 10_000), number('valueBytes', 1, 1_048_576, 65_536)],
);

export const FILE_FAULT = incident('disk.large-file', 'a file grows until the disk is full', [
  text('path', '/var/log/app/debug.log.1'),
  number('percent', 1, 100, 100),
  number('ageDays', 0, 3_650, 0),
]);

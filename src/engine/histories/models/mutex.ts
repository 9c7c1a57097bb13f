/** A lock that is free at first. As in Knossos it does not know its holder: anybody may release it. */
import type { SequentialModel } from '../sequential-model.ts';

export interface MutexInput {
  readonly kind: 'acquire' | 'release';
  /** Which of several independent locks. */
  readonly key?: string;
}

/** The state says whether the lock is held. Attempts that failed are no part of a history. */
export function mutexModel(): SequentialModel<boolean, MutexInput, 'done'> {
  return {
    init: () => false,
    step: (held, { kind }, output) => ({
      ok: output === undefined || held === (kind === 'release'),
      state: kind === 'acquire',
    }),
    stateKey: (held) => (held ? 1 : 0),
    partition: ({ key }) => key,
    twinKey: ({ kind }, output) => `${kind} ${output}`,
  };
}

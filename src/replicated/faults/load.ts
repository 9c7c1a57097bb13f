/** The changes of the load that concern all clients, so their target is ignored. */
import { choice, type FaultKind, HOUR_US, number } from '../../faults/kind.ts';
import { fired, refused } from '../../faults/strike.ts';
import { NEXT_EPISODE, QUIET } from '../../plan/cluster-episodes.ts';
import { SECOND } from '../../sim/time.ts';
import { clusterKind, OF_LOAD } from './kind.ts';

export const LOAD_KINDS: readonly FaultKind[] = [
  clusterKind({
    kind: 'load.burst',
    words: 'the clients write as fast as they can',
    ...OF_LOAD,
    lasts: 'instant',
    params: [number('writes', 1, 1_000_000, 200)],
    strike(strike, { clients }) {
      clients?.pace.burst(strike.number('writes'));
      return fired();
    },
  }),
  clusterKind({
    kind: 'load.idle',
    words: 'the clients send nothing',
    ...OF_LOAD,
    lasts: 'instant',
    params: [number('forUs', 1, HOUR_US, 3 * SECOND)],
    strike(strike, { clients }) {
      clients?.pace.idle(strike.number('forUs'));
      return fired();
    },
  }),
  clusterKind({
    kind: 'load.remove',
    words: 'a client deletes a key for good, or trims a whole log',
    ...OF_LOAD,
    lasts: 'instant',
    strike(_, { clients }) {
      clients?.remove();
      return fired();
    },
  }),
  clusterKind({
    kind: QUIET,
    words: 'no fault comes until the cluster has served and converged',
    ...OF_LOAD,
    lasts: 'lasting',
    params: [choice('writes', ['sent', 'withheld'], 'sent')],
    strike: (strike, { stretches }) =>
      stretches?.begin(strike) ?? refused('a scenario waits for the mark cluster-healthy instead'),
  }),
  clusterKind({
    kind: NEXT_EPISODE,
    words: 'the next episode of faults begins',
    ...OF_LOAD,
    lasts: 'instant',
    strike: () => fired(),
  }),
];

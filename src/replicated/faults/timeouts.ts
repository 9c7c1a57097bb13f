/** A client begins one of the workload's timeouts, so that a fault can end just before or after it. */

import { type FaultKind, number } from '../../faults/kind.ts';
import { fired, type InjectionResult, refused, type Strike } from '../../faults/strike.ts';
import type { Cluster } from '../run/cluster.ts';
import type { Steps } from '../workloads/script.ts';
import { clusterKind, OF_LOAD } from './kind.ts';

export const TIMEOUT_LOAD = 'load.timeout';
/** The mark of the node that has just acknowledged the operation with which the timeout begins. */
export const TIMEOUT_BEGINS = 'timeout-begins';

const RETRY_MS = 20;

function beginTimeout(strike: Strike, { clients }: Cluster): InjectionResult {
  if (clients?.script.beginTimeout === undefined) return refused('the workload has no timeouts');
  const begin = clients.script.beginTimeout.bind(clients.script);
  const client = clients.first;
  const timeoutMs = strike.number('timeoutMs');
  let isOver = false;
  function* steps(): Steps {
    while (!isOver) {
      const followUp = yield* begin(client.draw, timeoutMs);
      if (followUp !== undefined) {
        strike.world.mark(TIMEOUT_BEGINS, client.node.id);
        return yield* followUp;
      }
      yield RETRY_MS;
    }
  }
  client.tasks.push(steps());
  return fired(() => {
    isOver = true;
  });
}

export const TIMEOUT: FaultKind = clusterKind({
  kind: TIMEOUT_LOAD,
  words: 'a client begins a timeout, and follows its operation up just before or after the end',
  ...OF_LOAD,
  isPlayed: false,
  lasts: 'lasting',
  params: [number('timeoutMs', 1, 3_600_000, 1_000)],
  strike: beginTimeout,
});

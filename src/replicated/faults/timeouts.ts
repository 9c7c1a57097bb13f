/** A client begins one of the workload's timeouts, so that a fault can end just before or after it. */
import { fired, type InjectionResult, refused, type Strike } from '../../faults/strike.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Steps } from '../workloads/script.ts';

export const TIMEOUT_LOAD = 'load.timeout';
/** The mark of the node that has just acknowledged the operation with which the timeout begins. */
export const TIMEOUT_BEGINS = 'timeout-begins';

const RETRY_MS = 20;

export function beginTimeout(strike: Strike, clients: WorkloadClients | undefined): InjectionResult {
  if (clients?.script.beginTimeout === undefined) return refused('the workload has no timeouts');
  const { script, first: client } = clients;
  const timeoutMs = strike.number('timeoutMs');
  let isOver = false;
  function* steps(): Steps {
    while (!isOver) {
      const followUp = yield* script.beginTimeout!(client.draw, timeoutMs);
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

import { isOk } from '../../engine/histories/workloads/attempt.ts';
import type { Failure } from './check.ts';
import type { ClusterCheck } from './context.ts';

/** src/replicated/run/demands.ts waits for the write, in each phase that needs one. */
export const NO_PROGRESS: Failure = {
  site: 'no-progress',
  words: 'no write was acknowledged for {waitedUs}, although all faults had ended',
  unserved: 'cluster',
};

/** A scenario has this one name for all stalls, which differ in their reasons. */
export const NOT_HEALTHY: Failure = {
  site: 'not-healthy',
  words: 'the cluster was not healthy after {waitedUs} without a fault: {pending}',
  unserved: 'cluster',
  mayBeExit: true,
};

export const noWrite = (last: string): string => `no write is acknowledged: ${last}`;

export const PROGRESS: ClusterCheck = {
  meaning:
    'Whenever the faults have ended, a new write is acknowledged. After an incident the cluster is healthy again.',
  failures: [NO_PROGRESS, NOT_HEALTHY],
  real: async ({ write, clients }, nth) =>
    isOk(await write(nth)) ? undefined : { site: NO_PROGRESS.site, args: { last: clients.lastError } },
};

import { differs, type Mutant } from './mutant.ts';

/** One and a half of the usual heartbeats. */
const HASTY_US = 150_000;

/** Mutants of time: all ends well, but too late, too early, or under a wrong date. */
export const TIMING_MUTANTS: readonly Mutant[] = [
  {
    id: 'own-clock-stamps',
    what: 'the primary stamps entries with its own clock, whatever a quorum of clocks has agreed on',
    source: 'R6',
    property: 'INV-CLUSTER-TIME',
    needs: ['clock.step'],
    override: (honest, fired) => ({
      clusterTimeUs: (agreedUs, aheadUs) => differs(fired, honest.clusterTimeUs(agreedUs, aheadUs), agreedUs - aheadUs),
    }),
  },
  {
    id: 'slow-failover',
    what: 'a silent primary is waited for fifteen times as long as configured',
    source: 'R12a',
    property: 'INV-AVAILABLE',
    needs: ['host.down'],
    override: (honest, fired) => ({
      electionWaitUs: (timeoutUs, backoff) =>
        differs(fired, honest.electionWaitUs(timeoutUs, backoff), 15 * timeoutUs * backoff),
    }),
  },
  {
    id: 'stalled-primary-stays',
    what: 'a primary that cannot write goes on sending heartbeats and keeps its view',
    source: 'R12a',
    property: 'INV-AVAILABLE',
    needs: ['disk.stall'],
    override: (honest, fired) => ({ stalledPrimaryYields: () => differs(fired, honest.stalledPrimaryYields(), false) }),
  },
  {
    id: 'one-lost-heartbeat-elects',
    what: 'a backup gives its primary up when a single heartbeat is missing',
    source: 'R10',
    property: 'INV-NO-NEEDLESS-VIEW-CHANGE',
    why: 'each of these view changes is correct, and over before a client has retried',
    needs: [],
    override: (honest, fired) => ({
      electionWaitUs: (timeoutUs, backoff) => {
        const waitUs = honest.electionWaitUs(timeoutUs, backoff);
        return differs(fired, waitUs, backoff === 1 ? HASTY_US : waitUs);
      },
    }),
  },
];

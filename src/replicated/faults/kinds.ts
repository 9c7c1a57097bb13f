/** The kinds of faults that only a system with a workload has. */
import { choice, type FaultKind, HOUR_US, number } from '../../faults/kind.ts';
import { ownKind } from '../../faults/own-kind.ts';
import { fired, refused } from '../../faults/strike.ts';
import { NEXT_EPISODE, QUIET } from '../../plan/cluster-episodes.ts';
import { POWER_CUT, RISKY_MOMENTS } from '../copies/risks.ts';
import { CONNECTION_KINDS } from '../message-points/connections.ts';
import { MESSAGE_KINDS } from '../message-points/kinds.ts';
import { ROUND_KIND } from '../rounds/kind.ts';
import { clusterOf } from '../run/cluster.ts';
import { FIREWALL } from './firewall.ts';
import { SUSTAINED } from './further-lanes.ts';
import { LOAD_KINDS } from './load.ts';
import { READER, stayAndRead } from './stale-reader.ts';
import { sustainLoad } from './sustained-load.ts';
import { beginTimeout, TIMEOUT_LOAD } from './timeouts.ts';

export const WORKLOAD_KINDS: readonly FaultKind[] = [
  ...LOAD_KINDS,
  FIREWALL,
  {
    ...ownKind({
      kind: POWER_CUT,
      words: 'the hosts lose power, and with it all unsynced data',
      stops: 'host',
      lasts: 'lasting',
      params: [
        choice('moment', ['any', ...RISKY_MOMENTS], 'any'),
        { kind: 'text', name: 'file', default: '' },
        number('withinUs', 0, HOUR_US, HOUR_US),
      ],
      strike: (strike) => clusterOf(strike.world).powerCut?.arm(strike) ?? refused('the nodes have no file systems'),
    }),
    needsDuration: true,
  },
  ownKind({
    kind: QUIET,
    words: 'no fault comes until the cluster has served and converged',
    ordinary: 'load',
    lasts: 'lasting',
    params: [choice('writes', ['sent', 'withheld'], 'sent')],
    strike: (strike) =>
      clusterOf(strike.world).stretches?.begin(strike) ??
      refused('a scenario waits for the mark cluster-healthy instead'),
  }),
  ownKind({
    kind: READER,
    words: 'a client stays with one node, and reads the newest write again and again',
    ordinary: 'load',
    lasts: 'lasting',
    strike(strike) {
      const { clients, members, states } = clusterOf(strike.world);
      return clients === undefined
        ? refused('there are no clients')
        : stayAndRead(strike, clients, members.asked, states);
    },
  }),
  ownKind({
    kind: NEXT_EPISODE,
    words: 'the next episode of faults begins',
    ordinary: 'load',
    lasts: 'instant',
    strike: () => fired(),
  }),
  ROUND_KIND,
  ...MESSAGE_KINDS,
  ...CONNECTION_KINDS,
  ownKind({
    kind: SUSTAINED,
    words: 'all clients keep writing to these nodes',
    ordinary: 'load',
    lasts: 'lasting',
    params: [number('everyMs', 1, 3_600_000, 25), number('inFlight', 1, 256, 1)],
    strike(strike) {
      const cluster = clusterOf(strike.world);
      const { run, clients } = cluster;
      return clients === undefined ? refused('there are no clients') : sustainLoad(strike, run, cluster, clients);
    },
  }),
  ownKind({
    kind: TIMEOUT_LOAD,
    words: 'a client begins a timeout, and follows its operation up just before or after the end',
    ordinary: 'load',
    lasts: 'lasting',
    params: [number('timeoutMs', 1, 3_600_000, 1_000)],
    strike: (strike) => beginTimeout(strike, clusterOf(strike.world).clients),
  }),
];

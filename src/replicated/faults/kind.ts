import type { ClusterTraits, FaultKind, FaultTraits } from '../../faults/kind.ts';
import { type OwnKind, ownKind } from '../../faults/own-kind.ts';
import { type Cluster, clusterOf } from '../run/cluster.ts';

/** A kind of fault that only a system with a workload has. Its `strike` gets the cluster of the run. */
export const clusterKind = (kind: OwnKind<Cluster>): FaultKind =>
  ownKind({ ...kind, strike: (strike) => kind.strike(strike, clusterOf(strike.world)) });

/** A change of the load breaks nothing. It is a fault so that a plan can place it with any trigger. */
export const OF_LOAD: ClusterTraits & FaultTraits = {
  ordinary: 'load',
  ways: [],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: true,
  isRepeatable: true,
};

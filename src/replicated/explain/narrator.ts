import type { ClusterNarrator } from '../../system/explain/narrator.ts';
import { chainOf, isOfNodes } from './chain.ts';

/** What the explanation of a failure knows about elections, votes and members. */
export function clusterNarrator(hasWorkload: boolean): ClusterNarrator {
  return {
    isOfNodes: (run) => isOfNodes(run, hasWorkload),
    chain: (run, moments) => chainOf(run, moments, hasWorkload),
  };
}

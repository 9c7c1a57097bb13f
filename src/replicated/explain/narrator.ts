import type { ClusterNarrator } from '../../system/explain/narrator.ts';
import { FAILURES, failureOf } from '../checks/table.ts';
import { chainOf, isOfNodes } from './chain.ts';

/** What the explanation of a failure knows about elections, votes and members. */
export function clusterNarrator(hasWorkload: boolean): ClusterNarrator {
  return {
    isOfNodes: (run) => isOfNodes(run, hasWorkload),
    traitsOf: failureOf,
    violations: Object.fromEntries(
      FAILURES.flatMap(({ site, words }) => (words ? [[`INV-RECOVERS ${site}`, words]] : [])),
    ),
    chain: (run, moments) => chainOf(run, moments, hasWorkload),
  };
}

import type { Excuse } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Reader } from '../clients/reader.ts';
import type { ServingPattern } from '../clients/serving-pattern.ts';
import { hasExited, type Membership } from '../members/membership.ts';
import type { NodeStates } from '../states/states.ts';

/** What the end of a run needs to know about the nodes. */
export interface Nodes {
  readonly nodes: readonly Machine[];
  readonly members: Membership;
  readonly states: NodeStates | undefined;
  readonly mayBeUnavailable: boolean;
  excuseOf(node: Machine): Excuse | undefined;
}

/** What the checks of the states need to know. A real run has that too, and makes the same checks. */
export type Members = Pick<Nodes, 'members' | 'excuseOf'>;

/** What the checks of a system with a workload work with. */
export interface CheckContext {
  readonly run: ClusterRun;
  readonly cluster: Nodes;
  readonly reader: Reader;
  readonly pattern: ServingPattern;
  /** The end of the faults, or the last restart. */
  readonly sinceUs: Us;
}

/** Why the node's process does not run; '' when it does. */
export function downtimeOf({ engine }: ClusterRun, node: Machine): string {
  return engine.subject.pending([node.id]) || (hasExited(node) ? `${node.name} has exited` : '');
}

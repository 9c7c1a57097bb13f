/** What scenarios of a system with a workload can name. This file is loaded with every system, so it stays small. */

import { OBJECT_DELETED, RIVAL_WROTE } from '../../plan/requests.ts';
import type { SystemDefinition, Tolerances } from '../../system/definition/programs.ts';
import type { NodeStates } from '../states/states.ts';
import { BURST_DONE } from '../workloads/pace.ts';

export const MARK = {
  healthy: 'cluster-healthy',
  served: 'second-served',
  servedInFault: 'write-during-fault',
  allFaults: 'every-fault-took-effect',
  noQuorum: 'write-tried-without-quorum',
  slowWrite: 'write-on-slow-disk',
  wholeRound: 'round-took-effect',
} as const;

export const CLUSTER_MARKS = [
  [MARK.healthy, 'no fault is in effect, all nodes agree, and a new write has been acknowledged'],
  [MARK.served, 'a write that began after the latest fault is acknowledged; at most once a second'],
  [MARK.servedInFault, 'such a write is acknowledged while the fault is still in effect'],
  [MARK.allFaults, 'every fault of the scenario has taken effect, unless its label begins with optional-'],
  [MARK.noQuorum, 'a client has sent a write to a running node while there was no quorum'],
  [BURST_DONE, 'all writes of a load.burst have been acknowledged'],
  [MARK.slowWrite, 'a node writes to a disk that disk.slow has slowed'],
  [MARK.wholeRound, 'a cluster.round has ended, and each of its levels has taken effect'],
  [RIVAL_WROTE, 'another node has made a write like one that outside.hold-for-rival holds'],
  [OBJECT_DELETED, 'an outside host has deleted something'],
] as const;

export const NEEDS_QUORUM = 'INV-WRITE-NEEDS-QUORUM';
export const QUORUM_SERVES = 'INV-QUORUM-SERVES';

export const WITHOUT_QUORUM = `${NEEDS_QUORUM} was not checked, because \`writesNeedQuorum\` is false.`;

export const WITHOUT_COLLECTOR = 'Nothing was deleted in this run, so no collector was tested.';

export const WITHOUT_STATE = [
  'Without `state` the leader is not known. Faults were aimed as if the node that had last acknowledged a write led.',
  'Without `state`, terms, commit numbers and the agreement of the nodes were not checked.',
];

/** What a run could not know, because the nodes do not report it. */
export function gapsOf(states: NodeStates | undefined): string[] {
  if (states === undefined) return WITHOUT_STATE;
  if (states.has('role')) return [];
  return ['No node reports its role. Faults were aimed as if the node that had last acknowledged a write led.'];
}

/** A follower that has missed too few writes catches up from the log, and the scenario then tests no snapshot. */
export const shortBurstText = (writes: number): string =>
  `This scenario tests a snapshot only if your leader drops entries within a burst of \`burstMax\` writes, which is ${writes}.`;

export function tolerancesOf({ operations }: SystemDefinition): Required<Tolerances> {
  const { outageMs = 15_000, recoveryMs = 60_000, driftPpm = 500, clockJumpMs = 60_000 } = operations?.tolerates ?? {};
  return { outageMs, recoveryMs, driftPpm, clockJumpMs };
}

export function invariantsOf(definition: SystemDefinition): Record<string, string> {
  const { outageMs } = tolerancesOf(definition);
  return {
    [NEEDS_QUORUM]: 'no write was acknowledged without a quorum',
    [QUORUM_SERVES]: `a healthy quorum never went ${outageMs / 1_000} s without a write`,
    'INV-WORKLOAD': `all answers of the ${definition.workload!.kind} workload are consistent`,
  };
}

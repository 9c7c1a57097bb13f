/** What the checks of the last states compare. Readings that are old or incomplete get a deadline here. */

import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { NodeStates } from '../states/states.ts';
import type { CheckedCluster } from './context.ts';

/** The checks at the end pass over a node that leaves out one of these. */
const COMPARED = [
  ...(['role', 'term', 'commit_number', 'applied_number', 'digest', 'voters'] as const),
  ...(['op_number', 'log_terms', 'synced_number', 'vote', 'matches'] as const),
];

export interface MemberState extends NodeState {
  readonly node: Machine;
}

export class LastStates {
  protected readonly run: ClusterRun;
  protected readonly cluster: CheckedCluster;
  protected readonly states: NodeStates;

  constructor(run: ClusterRun, cluster: CheckedCluster, states: NodeStates) {
    this.run = run;
    this.cluster = cluster;
    this.states = states;
  }

  /** A reading from before the last write cannot show that a node has missed it. */
  awaitReadings(): void {
    const writtenUs = this.cluster.clients?.writes.at(-1)?.returnUs ?? 0;
    const isOld = ({ node }: MemberState): boolean => (this.states.askedUs.get(node.name) ?? Infinity) < writtenUs;
    if (this.cluster.demands.wait(() => !this.reports.some(isOld))) return;
    const { node } = this.reports.find(isOld) ?? broken('a wait has failed without an old reading');
    this.leaveUndecided(node, `the state of ${node.name} was not read after the last write`);
  }

  awaitFields(): void {
    if (this.cluster.demands.wait(() => this.omission() === undefined)) return;
    this.leaveUndecided(...(this.omission() ?? broken('a wait has failed without an omission')));
  }

  /** The known states of the members. A witness keeps no data, and so applies nothing. */
  get reports(): MemberState[] {
    const { cluster, states } = this;
    return cluster.members.quorumGroup.flatMap((node) => {
      const state = states.current.get(node.name);
      const isDue = state !== undefined && cluster.excuseOf(node) === undefined && !cluster.members.isPassive(node);
      return isDue ? [{ ...state, node }] : [];
    });
  }

  private omission(): [node: Machine, finding: string] | undefined {
    const { reports } = this;
    for (const field of COMPARED) {
      const isReported = reports.some((each) => each[field] !== undefined);
      // Some systems have a digest only now and then, and one list of voters is enough.
      if (field === 'voters' ? isReported : !isReported && ['digest', 'applied_number'].includes(field)) continue;
      const owing = reports.filter(({ role }) => field !== 'matches' || role === 'leader');
      const silent = owing.find(({ node }) => this.states.hasDropped(node, field));
      if (silent !== undefined) return [silent.node, `${silent.node.name} no longer reports its ${field}`];
    }
    return undefined;
  }

  private leaveUndecided({ id, name }: Machine, finding: string): void {
    const { excuses } = this.run.evidence;
    const scope = excuses.waited([id]);
    const cover = { ...scope, evidence: `${name} may have caught up`, doubt: `whether ${name} has caught up` };
    if (!this.cluster.mayBeUnavailable) excuses.coverOf({ ...scope, finding }, [cover]);
  }
}

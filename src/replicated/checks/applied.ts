/** The deadline for entries that are committed but not applied. docs/internals/allowances.md lists all such allowances. */
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import { LAG_HINT, shownDigest } from '../states/digests.ts';
import type { Failure } from './check.ts';
import type { ClusterCheck, Monitor } from './context.ts';
import { CONVERGENCE } from './convergence.ts';
import { LastStates, type MemberState } from './last-states.ts';
import { hintOf } from './switches.ts';

/** After this time without writes, a node may be one that applies its entries only in batches. */
const IDLE_US: Us = 5 * SECOND;

export const NOT_APPLIED: Failure = {
  site: 'committed entries are applied',
  words: 'the applied entries did not come to match the committed ones after all faults had ended: {pending}',
  switch: 'properties',
  isAfterWrites: true,
};

export const APPLIED: ClusterCheck = {
  meaning: 'At the end, the `digest` or `applied_number` of each member catches up with its commits.',
  failures: [NOT_APPLIED],
  monitor: (run, cluster) => cluster.states && new Applied(run, cluster, cluster.states),
};

interface Lag {
  readonly on: string;
  readonly pending: string;
}

class Applied extends LastStates implements Monitor {
  onLastStates(): void {
    for (const { node, applied_number, digest } of this.reports)
      if ((applied_number ?? digest) !== undefined) this.states.invariants.compared(node, NOT_APPLIED.site);
    this.demandFurthestPosition();
    if (this.run.engine.running) this.demandAppliedNumbers();
    if (this.states.invariants.isOn(READY.digest)) this.demandDigests();
  }

  /**
   * A digest is compared only when another node reaches its position. A node that claims to have applied more than it has
   * committed may count in other units, but then the others must get as far.
   */
  private demandFurthestPosition(): void {
    const appliedOf = ({ applied_number = -Infinity }: MemberState): number => applied_number;
    const [ahead] = this.reports
      .filter((each) => appliedOf(each) > (each.commit_number ?? Infinity))
      .sort((one, other) => appliedOf(other) - appliedOf(one));
    if (ahead === undefined) return;
    const behind = (): MemberState | undefined =>
      this.reports.find(({ applied_number = Infinity }) => applied_number < appliedOf(ahead));
    if (this.cluster.demands.wait(() => behind() === undefined)) return;
    const { node, applied_number } = behind() ?? broken('a wait has failed, and no node is behind');
    const claim = `${ahead.node.name} has applied_number ${ahead.applied_number} above its commit_number ${ahead.commit_number}`;
    const pending = `${claim}, and ${node.name} stays at applied_number ${applied_number}`;
    this.cluster.demands.stall(NOT_APPLIED.site, { on: ahead.node.name, pending, ...hintOf(NOT_APPLIED) });
  }

  /**
   * Entries such as that of a new leader may never count as applied. So a node that stays behind its commit number gets
   * further writes, and must then get beyond the point at which all nodes had stopped.
   */
  private demandAppliedNumbers(): void {
    const { definition, engine } = this.run;
    const { clients, demands } = this.cluster;
    const highest = (): number => Math.max(...this.reports.map(({ applied_number = -1 }) => applied_number));
    const first = highest();
    const committed = new Map(this.reports.map(({ node, commit_number = first }) => [node, commit_number]));
    const lagBehind = (limit: number): Lag | undefined => {
      const dueOf = (node: Machine): number => Math.min(committed.get(node) ?? -Infinity, limit);
      const behind = this.reports.find(({ node, applied_number = Infinity }) => applied_number < dueOf(node));
      if (behind === undefined) return undefined;
      const { node, applied_number, commit_number } = behind;
      const goal =
        commit_number === undefined ? `another node has reached ${first}` : `has committed up to ${commit_number}`;
      return { on: node.name, pending: `${node.name} stays at applied_number ${applied_number}, and ${goal}` };
    };
    if (demands.wait(() => lagBehind(Infinity) === undefined, Math.min(IDLE_US, engine.subject.restUsMax))) return;
    // The writes of a system with several groups may go to other logs, and a refused lock need not be logged.
    const addsEntries = clients !== undefined && definition.groups === undefined && kindOf(clients.workload).hasData;
    const limit = highest() + (addsEntries ? 1 : 0);
    if (clients !== undefined) clients.isWorking = true;
    const lag = demands.wait(() => lagBehind(limit) === undefined) ? undefined : lagBehind(limit);
    demands.rest();
    if (lag !== undefined) demands.stall(NOT_APPLIED.site, { ...lag, ...hintOf(NOT_APPLIED) });
  }

  /** No write is sent meanwhile, because it could erase a difference. */
  private demandDigests(): void {
    const { demands } = this.cluster;
    const { digests } = this.states.invariants;
    const due = new Map(this.reports.map(({ node, commit_number = 0 }) => [node, digests.newestUpTo(commit_number)]));
    if (demands.wait(() => this.digestLag(due) === undefined)) return;
    const hint = `${LAG_HINT}; ${hintOf(NOT_APPLIED).hint}`;
    demands.stall(NOT_APPLIED.site, { ...this.digestLag(due), hint });
  }

  /** `due` has for each node the position of the newest digest that it must reach. */
  private digestLag(due: ReadonlyMap<Machine, number>): Lag | undefined {
    const { invariants } = this.states;
    const reports = this.reports.filter(
      ({ digest, applied_number, commit_number = 0 }) =>
        digest !== undefined && applied_number === undefined && commit_number > 0,
    );
    const positionOf = ({ digest, commit_number = 0 }: MemberState): number =>
      invariants.digests.positionOf(digest ?? broken('a report without a digest is compared')) ?? commit_number;
    for (const own of reports.toSorted((one, other) => positionOf(one) - positionOf(other))) {
      // A digest of the data comes back when the data does, so an old one proves a lag only beside another.
      const others = reports.filter(({ digest }) => String(digest) !== String(own.digest));
      // A log that grows by itself may never show two nodes at the same position.
      const isOld = invariants.isOn(CONVERGENCE.name) && positionOf(own) < (due.get(own.node) ?? 0);
      const other = others.find(({ commit_number }) => commit_number === own.commit_number) ?? (isOld && others[0]);
      if (other) return { on: own.node.name, pending: `${digestText(own)}, and ${digestText(other)}` };
    }
    return undefined;
  }
}

const digestText = ({ node, digest, commit_number }: MemberState): string =>
  `${node.name} has the digest ${shownDigest(String(digest))} at commit_number ${commit_number}`;

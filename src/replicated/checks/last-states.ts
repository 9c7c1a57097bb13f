/**
 * The deadline for everything that the checks of the states let pass during a run: a reading that is old, a field that
 * is left out, entries that are committed but not applied, and a position that stands still.
 * docs/internals/allowances.md lists all such allowances.
 */

import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { type NodeState, READY } from '../../system/definition/cluster.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Demands } from '../run/demands.ts';
import { LAG_HINT, shownDigest } from '../states/digests.ts';
import { hasMoved, matchName, type Position, positionsOf } from '../states/positions.ts';
import type { NodeStates } from '../states/states.ts';
import type { Nodes } from './context.ts';
import { propertyHint } from './switches.ts';

/** After this time without writes, a node may be one that applies its entries only in batches. */
const IDLE_US: Us = 5 * SECOND;
/** The time in which a position follows a write without a further one, in most systems. */
const FOLLOW_US: Us = SECOND;
/** The checks at the end pass over a node that leaves out one of these. */
const COMPARED = [
  ...(['role', 'term', 'commit_number', 'applied_number', 'digest', 'voters'] as const),
  ...(['op_number', 'log_terms', 'synced_number', 'vote', 'matches'] as const),
];

interface Checked extends Nodes {
  readonly clients: WorkloadClients | undefined;
  readonly demands: Demands;
}

interface Report extends NodeState {
  readonly node: Machine;
}

interface Held {
  readonly node: Machine;
  readonly name: string;
  readonly value: Position[1];
}

interface Lag {
  readonly on: string;
  readonly pending: string;
}

export class LastStates {
  private readonly run: ClusterRun;
  private readonly cluster: Checked;
  private readonly states: NodeStates;

  constructor(run: ClusterRun, cluster: Checked, states: NodeStates) {
    this.run = run;
    this.cluster = cluster;
    this.states = states;
  }

  /** A reading from before the last write cannot show that a node has missed it. */
  awaitReadings(): void {
    const writtenUs = this.cluster.clients?.writes.at(-1)?.returnUs ?? 0;
    const isOld = ({ node }: Report): boolean => (this.states.askedUs.get(node.name) ?? Infinity) < writtenUs;
    if (this.cluster.demands.wait(() => !this.reports.some(isOld))) return;
    const { node } = this.reports.find(isOld)!;
    this.leaveUndecided(node, `the state of ${node.name} was not read after the last write`);
  }

  check(): void {
    if (!this.cluster.demands.wait(() => this.omission() === undefined)) this.leaveUndecided(...this.omission()!);
    if (this.run.engine.running && this.states.invariants.isOn(READY.applied)) this.demandApplied();
    if (this.run.engine.running && this.states.invariants.isOn(READY.moves)) this.demandMovement();
  }

  private demandApplied(): void {
    for (const { node, applied_number, digest } of this.reports)
      if ((applied_number ?? digest) !== undefined) this.states.invariants.compared(node, READY.applied);
    this.demandFurthestPosition();
    if (this.run.engine.running) this.demandAppliedNumbers();
    if (this.states.invariants.isOn(READY.digest)) this.demandDigests();
  }

  /**
   * A position may follow a write late, or only with the next ones. So one that has not followed the last write gets
   * further writes. If it still stands, either the node or its report is wrong, and the run cannot tell which.
   */
  private demandMovement(): void {
    const { engine, definition } = this.run;
    const { clients, demands } = this.cluster;
    const sinceUs = clients?.writes.at(-1)?.callUs;
    if (clients === undefined || sinceUs === undefined || this.cluster.mayBeUnavailable) return;
    if (definition.groups !== undefined) {
      checksIn(engine.world).leftOut('rule', READY.moves, 'the writes of a system with groups may go to other logs');
      return;
    }
    for (const { node } of this.positions()) this.states.invariants.compared(node, READY.moves);
    const unmoved = (): Held[] =>
      this.positions().filter(({ node, name }) => !this.states.positions.hasMovedSince(node.name, name, sinceUs));
    if (demands.wait(() => unmoved().length === 0, Math.min(FOLLOW_US, engine.subject.restUsMax))) return;
    const [suspects, written] = [unmoved(), clients.writes.length];
    const standing = (): Held | undefined =>
      this.positions().find(({ node, name, value }) =>
        suspects.some((was) => was.node === node && was.name === name && !hasMoved(was.value, value)),
      );
    clients.isWorking = true;
    const still = demands.wait(() => standing() === undefined) ? undefined : standing();
    demands.rest();
    if (still === undefined || !engine.running) return;
    if (clients.writes.length === written) demands.write('no-progress');
    const how =
      still.name === 'log_terms' && still.value === 0 ? 'stay empty' : `stays at ${shownDigest(String(still.value))}`;
    const remedy = `report it whenever it changes, or set properties: { '${READY.moves}': false }`;
    engine.doubt ||= `the ${still.name} of ${still.node.name} ${how} while writes are acknowledged, so its rules check nothing; ${remedy}`;
  }

  /** Those that every acknowledged write must move. The data of a lock comes back to what it was. */
  private positions(): Held[] {
    const { reports, states } = this;
    const { members } = this.cluster;
    const voters = reports.flatMap(({ node }) => (members.voters.includes(node) ? node.name : []));
    const exempt = [
      ...(states.invariants.isOn(READY.applied) ? [] : ['applied_number', 'digest']),
      ...(states.invariants.isOn(READY.digest) && kindOf(this.run.definition.workload!).hasData ? [] : ['digest']),
    ];
    return reports.flatMap((report) =>
      positionsOf(report, voters)
        .filter(([name]) => !exempt.includes(name) && name !== matchName(report.node.name))
        .map(([name, value]) => ({ node: report.node, name, value })),
    );
  }

  /** The known states of the members. A witness keeps no data, and so applies nothing. */
  private get reports(): Report[] {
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

  /**
   * A digest is compared only when another node reaches its position. A node that claims to have applied more than it has
   * committed may count in other units, but then the others must get as far.
   */
  private demandFurthestPosition(): void {
    const [ahead] = this.reports
      .filter(({ applied_number = -Infinity, commit_number = Infinity }) => applied_number > commit_number)
      .sort((one, other) => other.applied_number! - one.applied_number!);
    if (ahead === undefined) return;
    const behind = (): Report | undefined =>
      this.reports.find(({ applied_number = Infinity }) => applied_number < ahead.applied_number!);
    if (this.cluster.demands.wait(() => behind() === undefined)) return;
    const { node, applied_number } = behind()!;
    const claim = `${ahead.node.name} has applied_number ${ahead.applied_number} above its commit_number ${ahead.commit_number}`;
    const pending = `${claim}, and ${node.name} stays at applied_number ${applied_number}`;
    this.cluster.demands.stall(READY.applied, { on: ahead.node.name, pending, ...propertyHint(READY.applied) });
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
    const addsEntries =
      clients !== undefined && definition.groups === undefined && kindOf(definition.workload!).hasData;
    const limit = highest() + (addsEntries ? 1 : 0);
    if (clients !== undefined) clients.isWorking = true;
    const lag = demands.wait(() => lagBehind(limit) === undefined) ? undefined : lagBehind(limit);
    demands.rest();
    if (lag !== undefined) demands.stall(READY.applied, { ...lag, ...propertyHint(READY.applied) });
  }

  /** No write is sent meanwhile, because it could erase a difference. */
  private demandDigests(): void {
    const { demands } = this.cluster;
    const { digests } = this.states.invariants;
    const due = new Map(this.reports.map(({ node, commit_number = 0 }) => [node, digests.newestUpTo(commit_number)]));
    if (demands.wait(() => this.digestLag(due) === undefined)) return;
    const hint = `${LAG_HINT}; ${propertyHint(READY.applied).hint}`;
    demands.stall(READY.applied, { ...this.digestLag(due), hint });
  }

  /** `due` has for each node the position of the newest digest that it must reach. */
  private digestLag(due: ReadonlyMap<Machine, number>): Lag | undefined {
    const { invariants } = this.states;
    const reports = this.reports.filter(
      ({ digest, applied_number, commit_number = 0 }) =>
        digest !== undefined && applied_number === undefined && commit_number > 0,
    );
    const positionOf = ({ digest, commit_number }: Report): number =>
      invariants.digests.positionOf(digest!) ?? commit_number!;
    for (const own of reports.toSorted((one, other) => positionOf(one) - positionOf(other))) {
      // A digest of the data comes back when the data does, so an old one proves a lag only beside another.
      const others = reports.filter(({ digest }) => String(digest) !== String(own.digest));
      // A log that grows by itself may never show two nodes at the same position.
      const isOld = invariants.isOn(READY.converge) && positionOf(own) < (due.get(own.node) ?? 0);
      const other = others.find(({ commit_number }) => commit_number === own.commit_number) ?? (isOld && others[0]);
      if (other) return { on: own.node.name, pending: `${digestText(own)}, and ${digestText(other)}` };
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

const digestText = ({ node, digest, commit_number }: Report): string =>
  `${node.name} has the digest ${shownDigest(String(digest))} at commit_number ${commit_number}`;

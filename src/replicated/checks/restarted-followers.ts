/**
 * A follower that starts again needs no election, if it hears from the leader before its timer runs out and ignores
 * removed nodes. A correct system may lose that race now and then, so only several deposals in a row fail a run.
 */
import { checksIn } from '../../plan/facts/check-log.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { NodeStates } from '../states/states.ts';
import type { Failure } from './check.ts';
import { type CheckedCluster, type ClusterCheck, isUnattended, type Monitor } from './context.ts';
import { DISTURBS } from './removed-nodes.ts';
import { isAbsence } from './steadiness.ts';
import { hintOf, isOff } from './switches.ts';

export const DEPOSALS = 3;

export const RESTARTS_DISTURB: Failure = {
  site: 'restarts do not disturb',
  words: `${DEPOSALS} restarts of followers in a row, the last of {on}, each brought an election, although no fault had hit the leader or its quorum`,
  switch: 'properties',
  ignoresLag: true,
};

export const RESTARTED_FOLLOWERS: ClusterCheck = {
  meaning: 'The restart of one follower of a healthy cluster does not depose the leader every time.',
  failures: [RESTARTS_DISTURB],
  monitor(run, cluster) {
    const { states, members } = cluster;
    const applies = states !== undefined && members.quorumGroup.length >= 3 && isUnattended(run.engine.plan);
    return applies ? new RestartedFollowers(run, cluster, states) : undefined;
  },
};

/** One follower of a healthy cluster has been stopped, and nothing else has happened since. */
interface Restart {
  readonly node: Machine;
  readonly atUs: Us;
  readonly term: number | undefined;
  /** How many actions had begun. */
  readonly actions: number | undefined;
}

interface Deposal extends Restart {
  /** The removed node whose term the members have taken. */
  readonly intruder: Machine | undefined;
}

class RestartedFollowers implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  private readonly states: NodeStates;
  private restart: Restart | undefined;
  private deposals: Deposal[] = [];

  constructor(run: ClusterRun, cluster: CheckedCluster, states: NodeStates) {
    this.run = run;
    this.cluster = cluster;
    this.states = states;
    checksIn(run.engine.world).leftOut('recovery', RESTARTS_DISTURB.site, 'no follower of a healthy cluster restarted');
    run.engine.nemesis.fireListeners.push((fault, hosts) => this.onFault(fault, hosts));
  }

  onElection(host: number): void {
    const { restart } = this;
    if (restart === undefined) return;
    const { members, operator } = this.cluster;
    const restarted = members.voters.filter(({ isUp, startedUs }) => !isUp || startedUs >= restart.atUs);
    const isAlone = restart.node.isUp && restarted.length === 1 && restarted.includes(restart.node);
    if (!isAlone || operator?.calls.length !== restart.actions) {
      this.forget();
      return;
    }
    this.restart = undefined;
    this.deposals.push({ ...restart, intruder: this.intruderAfter(restart, host) });
    if (this.deposals.length === DEPOSALS) this.report(restart);
  }

  private onFault(fault: FaultPlan, hosts: readonly number[]): void {
    const { nemesis, world } = this.run.engine;
    const { nodes, members, operator } = this.cluster;
    const kind = nemesis.kindOf(fault);
    const hit = nodes.filter(({ id }) => hosts.includes(id));
    const removed = hit.filter((node) => members.absenceOf(node) === 'removed');
    if (kind.ordinary === 'load' || (isAbsence(fault, kind) && removed.length === hosts.length)) return;
    this.forget();
    const [node] = hit;
    if (node === undefined || hosts.length > 1 || kind.stops === undefined || !this.canSpare(node, fault)) return;
    const term = this.termOf(world.machines[this.states.leader]);
    this.restart = { node, atUs: world.nowUs, term, actions: operator?.calls.length };
    checksIn(world).compared('recovery', RESTARTS_DISTURB.site, node.name);
  }

  /** A restart that has brought no election ends the row. */
  private forget(): void {
    if (this.restart !== undefined) this.deposals = [];
    this.restart = undefined;
  }

  /** Whether it is one of at least two followers, and all is well apart from this fault. */
  private canSpare(node: Machine, fault: FaultPlan): boolean {
    const { nemesis, world } = this.run.engine;
    const { members, clients, hasDamage } = this.cluster;
    const { voters, electorates } = members;
    const others = voters.filter((each) => each !== node);
    const leader = world.machines[this.states.leader];
    const isFollower = voters.includes(node) && leader !== undefined && others.includes(leader);
    if (!isFollower || others.length < 2 || electorates.length > 1 || hasDamage || clients?.isActing) return false;
    const hasOtherFault = [...nemesis.inForce].some(
      ({ fault: each }) => each.label !== fault.label && nemesis.kindOf(each).ordinary === undefined,
    );
    const isInTerm = this.termOf(node) === this.termOf(leader);
    return isInTerm && !hasOtherFault && this.states.disagreement(others, 0) === '';
  }

  private termOf(node: Machine | undefined): number | undefined {
    return node && this.states.lastOf(node)?.term;
  }

  /** A removed node that was ahead of the members, and no longer is. It may have stood once more since the election. */
  private intruderAfter({ term: before = Infinity }: Restart, winner: number): Machine | undefined {
    const { members } = this.cluster;
    const now = this.termOf(this.run.engine.world.machines[winner]) ?? -Infinity;
    return members.quorumGroup.find((node) => {
      const term = this.termOf(node) ?? -Infinity;
      return members.absenceOf(node) === 'removed' && term > before && term <= now + 1;
    });
  }

  private report({ node }: Restart): void {
    const { engine, definition } = this.run;
    const [{ atUs = 0, intruder } = {}] = this.deposals;
    const isIntrusion = intruder !== undefined && this.deposals.every((each) => each.intruder !== undefined);
    const [failure, on] = isIntrusion ? [DISTURBS, intruder.name] : [RESTARTS_DISTURB, node.name];
    this.deposals = [];
    if (isOff(failure, definition)) return;
    engine.report('INV-RECOVERS', failure.site, { on, waitedUs: engine.world.nowUs - atUs, ...hintOf(failure) });
  }
}

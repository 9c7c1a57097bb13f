/**
 * Notices an election without a cause, and a healthy quorum that stops serving. Many correct systems have both, so they
 * are only listed, unless the definition's `promises` rule them out. It watches from a quiet stretch on.
 * A promised `outageMs` is checked in outages.ts.
 */

import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import type { FaultKind } from '../../faults/kind.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { assumed } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { READER } from '../faults/further-lanes.ts';
import type { Failure } from './check.ts';
import type { CheckedCluster, ClusterCheck, Monitor } from './context.ts';
import { OUTAGE_MS_MIN, promised } from './promises.ts';
import { countPromise, hintOf, notice } from './switches.ts';

export const LOOK_US: Us = 100 * MS;
export const LISTED_OUTAGE_MS = OUTAGE_MS_MIN;
/** A healthy cluster acknowledges each of these writes. */
const WRITES = ['append', 'add', 'put', 'enqueue', 'write'];

export const NEEDLESS_ELECTION: Failure = {
  site: 'needless-election',
  words: '{on} won an election, although no fault had hit the leader {leader} or its quorum',
  switch: 'promises.stableLeader',
};

export const STEADINESS: ClusterCheck = {
  meaning: 'After a quiet stretch, a leader stays in office until a fault hits it or its quorum.',
  failures: [NEEDLESS_ELECTION],
  monitor: (run, cluster) => cluster.clients && new Steadiness(run, cluster, cluster.clients),
};

/** The time since the cluster was last known to be healthy. */
interface Period {
  readonly beganUs: Us;
  readonly leader: Machine | undefined;
  readonly hit: Set<number>;
  /** The last time at which no write could be expected. */
  excusedUs: Us;
}

/** Whether a fault only takes its own targets away. No promise is about a node that is merely slow. */
export function isAbsence({ kind, params }: FaultPlan, { excuses }: FaultKind): boolean {
  if (kind === 'net.partition') return params['shape'] === 'isolate-one' && params['clients'] !== 'reach-rest';
  return excuses.includes('absence');
}

/** Load and actions are no faults. */
export function hasFaultInForce({ nemesis }: Engine): boolean {
  return [...nemesis.inForce].some(
    ({ fault }) => nemesis.kindOf(fault).ordinary === undefined && nemesis.fired.includes(fault.label),
  );
}

/** The writes that were sent to these nodes from a time on, and have not succeeded. */
export function writesSince(history: readonly Attempt[], fromUs: Us, nodes: readonly Machine[]): Attempt[] {
  return history
    .slice(history.findLastIndex(({ callUs }) => callUs < fromUs) + 1)
    .filter((each) => !isOk(each) && WRITES.includes(each.input.op) && nodes.some(({ name }) => name === each.node));
}

class Steadiness implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  private readonly clients: WorkloadClients;
  private period: Period | undefined;

  constructor(run: ClusterRun, cluster: CheckedCluster, clients: WorkloadClients) {
    const { nemesis, world } = run.engine;
    this.run = run;
    this.cluster = cluster;
    this.clients = clients;
    nemesis.fireListeners.push((fault, hosts) => {
      if (nemesis.kindOf(fault).ordinary === 'load' && fault.kind !== READER) return;
      if (!isAbsence(fault, nemesis.kindOf(fault))) this.period = undefined;
      if (this.period === undefined) return;
      for (const host of hosts) this.period.hit.add(host);
      this.period.excusedUs = world.nowUs;
    });
  }

  afterQuiet(): void {
    const { nowUs, machines } = this.run.engine.world;
    this.period = {
      beganUs: nowUs,
      leader: machines[this.cluster.states?.leader ?? -1],
      hit: new Set(),
      excusedUs: nowUs,
    };
    if (this.run.definition.promises?.stableLeader && this.period.leader !== undefined)
      countPromise(this.run.engine, NEEDLESS_ELECTION);
    if (promised(this.run, 'outageMs') === undefined) this.look(this.period);
  }

  onElection(host: number): void {
    const { engine, definition } = this.run;
    const leader = this.period?.leader;
    if (leader === undefined || !this.healthyQuorum().includes(leader)) return;
    const args: FindingFacts = {
      on: assumed(engine.world, engine.world.machines[host], 'the winner of an election').name,
      leader: leader.name,
      ...hintOf(NEEDLESS_ELECTION),
    };
    if (definition.promises?.stableLeader) engine.report('INV-RECOVERS', NEEDLESS_ELECTION.site, args);
    else notice(engine, 'an election, although no fault had hit the leader or its quorum', 'stableLeader');
    this.period = undefined;
  }

  /** A stall counts only if a write has failed that was sent to a healthy node after the whole time. */
  private look(period: Period): void {
    const { engine } = this.run;
    const { history, writes, active, pace, isWorking } = this.clients;
    const healthy = this.healthyQuorum();
    if (period !== this.period || healthy.length === 0) return;
    if (pace.isIdle || !isWorking) period.excusedUs = engine.world.nowUs;
    const dueUs = Math.max(period.excusedUs, writes.at(-1)?.returnUs ?? 0) + LISTED_OUTAGE_MS * MS;
    const hasFailed = writesSince(history, dueUs, healthy).some((each) => !active.some(({ open }) => open === each));
    if (!hasFailed) engine.appoint(engine.world.nowUs + LOOK_US, () => this.look(period));
    else notice(engine, `a healthy quorum that acknowledged no write for ${LISTED_OUTAGE_MS / 1_000} s`, 'outageMs');
  }

  /** The voters that nothing has happened to. The list is empty unless they are a majority of each group. */
  private healthyQuorum(): Machine[] {
    const { period } = this;
    const { activeGroups, electorates } = this.cluster.members;
    if (period === undefined || this.run.engine.nemesis.hasStopped || electorates.length > 1) return [];
    const isWell = ({ id, isUp, startedUs }: Machine): boolean =>
      isUp && startedUs <= period.beganUs && !period.hit.has(id);
    const voters = activeGroups.flat();
    // The cluster may depend on a service that is none of its nodes.
    const hasOnlyHitVoters = [...period.hit].every((host) => voters.some(({ id }) => id === host));
    const hasQuorum = activeGroups.every((group) => 2 * group.filter(isWell).length > group.length);
    return hasOnlyHitVoters && hasQuorum ? voters.filter(isWell) : [];
  }
}

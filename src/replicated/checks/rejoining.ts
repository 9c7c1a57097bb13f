/** A cluster that serves with fewer nodes than before passes every other check, and is one failure away from the next outage. */
import { checksIn } from '../../plan/facts/check-log.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { REPLACED } from '../members/lost-nodes.ts';
import type { Failure } from './check.ts';
import type { CheckedCluster, ClusterCheck, Monitor } from './context.ts';
import { CONVERGENCE } from './convergence.ts';
import { NO_PROGRESS } from './progress.ts';
import { hintOf, isOff } from './switches.ts';

const STUCK: Failure = {
  site: 'lost node does not rejoin',
  words: '{on} had a blank disk, and did not rejoin after all faults had ended: {pending}',
  isAfterWrites: true,
  ignoresLag: true,
};

const NOT_GROWN: Failure = {
  site: 'cluster grows again',
  words: 'the cluster has not grown again after the recovery: {pending}',
  switch: 'properties',
  ignoresLag: true,
};

export const REJOINING: ClusterCheck = {
  meaning: 'A node whose machine was replaced joins again. After a lost majority, the new nodes can carry the cluster.',
  failures: [STUCK, NOT_GROWN],
  monitor: (run, cluster) =>
    run.engine.plan.faults.some(({ kind }) => kind === REPLACED) ? new Rejoining(run, cluster) : undefined,
};

class Rejoining implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;

  constructor(run: ClusterRun, cluster: CheckedCluster) {
    this.run = run;
    this.cluster = cluster;
  }

  onQuiet(_withholdsWrites: boolean, isHit: () => boolean): void {
    this.awaitSteps(isHit);
  }

  /** Only commit numbers show that a node has caught up. Until then, no further disk may be lost. */
  onHealthy(): void {
    const { lost, states } = this.cluster;
    if (states?.has('commit_number') && states.invariants.isOn(CONVERGENCE.name)) lost.blank.clear();
  }

  onRecovered(): void {
    const { engine, definition } = this.run;
    if (this.awaitSteps(() => false)) this.settle();
    if (engine.plan.loss?.unreplicated && engine.running && !isOff(NOT_GROWN, definition)) this.demandGrowth();
  }

  /** Returns whether any were still due. */
  private awaitSteps(isHit: () => boolean): boolean {
    const { lost, clients, demands } = this.cluster;
    const { engine } = this.run;
    if (clients === undefined || engine.plan.cluster.operated) return false;
    for (const { name } of lost.all) checksIn(engine.world).compared('recovery', STUCK.site, name);
    if (lost.pending.size === 0) return false;
    const { isWorking } = clients;
    // A newcomer may catch up only with a new write.
    clients.isWorking = true;
    const isOver = demands.insist(() => isHit() || lost.pending.size === 0);
    clients.isWorking = isWorking;
    for (const [{ name }, step] of isOver ? [] : lost.pending)
      demands.stall(STUCK.site, { on: name, pending: `the step ${step} kept failing`, last: clients.errorOf(step) });
    return true;
  }

  /** A node may be listed as a voter without being counted. So the survivors also go down, as far as a quorum remains. */
  private demandGrowth(): void {
    const { lost, members, demands } = this.cluster;
    const { world, nemesis } = this.run.engine;
    const outside = [...lost.voters].filter((node) => !members.voters.includes(node));
    for (const { name } of lost.voters) checksIn(world).compared('recovery', NOT_GROWN.site, name);
    for (const { name } of outside.slice(0, 1))
      demands.stall(NOT_GROWN.site, { on: name, pending: `${name} is no voter`, ...hintOf(NOT_GROWN) });
    const leaving = lost.survivors.slice(0, (members.voters.length - 1) >> 1);
    if (lost.voters.size === 0 || outside.length > 0 || leaving.length === 0) return;
    const fault: FaultPlan = {
      label: 'survivors-down',
      kind: 'host.down',
      purpose: 'inner',
      trigger: { kind: 'at', atUs: world.nowUs },
      target: { kind: 'hosts', hosts: leaving.map(({ id }) => id) },
      durationUs: 0,
      params: {},
    };
    nemesis.inject(fault);
    const pending = `no write was acknowledged while ${leaving.map(({ name }) => name).join(' and ')} had no power`;
    demands.write(NOT_GROWN.site, undefined, { pending, ...hintOf(NOT_GROWN) });
    nemesis.mend(fault.label);
    if (this.run.engine.running) this.settle();
  }

  private settle(): void {
    const { demands } = this.cluster;
    this.run.demandRecovery(() => false);
    demands.write(NO_PROGRESS.site);
    demands.rest();
  }
}

/** A node that has missed its removal stands for election again and again. The members must not let that depose their leader. */
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { ACTION, actionFaultsOf, REMOVE } from '../../system/definition/hosts.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Change } from '../members/absences.ts';
import type { Failure } from './check.ts';
import { type CheckedCluster, type ClusterCheck, isUnattended, type Monitor } from './context.ts';
import { hintOf } from './switches.ts';

/** One election may be an aftermath of the faults, and a design may need one to tell the node of its removal. */
const ELECTIONS = 3;

export const DISTURBS: Failure = {
  site: 'removed nodes do not disturb',
  words: `the members held ${ELECTIONS} elections in {waitedUs} without a fault of the leader or its quorum, while {on} kept standing for election after its removal`,
  switch: 'properties',
  ignoresLag: true,
};

export const REMOVED_NODES: ClusterCheck = {
  meaning: 'When the faults have ended, a removed node that stands for election does not keep deposing the leader.',
  failures: [DISTURBS],
  monitor(run, cluster) {
    const canRemove = actionFaultsOf(run.definition).includes(ACTION + REMOVE);
    return canRemove && cluster.states && isUnattended(run.engine.plan) ? new RemovedNodes(run, cluster) : undefined;
  },
};

class RemovedNodes implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  /** The members have withstood the nodes of these removals. */
  private readonly watched = new Set<Change | undefined>();
  private elections = 0;

  constructor(run: ClusterRun, cluster: CheckedCluster) {
    this.run = run;
    this.cluster = cluster;
    checksIn(run.engine.world).leftOut('recovery', DISTURBS.site, 'no removed node stood for election');
  }

  onElection(): void {
    this.elections++;
  }

  onServing(isHit: () => boolean): void {
    const { members, hasDamage } = this.cluster;
    for (const node of members.quorumGroup) {
      const removal = members.latestChangeOf(node);
      if (hasDamage || isHit() || this.watched.has(removal) || !this.stands(node)) continue;
      this.watch(node, isHit);
      if (!isHit()) this.watched.add(removal);
    }
  }

  private stands(node: Machine): boolean {
    const { members, states } = this.cluster;
    return members.absenceOf(node) === 'removed' && states?.current.get(node.name)?.role === 'candidate';
  }

  /** Each election must follow the last within the usual time of a recovery, and the node must have stood in between. */
  private watch(node: Machine, isHit: () => boolean): void {
    const { engine } = this.run;
    const { demands } = this.cluster;
    const fromUs = engine.world.nowUs;
    demands.rest();
    checksIn(engine.world).compared('recovery', DISTURBS.site, node.name);
    for (let seen = 0; seen < ELECTIONS; seen++) {
      const before = this.elections;
      let hasStood = false;
      const isOver = (): boolean => {
        hasStood ||= this.stands(node);
        return isHit() || this.elections > before;
      };
      if (!demands.wait(isOver, engine.recoveries.usualUs) || !hasStood || isHit() || !engine.running) return;
    }
    demands.stall(DISTURBS.site, { on: node.name, waitedUs: engine.world.nowUs - fromUs, ...hintOf(DISTURBS) });
  }
}

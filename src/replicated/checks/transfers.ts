/** Many systems answer a transfer of the leadership before it is done, so its success alone shows nothing. */
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Call } from '../run/operator.ts';
import { ActionTries } from './action-tries.ts';
import type { Failure } from './check.ts';
import type { CheckedCluster, ClusterCheck, Monitor } from './context.ts';

const HAS_NO_EFFECT: Failure = {
  site: 'transfers take effect',
  words:
    'the action {action} succeeded, but {on} did not become the leader, also in further tries for {waitedUs} without a fault',
  switch: 'properties',
  ignoresLag: true,
};

export const TRANSFERS: ClusterCheck = {
  meaning:
    'An action that hands the leadership to a node has that effect, at the latest when it is repeated without a fault.',
  failures: [HAS_NO_EFFECT],
  monitor(run, cluster) {
    const tries = ActionTries.of(run, cluster);
    return tries !== undefined && tries.transfers.length > 0 ? new Transfers(run, cluster, tries) : undefined;
  },
};

class Transfers implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  private readonly tries: ActionTries;
  /** By host: when it was last seen to win an election. */
  private readonly electedUs = new Map<number, Us>();
  private judged = 0;

  constructor(run: ClusterRun, cluster: CheckedCluster, tries: ActionTries) {
    this.run = run;
    this.cluster = cluster;
    this.tries = tries;
    checksIn(run.engine.world).leftOut('recovery', HAS_NO_EFFECT.site, 'no transfer succeeded');
  }

  onElection(host: number): void {
    this.electedUs.set(host, this.run.engine.world.nowUs);
  }

  onServing(isHit: () => boolean): void {
    const { operator, transfers } = this.tries;
    const isTransfer = ({ name, hasSucceeded, wasLeader }: Call): boolean =>
      transfers.includes(name) && hasSucceeded === true && !wasLeader;
    const call = operator.calls.slice(this.judged).findLast(isTransfer);
    if (call !== undefined && this.hasLedSince(call))
      checksIn(this.run.engine.world).compared('recovery', HAS_NO_EFFECT.site, { operation: call.name });
    else if (call !== undefined && this.mayLead(call.node)) this.repeat(call, isHit);
    this.judged = operator.calls.length;
  }

  private hasLedSince({ node, beganUs }: Call): boolean {
    return (this.electedUs.get(node.id) ?? -1) >= beganUs;
  }

  private mayLead(node: Machine): boolean {
    const { members, states } = this.cluster;
    return members.voters.includes(node) && !members.isPassive(node) && node.id !== states?.leader;
  }

  /** A node that has never led may be one that must not. Any other follower then does as well. */
  private repeat({ name, node }: Call, isHit: () => boolean): void {
    const nodes = this.electedUs.has(node.id)
      ? [node]
      : this.tries.membersFrom(node).filter((each) => this.mayLead(each));
    const isOver = (call: Call): boolean =>
      call.wasLeader ||
      this.cluster.demands.wait(() => isHit() || this.hasLedSince(call), this.run.engine.recoveries.usualUs);
    this.tries.demand({ failure: HAS_NO_EFFECT, name, nodes, isOver }, isHit);
  }
}

/** Who the two ends of a message are. The roles are those that the nodes have last reported, so they may lag. */
import type { Cluster } from '../run/cluster.ts';
import type { Circumstances, End } from './sites.ts';

export class Roles {
  /** At the latest send. It is -1 while no node is known to lead. */
  leader = -1;
  /** The number of the leaders that the run has seen. */
  elections = 0;
  private readonly cluster: Cluster;
  private leadership = '';

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  isNode(host: number): boolean {
    return this.cluster.nodes.some(({ id }) => id === host);
  }

  /** Undefined unless each end is a service, or a client in an operation. */
  at(host: number, peer: number): Circumstances | undefined {
    const { states, run } = this.cluster;
    const { machines, nowUs } = run.engine.world;
    const leader = (this.leader = states?.leader ?? -1);
    const leadership = leader < 0 ? this.leadership : `${leader} ${states!.current.get(machines[leader]!.name)?.term}`;
    if (leadership !== this.leadership) this.elections++;
    this.leadership = leadership;
    const [from, to] = [this.endOf(host), this.endOf(peer)];
    return from && to && { from, to, elections: this.elections, nowUs };
  }

  private endOf(host: number): End | undefined {
    const { clients, states, run } = this.cluster;
    const { startedUs } = run.engine.world.machines[host]!;
    if (host >= run.engine.plan.cluster.replicaCount) {
      const operation = clients?.active.find(({ machine, open }) => machine.id === host && open)?.open;
      return operation && { role: 'a client', startedUs, operation };
    }
    if (!this.isNode(host)) return { role: 'a service', startedUs };
    if (!states?.hasElected) return { role: 'a node', startedUs };
    return { role: host === this.leader ? 'the leader' : 'a follower', startedUs };
  }
}

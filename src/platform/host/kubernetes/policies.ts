import type { World } from '../../../sim/world.ts';
import type { Policy, WorkloadSpec } from './objects.ts';

type Peer = Pick<WorkloadSpec, 'app' | 'port'>;

/** Network policies: a pod that any of them selects for a direction has only what one of them allows. */
export class Policies {
  all: readonly Policy[] = [];
  /** By host; none for a host outside the cluster. */
  private readonly peers = new Map<number, Peer>();
  private readonly verdicts = new Map<number, boolean>();
  private readonly world: World;
  private isEnforced = false;

  constructor(world: World, workloads: readonly WorkloadSpec[]) {
    this.world = world;
    for (const workload of workloads) for (const { id } of workload.hosts) this.peers.set(id, workload);
  }

  apply(policy: Policy): void {
    if (!this.isEnforced) this.world.network.rules.push((from, to) => (this.passes(from, to) ? 'pass' : 'drop'));
    this.isEnforced = true;
    this.remove(policy.name);
    this.all = [...this.all, policy];
  }

  remove(name: string): void {
    this.all = this.all.filter((each) => each.name !== name);
    this.verdicts.clear();
  }

  /** Whether one host may open a connection to the other's port. */
  allows(from: number, to: number): boolean {
    const [client, server] = [this.peers.get(from), this.peers.get(to)];
    if (server === undefined) return client === undefined;
    return (
      this.admits(server, 'ingress', client, server.port) &&
      (client === undefined || this.admits(client, 'egress', server, server.port))
    );
  }

  /** A message does not say who opened its connection, so it passes if either side could have. */
  private passes(from: number, to: number): boolean {
    const pair = Math.min(from, to) * this.world.machines.length + Math.max(from, to);
    let verdict = this.verdicts.get(pair);
    if (verdict === undefined) {
      verdict = this.allows(from, to) || this.allows(to, from);
      this.verdicts.set(pair, verdict);
    }
    return verdict;
  }

  private admits(own: Peer, direction: 'ingress' | 'egress', other: Peer | undefined, port: number): boolean {
    const selects = (app: string, peer: Peer | undefined): boolean =>
      peer !== undefined && (app === '' || app === peer.app);
    const selecting = this.all.filter((policy) => policy[direction] !== undefined && selects(policy.app, own));
    if (selecting.length === 0) return true;
    return selecting.some((policy) =>
      policy[direction]?.some(
        ({ apps, ports }) =>
          (apps.length === 0 || apps.some((app) => selects(app, other))) &&
          (ports.length === 0 || ports.includes(port)),
      ),
    );
  }
}

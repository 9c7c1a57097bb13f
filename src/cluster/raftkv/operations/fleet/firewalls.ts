import { type Firewall, type FirewallRule, isDropped } from '../../../../platform/host/firewall.ts';
import { addressOf } from '../../../../platform/host/host-fleet.ts';
import type { World } from '../../../../sim/world.ts';
import { HTTP_PORT, RAFT_PORT } from '../../config.ts';
import { HTTP_TAG } from '../../wire.ts';

/** iptables on all hosts, and what it does to the servers' and clients' messages. */
export class Firewalls {
  private readonly world: World;
  private readonly rules = new Map<number, readonly FirewallRule[]>();

  constructor(world: World) {
    this.world = world;
  }

  of(host: number): Firewall {
    const replace = (rules: readonly FirewallRule[]): void => {
      if (this.rules.size === 0)
        this.world.network.rules.push((from, to, { tag }) => (this.drops(from, to, tag) ? 'drop' : 'pass'));
      this.rules.set(host, rules);
    };
    return { rules: this.rules.get(host) ?? [], replace };
  }

  private drops(from: number, to: number, tag: number): boolean {
    const [outgoing = [], incoming = []] = [this.rules.get(from), this.rules.get(to)];
    if (tag === HTTP_TAG.reply || outgoing.length + incoming.length === 0) return false;
    const { machines } = this.world;
    const port = tag === HTTP_TAG.request ? HTTP_PORT : RAFT_PORT;
    const packet = { source: addressOf(machines[from]!), destination: addressOf(machines[to]!), port };
    return isDropped(outgoing, { ...packet, chain: 'OUTPUT' }) || isDropped(incoming, { ...packet, chain: 'INPUT' });
  }
}

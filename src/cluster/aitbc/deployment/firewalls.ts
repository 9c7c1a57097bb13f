import { type Firewall, type FirewallRule, isDropped } from '../../../platform/host/firewall.ts';
import { addressOf } from '../../../platform/host/host-fleet.ts';
import type { WorkloadSpec } from '../../../platform/host/kubernetes/objects.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { World } from '../../../sim/world.ts';

/** What a chain node's packet filter has from the start: its administrative port is closed. */
export const HARDENING: FirewallRule = { chain: 'INPUT', source: '', destination: '', port: 8545, target: 'DROP' };

/** The packet filters of pods. TCP needs both directions, so a rule on one side stops all between two hosts. */
export class Firewalls {
  /** By host: the life of a chain node whose connections to its peers are dead without its knowing. */
  readonly halfOpen = new Map<number, number>();
  private readonly changed = new Map<Machine, readonly FirewallRule[]>();
  private readonly workloadOn: (machine: Machine) => WorkloadSpec | undefined;

  constructor({ network, machines }: World, workloadOn: Firewalls['workloadOn']) {
    this.workloadOn = workloadOn;
    network.rules.push((from, to, message) => {
      if (this.changed.size + this.halfOpen.size === 0) return 'pass';
      const ends = [machines[from], machines[to]] as [Machine, Machine];
      const isDead = 'news' in message && ends.some(({ id, incarnation }) => this.halfOpen.get(id) === incarnation);
      return isDead || this.separates(...ends) ? 'drop' : 'pass';
    });
  }

  of(machine: Machine): Firewall {
    const rules = this.changed.get(machine) ?? (this.workloadOn(machine)?.app === 'blockchain-node' ? [HARDENING] : []);
    return { rules, replace: (others) => this.changed.set(machine, others) };
  }

  /** A new pod has a network namespace of its own. */
  reset(machine: Machine): void {
    this.changed.delete(machine);
  }

  separates(one: Machine, other: Machine): boolean {
    return (this.changed.has(one) || this.changed.has(other)) && (this.drops(one, other) || this.drops(other, one));
  }

  private drops(from: Machine, to: Machine): boolean {
    const packet = { source: addressOf(from), destination: addressOf(to), port: this.workloadOn(to)?.port ?? 0 };
    return (
      isDropped(this.of(from).rules, { ...packet, chain: 'OUTPUT' }) ||
      isDropped(this.of(to).rules, { ...packet, chain: 'INPUT' })
    );
  }
}

/** Enforces the network policies between the pods of one run. */
import { addNotice } from '../../plan/facts/notices.ts';
import type { Approach } from '../../programs/kernel/names.ts';
import type { World } from '../../sim/world.ts';
import type { Kubelet } from './kubelet.ts';

export class Firewall {
  private readonly world: World;
  private readonly kubelets: ReadonlyMap<number, Kubelet>;
  /** The answers that admitted datagrams may get. */
  private readonly expected = new Set<string>();

  constructor(world: World, kubelets: ReadonlyMap<number, Kubelet>) {
    this.world = world;
    this.kubelets = kubelets;
  }

  admits({ protocol, from, fromPort, to, toPort }: Approach): boolean {
    const [source, target] = [this.kubelets.get(from), this.kubelets.get(to)];
    if (source === undefined || target === undefined || from === to) return true;
    const sides = [
      source.spec.context?.egress?.[target.machine.name],
      target.spec.context?.ingress?.[source.machine.name],
    ];
    const isOpen = sides.every(
      (ranges) =>
        ranges?.some((each) => each.protocol === protocol && each.from <= toPort && toPort <= each.to) ?? true,
    );
    if (isOpen && protocol === 'UDP') this.expected.add([protocol, to, toPort, from, fromPort].join());
    if (isOpen || this.expected.has([protocol, from, fromPort, to, toPort].join())) return true;
    this.noteDrop(source, `${protocol} port ${toPort} of ${workloadOf(target)}`);
    return false;
  }

  admitsLookup(host: number): boolean {
    const source = this.kubelets.get(host);
    if (!source?.spec.context?.lacksDns) return true;
    this.noteDrop(source, 'the name server');
    return false;
  }

  private noteDrop(source: Kubelet, target: string): void {
    addNotice(this.world, 'droppedPackets', { source: workloadOf(source), target });
  }
}

const workloadOf = ({ spec, machine }: Kubelet): string => spec.set?.name ?? machine.name;

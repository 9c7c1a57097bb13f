/** The pods of one run. */

import type { Engine } from '../../engine/engine.ts';
import { NOT_SIMULATED } from '../../plan/attested-keys.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { Installation, Kernel } from '../../programs/supervisor/kernel.ts';
import type { RunContext } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { podIn } from '../programs/pods.ts';
import { Kubelet } from './kubelet.ts';
import { PodKernel } from './pod-kernel.ts';

const LOOK_US = 100 * MS;

export class Pods {
  /** By the number of a host. */
  readonly kubelets = new Map<number, Kubelet>();
  readonly installations: readonly Installation[];
  private readonly engine: Engine;

  constructor(engine: Engine, world: World, installations: readonly Installation[]) {
    this.engine = engine;
    this.installations = installations;
    for (const [host, { units }] of installations.entries()) {
      const pod = podIn(units[0]?.image);
      if (pod !== undefined) this.kubelets.set(host, new Kubelet(engine, world.machines[host]!, units[0]!, pod.spec));
    }
    const all = [...this.kubelets.values()];
    for (const kubelet of all) {
      const { set } = kubelet.spec;
      if (set?.isOrdered)
        kubelet.predecessors = all.filter(({ spec }) => spec.set?.name === set.name && spec.set.ordinal < set.ordinal);
    }
  }

  /** What grace periods, probes and cached names add to the time that healthy services need. An ordered start and an upgrade take one pod after the other. */
  allowanceUs(upgraded: readonly { readonly host: number }[]): Us {
    const waits = [...this.kubelets.values()].map(
      ({ machine, graceUs, passingUs, mover, spec: { set } }) =>
        (set?.isOrdered || upgraded.some(({ host }) => host === machine.id) ? (set?.ordinal ?? 0) + 1 : 1) *
        (graceUs + passingUs + (mover?.cacheUs ?? 0)),
    );
    return Math.max(0, ...waits);
  }

  get excusedUntilUs(): Us {
    return Math.max(0, ...[...this.kubelets.values()].map((each) => each.excusedUntilUs));
  }

  start(): void {
    if (this.kubelets.size === 0) return;
    for (const { spec } of this.kubelets.values())
      for (const phrase of Object.keys(spec.context?.notSimulated ?? {}))
        factsIn(this.engine.world).note('caveats', { sentence: NOT_SIMULATED + phrase });
    this.engine.repeat(LOOK_US, () => {
      for (const kubelet of this.kubelets.values()) kubelet.poll();
      return LOOK_US;
    });
  }

  boot(machine: Machine, around: RunContext): Kernel {
    const { id } = machine;
    return new PodKernel(this.engine.world, machine, this.installations[id]!, around, this.kubelets.get(id)!);
  }

  /** Why one of these hosts' pods is not at work; '' when all are. */
  pending(hosts: readonly number[], isAwaited: (host: number) => boolean): string {
    for (const host of hosts) {
      const kubelet = this.kubelets.get(host);
      const lack = kubelet !== undefined && isAwaited(host) && kubelet.lack();
      if (lack) return `the pod ${kubelet!.machine.name} is not at work: ${lack}`;
    }
    return '';
  }

  onHealed(): void {
    for (const kubelet of this.kubelets.values()) kubelet.forgetDeaths();
  }
}

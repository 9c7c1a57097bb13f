import { type Installation, Kernel } from '../../programs/supervisor/kernel.ts';
import type { RunContext, Unit } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';

/** What decides about the programs of a pod. It outlasts the kernels of its host. */
export interface PodSupervisor {
  readonly isWorking: boolean;
  attach(kernel: PodKernel): void;
  detach(): void;
  ended(unit: Unit, code: number): void;
  /** Deletes the pod, if there is one, and makes a new one. */
  recreate(main?: Unit): void;
  restart(unit: Unit): void;
}

/** The kernel of a pod's host. It starts and restarts nothing by itself. */
export class PodKernel extends Kernel {
  readonly kubelet: PodSupervisor;

  constructor(world: World, machine: Machine, installation: Installation, around: RunContext, kubelet: PodSupervisor) {
    super(world, machine, installation, around);
    this.kubelet = kubelet;
  }

  run(unit: Unit): void {
    this.launch(unit);
  }

  signal(unit: Unit, name: string): void {
    const program = this.running.get(unit);
    if (program !== undefined) this.agenda.after(0, () => program.isAlive && program.signal(name));
  }

  override onStart(): void {
    this.kubelet.attach(this);
    this.finishEvent();
  }

  override ended(unit: Unit, code: number): void {
    this.running.delete(unit);
    if (!this.isHalted) this.kubelet.ended(unit, code);
  }

  override get isWorking(): boolean {
    return this.kubelet.isWorking;
  }

  override replace(unit: Unit): void {
    this.kubelet.recreate(unit);
    this.finishEvent();
  }

  /** The pod's own grace period counts. Without `units`, the whole pod is deleted. */
  override terminate(_graceUs: Us, units?: readonly Unit[]): void {
    if (units === undefined) this.kubelet.recreate();
    else for (const unit of units) this.kubelet.restart(unit);
  }

  override halt(hasPower: boolean): void {
    super.halt(hasPower);
    this.kubelet.detach();
  }
}

/**
 * Starts services and jobs in the order of their `dependsOn`, and waits for their health checks, as `docker compose up --wait`
 * does. As there, later restarts follow no order.
 */
import type { Engine } from '../../engine/engine.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Kubelet } from '../pods/kubelet.ts';
import type { Pods } from '../pods/pods.ts';
import { HealthCheck } from './health-check.ts';
import { Step } from './step.ts';

type Health = Pick<HealthCheck, 'hasPassed' | 'pending' | 'poll'>;

/** A pod is healthy once it has been ready. */
function healthOf(kubelet: Kubelet): Health {
  return {
    hasPassed: false,
    pending: (name) => `the pod ${name} is not ready: ${kubelet.lack() || 'it waits for minReadySeconds'}`,
    poll() {
      this.hasPassed ||= kubelet.isAvailable;
    },
  };
}

interface Member {
  readonly machine: Machine;
  readonly unit: Unit | undefined;
  readonly needs: readonly [name: string, condition: string][];
  readonly job: Step | undefined;
  readonly health: Health | undefined;
  hasStarted: boolean;
}

export class StartOrder {
  private readonly installations: readonly Installation[];
  private readonly members = new Map<string, Member>();

  /** To be made before the first event. After a start from saved disks, the jobs have done their work. */
  constructor(
    engine: Engine,
    { installations, kubelets }: Pick<Pods, 'installations'> & { readonly kubelets: ReadonlyMap<number, Kubelet> },
    jobs: readonly string[],
    isRestored: boolean,
  ) {
    const { world, subject } = engine;
    this.installations = installations;
    for (const machine of world.machines) {
      const isJob = jobs.includes(machine.name);
      if (!isJob && (!subject.servers.includes(machine.id) || subject.isSpare?.(machine.id))) continue;
      const [unit] = installations[machine.id]!.units;
      const { dependsOn = {}, healthCheck = [] } = unit?.image.commands?.container ?? {};
      const kubelet = kubelets.get(machine.id);
      // Pods that exist already start in no order when their nodes boot.
      const needs = kubelet !== undefined && isRestored ? [] : Object.entries(dependsOn);
      const job = isJob ? new Step(`the job ${machine.name}`, unit!) : undefined;
      const check = healthCheck.length === 0 ? undefined : new HealthCheck(unit!, healthCheck);
      const health = isJob ? undefined : kubelet === undefined ? check : healthOf(kubelet);
      this.members.set(machine.name, { machine, unit, needs, job, health, hasStarted: needs.length === 0 });
      if (job !== undefined) {
        job.isDone = isRestored;
        Object.assign(installations[machine.id]!, { units: [] });
        machine.scheduleStart(0);
      } else if (needs.length > 0) unit!.isHeld = true;
    }
    this.requireHealthChecks();
  }

  get hasStartedAll(): boolean {
    return [...this.members.values()].every(({ hasStarted }) => hasStarted);
  }

  /** What is still awaited; '' when all have started, are healthy or have completed. */
  pending(): string {
    for (const [name, { hasStarted, job, health }] of this.members) {
      if (hasStarted && job?.isDone === false) return job.pending;
      if (hasStarted && health?.hasPassed === false) return health.pending(name);
    }
    return this.hasStartedAll ? '' : 'not all services have started';
  }

  poll(): void {
    const due = [...this.members.values()].filter(({ needs }) => needs.every((need) => this.holds(...need)));
    for (const member of due) {
      const { machine, unit, job, health } = member;
      const { kernel } = this.installations[machine.id]!;
      if (kernel === undefined || !machine.isUp) continue;
      member.hasStarted = true;
      if (unit?.isHeld) {
        unit.isHeld = false;
        machine.act(() => kernel.replace(unit));
      }
      job?.poll(kernel);
      health?.poll(kernel);
    }
  }

  private holds(name: string, condition: string): boolean {
    const { hasStarted, health, job } = this.members.get(name)!;
    if (condition === 'started') return hasStarted;
    return condition === 'healthy' ? health!.hasPassed : job!.isDone;
  }

  /** The form of the definition cannot check this, because a health check may come from the image. */
  private requireHealthChecks(): void {
    for (const [waiter, { needs }] of this.members) {
      const unmet = needs.find(([name, condition]) => condition === 'healthy' && !this.members.get(name)!.health);
      if (unmet === undefined) continue;
      throw new UserError(
        `${waiter} waits until ${unmet[0]} is healthy, but ${unmet[0]} has no health check`,
        'give it one, or wait only for its start',
      );
    }
  }
}

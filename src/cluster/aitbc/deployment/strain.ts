import type {} from '../../../platform/host/kubernetes/objects.ts';
import type { Amounts } from '../../../platform/host/runtime.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MINUTE, MS, SECOND, type Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { NEVER } from '../../infrastructure/runtime/tasks.ts';
import { MIB, NEXT_IMAGE } from './charts.ts';
import type { Deployment } from './deployment.ts';

/** Our own round figures: a process under the simulated clients alone, and one request's work. */
const IDLE: Amounts = { milliCpu: 50, bytes: 800 * MIB };
const REQUEST_US: Us = 20 * MS;
const QUEUE_US_MAX: Us = 3 * SECOND;

/** CPU and memory of the processes. Heavy load is not simulated request by request: it is a figure here. */
export class Strain {
  /** Millicores that are asked of an app. Coordinators share them; every chain node has to do all. */
  readonly demand = new Map<string, number>();
  /** By host: the life of a process whose workers all hang. */
  readonly hung = new Map<number, number>();
  /** By host: memory that its process has taken beyond its needs. */
  readonly hoards = new Map<number, number>();
  /** The defects of the next release: from when on it crashes, and what it leaks. */
  crashesUs: Us = NEVER;
  leakBytesPerMinute = 0;
  private readonly world: World;
  private readonly deployment: Deployment;
  private readonly appOn: (machine: Machine) => string;

  constructor(world: World, deployment: Deployment, appOn: Strain['appOn']) {
    this.world = world;
    this.deployment = deployment;
    this.appOn = appOn;
  }

  usage(machine: Machine): Amounts {
    const minutes = (this.world.nowUs - machine.startedUs) / MINUTE;
    const leaked = this.leaks(machine) ? Math.floor(minutes * this.leakBytesPerMinute) : 0;
    const asked = this.asked(machine);
    return {
      milliCpu: asked === 0 ? IDLE.milliCpu : Math.floor(Math.min(asked, this.limit(machine))),
      bytes: IDLE.bytes + leaked + (this.hoards.get(machine.id) ?? 0),
    };
  }

  /** Of its limit; above 1 when more is asked than it can do. */
  utilisation(machine: Machine): number {
    const asked = this.asked(machine);
    return asked === 0 ? 0 : asked / this.limit(machine);
  }

  /** The mean wait of an M/M/1 queue, up to what the listen backlog holds. */
  queueUs(machine: Machine): Us {
    if (this.world.nowUs >= this.crashesUs && this.runsNext(machine)) machine.exit("KeyError: 'RECEIPT_SIGNING_KEY'");
    if (this.hangs(machine)) return NEVER;
    const busy = this.utilisation(machine);
    if (busy > 0.8) machine.reached('cpu-throttled');
    return busy >= 1 ? QUEUE_US_MAX : Math.min(QUEUE_US_MAX, Math.floor((REQUEST_US * busy) / (1 - busy)));
  }

  hangs({ id, incarnation }: Machine): boolean {
    return this.hung.get(id) === incarnation;
  }

  leaks(machine: Machine): boolean {
    return this.leakBytesPerMinute > 0 && this.runsNext(machine);
  }

  private runsNext(machine: Machine): boolean {
    return this.deployment.templateOn(machine)?.image === NEXT_IMAGE;
  }

  private asked(machine: Machine): number {
    const app = this.appOn(machine);
    const demand = this.demand.get(app) ?? 0;
    if (demand === 0 || app !== 'coordinator') return demand;
    const ready = this.deployment.endpoints(app);
    return ready.includes(machine) ? demand / ready.length : 0;
  }

  private limit(machine: Machine): number {
    return this.deployment.templateOn(machine)?.limits.milliCpu ?? 1_000;
  }
}

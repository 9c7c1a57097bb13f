import type { Engine } from '../../engine/engine.ts';
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { ServiceTimes } from '../../plan/result.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { noWrite } from '../checks/progress.ts';
import type { Cluster } from '../run/cluster.ts';
import { MARK } from './terms.ts';

/** Follows a cluster through a scenario: whether it is healthy, how long it gave no service, and how long it took to recover. */
export class Health {
  /** Why the cluster is not healthy, apart from faults that are in effect; '' when it is. */
  lack = 'it has not started';
  /** The last time at which a fault was in effect, or the cluster was healthy. */
  calmFromUs: Us = 0;
  isHealthy = false;
  /** The hosts that have yet to restart for a deployment. */
  readonly deploying = new Set<number>();
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly lackOfPods: () => string;
  private faultUs: Us = 0;
  private disturbedUs: Us = 0;
  private servedUs: Us = 0;
  private heldBackUs: Us = 0;
  /** What was committed when the first write after the disturbance was acknowledged. All nodes must reach that. */
  private committed: number | undefined;
  private outage = { outageUs: 0, outageFromUs: 0 };
  private recoveryUs: Us = 0;

  /** `lackOfPods` says why pods are not ready or not up to date. */
  constructor(engine: Engine, cluster: Cluster, lackOfPods: () => string) {
    this.lackOfPods = lackOfPods;
    this.engine = engine;
    this.cluster = cluster;
  }

  get times(): ServiceTimes {
    return { ...this.outage, recoveryUs: this.isHealthy ? this.recoveryUs : -1 };
  }

  /** A node has stopped, or a fault has begun or ended. */
  disturb(): void {
    this.disturbedUs = this.engine.world.nowUs;
    this.committed = undefined;
    this.isHealthy = false;
  }

  onFault(): void {
    const { world, nemesis, plan } = this.engine;
    this.faultUs = this.calmFromUs = world.nowUs;
    this.disturb();
    if (plan.faults.every(({ label, purpose }) => purpose === 'optional' || nemesis.fired.includes(label)))
      world.mark(MARK.allFaults, -1);
  }

  onAcknowledged({ callUs }: Attempt): void {
    const { world, nemesis } = this.engine;
    this.measureOutage(this.cluster.clients!.writes.at(-2));
    if (callUs > this.disturbedUs) this.committed ??= this.cluster.states?.committed ?? -1;
    if (callUs <= this.faultUs || world.nowUs < this.servedUs + SECOND) return;
    this.servedUs = world.nowUs;
    if (nemesis.firstFiredUs >= 0 && nemesis.activeCount > 0) world.mark(MARK.servedInFault, -1);
    world.mark(MARK.served, -1);
  }

  update(): void {
    const { world, nemesis } = this.engine;
    const hasFault = nemesis.activeCount > 0;
    this.measureOutage(this.cluster.clients!.writes.at(-1));
    this.lack = this.findLack();
    const isHealthy = !hasFault && this.lack === '';
    if (isHealthy && !this.isHealthy) {
      if (nemesis.firstFiredUs >= 0) this.recoveryUs = Math.max(this.recoveryUs, world.nowUs - this.calmFromUs);
      for (const each of this.cluster.monitors) each.onHealthy?.();
      world.mark(MARK.healthy, -1);
    }
    this.isHealthy = isHealthy;
    // A power cut that waits for an acknowledged write is no reason for the lack of one.
    const awaitsWrite = nemesis.activeCount === 1 && this.cluster.powerCut?.isWaiting && this.committed === undefined;
    if ((hasFault && !awaitsWrite) || isHealthy) this.calmFromUs = world.nowUs;
  }

  private measureOutage(lastWrite: Attempt | undefined): void {
    const { world, nemesis } = this.engine;
    if (this.cluster.clients!.areHeldBack) this.heldBackUs = world.nowUs;
    const fromUs = Math.max(nemesis.firstFiredUs, this.heldBackUs, lastWrite?.returnUs ?? 0);
    if (nemesis.firstFiredUs >= 0 && world.nowUs - fromUs > this.outage.outageUs)
      this.outage = { outageUs: world.nowUs - fromUs, outageFromUs: fromUs };
  }

  private findLack(): string {
    const { cluster, committed } = this;
    const nodes = cluster.nodes.filter(({ id }) => !cluster.isExcused(id));
    const down = nodes.find(({ id, isUp }) => !isUp || this.deploying.has(id));
    if (down !== undefined && down.supervisor.heldAfter === down.incarnation)
      return `no step has started ${down.name} on its new machine`;
    if (down !== undefined) return `${down.name} ${down.isUp ? 'has not restarted' : 'is down'}`;
    const ofPods = this.lackOfPods();
    if (ofPods !== '') return ofPods;
    if (committed === undefined) return noWrite(cluster.clients!.lastError);
    return cluster.states?.disagreement(nodes, committed) ?? '';
  }
}

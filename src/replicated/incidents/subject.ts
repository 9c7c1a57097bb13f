import { heal } from '../../engine/liveness.ts';
import type { IncidentLog, Operations } from '../../engine/operations.ts';
import { INCIDENTS } from '../../plan/incident-names.ts';
import { hasOperatorOnCall } from '../../plan/on-call.ts';
import { HOLD_FOR_DELETE, OBJECT_DELETED } from '../../plan/requests.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { RELEASE_FAULT } from '../../runbooks/oncall/fault-kinds.ts';
import { ScenarioSubject } from '../../runbooks/subject.ts';
import type { IoEvent } from '../../sim/events.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { DISK_ERRORS } from '../../system/definition/definition.ts';
import { maintenanceOf } from '../../system/definition/hosts.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { killsInCall } from '../../system/faults/call-kinds.ts';
import { NOT_HEALTHY } from '../checks/progress.ts';
import { REPLACED } from '../members/lost-nodes.ts';
import type { Cluster } from '../run/cluster.ts';
import { limitsOfSize } from '../run/small-clusters.ts';
import { ApprovedLoss, lossText } from './approved-loss.ts';
import { Health } from './health.ts';
import { MaintenanceFaults } from './maintenance-faults.ts';
import { QuorumChecks } from './quorum.ts';
import { Survivors } from './survivors.ts';
import {
  CLUSTER_MARKS,
  gapsOf,
  NEEDS_QUORUM,
  QUORUM_SERVES,
  shortBurstText,
  tolerancesOf,
  WITHOUT_COLLECTOR,
  WITHOUT_QUORUM,
} from './terms.ts';
import { WriteFaults } from './write-faults.ts';

const LOOK_US = 50 * MS;
/** A relapse shows in the workload at once, so a repaired cluster is watched only briefly. */
const WATCH_US = 2 * SECOND;
const FROM_SAVED_DISKS =
  'A run that begins from saved disks does not show that the files of the first boot survive. The seeds 8, 16 and so on make that boot.';

/** A run of a scenario on a system with a workload. The workload and the nodes' states say when it has recovered. */
export class ClusterSubject extends ScenarioSubject {
  declare cluster: Cluster;
  protected override readonly steadyUs: Us = 0;
  protected override readonly settleUs: Us = 0;
  protected override readonly watchUs = WATCH_US;
  private health!: Health;
  private quorum!: QuorumChecks;
  private writeFaults!: WriteFaults;
  private maintenance!: MaintenanceFaults;
  private approved!: ApprovedLoss;
  private survivors: Survivors | undefined;
  private hasResolved = false;

  override operate(log: IncidentLog): Operations {
    const operations = super.operate(log);
    this.approved = new ApprovedLoss(this.engine, operations.acts ?? [], log.commands);
    return {
      ...operations,
      reach: {
        ...operations.reach,
        environment: (host) => ({ ...operations.reach.environment?.(host), ...this.survivors?.variables }),
      },
      // These report by themselves. They are listed so that a result names them as checked.
      properties: [...this.quorumProperties, 'INV-WORKLOAD'].map((id) => ({ id })),
      isUp: () => this.health.isHealthy,
      holds: (condition) =>
        condition === 'quorum-lost' ? this.quorum.isLost : this.cluster.members.asked.some(({ isUp }) => !isUp),
      marks: () => [...operations.marks!(), ...CLUSTER_MARKS],
      restsOn: () => [...operations.restsOn!(), ...this.unchecked()],
      finish: () => {
        const loss = this.approved.find();
        if (loss !== undefined) this.cluster.clients!.giveUp(loss);
        operations.finish!();
      },
      serviceTimes: () => ({ ...this.health.times, ...(!this.isUnattended && { recoveryUs: -1 }) }),
      ...(this.isUnattended && { runUnattended: () => this.runUnattended() }),
    };
  }

  override start(): void {
    const { engine } = this;
    super.start();
    Object.assign(this.surface, { primaryHost: () => this.leader });
    this.health = new Health(engine, this.cluster, () => this.lackOfPods());
    this.quorum = new QuorumChecks(
      engine,
      this.cluster,
      tolerancesOf(this.prepared.definition).outageMs * MS,
      this.quorumProperties,
      (host) => this.pods.kubelets.get(host)?.isOnDuty ?? true,
    );
    if (engine.plan.faults.some(({ kind }) => kind === REPLACED)) this.survivors = new Survivors(engine, this.cluster);
    this.writeFaults = new WriteFaults(engine, this.kernels);
    this.maintenance = new MaintenanceFaults(
      engine,
      this.cluster,
      this.kernels,
      maintenanceOf(this.prepared.definition),
    );
    this.faults.calls.afterSync = (host) => this.writeFaults.afterSync(host);
    engine.nemesis.fireListeners.push((fault, hosts) => {
      if (fault.kind === RELEASE_FAULT.kind && !this.pods.kubelets.has(hosts[0]!)) this.health.deploying.add(hosts[0]!);
      this.health.onFault();
      // It has no duration, so it would keep the cluster from ever counting as healthy.
      if (killsInCall(fault.kind)) engine.mend(fault.label);
    });
    engine.nemesis.endListeners.push(() => {
      if (this.isFinishing) return;
      this.health.disturb();
      this.quorum.update();
    });
    engine.repeat(LOOK_US, () => {
      if (!this.isFinishing) this.observeNodes();
      return LOOK_US;
    });
  }

  /** Faults wait for the cluster to become healthy, and have not heard of that during the boot. */
  afterBoot(): void {
    this.health.disturb();
  }

  override onMark(mark: string, host: number, event?: IoEvent): void {
    super.onMark(mark, host, event);
    if (this.isFinishing) return;
    this.maintenance.onMark(mark, host);
    if (mark.startsWith('operator:')) this.survivors?.onStep();
    if (mark === 'file-changed') this.writeFaults.onWrite(host);
    if (mark !== MOMENTS.acknowledgement) return;
    const write = this.cluster.clients!.writes.at(-1)!;
    this.health.onAcknowledged(write);
    this.quorum.onAcknowledged(write);
  }

  override onStop(machine: Machine, cause: StopCause): void {
    super.onStop(machine, cause);
    if (this.isFinishing || !this.cluster.nodes.includes(machine)) return;
    this.health.disturb();
    // `shell` and `runbook` on a healthy cluster have no scenario that could announce a restore.
    const { budget, faults } = this.engine.plan;
    const mayBeRestored = budget === 'declared-loss' || faults.length === 0;
    if (mayBeRestored && !this.cluster.members.voters.some(({ isUp }) => isUp)) this.cluster.states?.forgetTerms();
  }

  protected override boot(machine: Machine): Kernel {
    const { asked } = this.cluster.members;
    const isCold = asked.includes(machine) && asked.every((node) => node === machine || !node.isUp);
    if (isCold && !this.isFinishing) this.approved.coldStartsUs.push(this.world.nowUs);
    this.health.deploying.delete(machine.id);
    return super.boot(machine);
  }

  /** Where nobody comes to reset a failed unit, a node is restarted for as long as it takes. */
  protected override get isInService(): boolean {
    return !this.isUnattended && super.isInService;
  }

  protected override mayCrash(host: number): boolean {
    return !this.isUnattended && super.mayCrash(host);
  }

  /** The process of a node whose recovery fails again and again is up most of the time. */
  protected override lacks(host: number): string {
    const upUs = this.world.nowUs - this.machine(host).startedUs;
    const isFlapping = this.installations[host]!.units.some((unit) => upUs < this.crashes.recoveryBoundUs(unit));
    return this.isFinishing && isFlapping ? 'fails again and again' : super.lacks(host);
  }

  /** A person's mistake may have done anything, such as deleting a backup. */
  protected override looksWell(): boolean {
    const { plan, nemesis } = this.engine;
    const hasMistake = plan.faults.some(
      ({ kind, label }) => kind === 'operator.mistake' && nemesis.fired.includes(label),
    );
    return this.health.isHealthy && !hasMistake;
  }

  protected override lack(): string {
    // Only a write that began after the operator's last step shows that the steps have worked.
    if (!this.hasResolved) this.health.disturb();
    this.hasResolved = true;
    this.health.update();
    return this.health.lack || super.lack();
  }

  private lackOfPods(): string {
    return this.pods.kubelets.size === 0 ? '' : this.pendingPods(this.servers) || (this.onCall.platform.lack?.() ?? '');
  }

  private unchecked(): string[] {
    const loss = this.approved.find();
    const skipsQuorum =
      this.definition.writesNeedQuorum === false && this.engine.plan.properties.includes(NEEDS_QUORUM);
    const workload = this.definition.workload!;
    const isUsualBurst =
      this.engine.plan.scenario === 'lagging-follower' && this.definition.given.workload?.burstMax === undefined;
    const lacksCollector =
      this.engine.plan.faults.some(({ kind }) => kind === HOLD_FOR_DELETE) && !this.world.marks.has(OBJECT_DELETED);
    return [
      ...gapsOf(this.cluster.states),
      ...(INCIDENTS.has(this.engine.plan.scenario) ? limitsOfSize(this.definition) : []),
      ...(isUsualBurst ? [shortBurstText(workload.burstMax)] : []),
      ...(this.startup?.isRestored ? [FROM_SAVED_DISKS] : []),
      ...(skipsQuorum ? [WITHOUT_QUORUM] : []),
      ...(lacksCollector ? [WITHOUT_COLLECTOR] : []),
      ...(loss ? [lossText(loss)] : []),
      ...(this.survivors?.notes ?? []),
    ];
  }

  private get quorumProperties(): string[] {
    const promised = this.definition.writesNeedQuorum === false ? [QUORUM_SERVES] : [NEEDS_QUORUM, QUORUM_SERVES];
    return promised.filter((id) => this.engine.plan.properties.includes(id));
  }

  private get leader(): number {
    const { states, clients } = this.cluster;
    if (states?.has('role')) return states.leader;
    return this.world.machine(clients!.writes.at(-1)?.node ?? '')?.id ?? -1;
  }

  private get isUnattended(): boolean {
    const { plan } = this.engine;
    return !hasOperatorOnCall(plan) && plan.alerts?.mustFire.length === 0;
  }

  /** A disk error without an end would keep the cluster from counting as healthy, although it cannot hit again. */
  private endSpentErrors(): void {
    for (const { fault, hosts } of this.engine.nemesis.inForce) {
      const { kind, label, durationUs, endsOn } = fault;
      if (durationUs > 0 || endsOn !== undefined || !DISK_ERRORS.some((each) => each === kind)) continue;
      if (!hosts.some((host) => this.machine(host).disk.faults.isArmed(label))) this.engine.mend(label);
    }
  }

  private observeNodes(): void {
    this.endSpentErrors();
    this.maintenance.update();
    this.survivors?.observe();
    this.quorum.update();
    this.health.update();
  }

  /** Runs until all faults are over and the cluster has recovered. It has `recovered.within` for that after each of them. */
  private runUnattended(): void {
    const { engine, world, health, cluster } = this;
    const { plan, nemesis } = engine;
    const limitUs = (): Us => (nemesis.firstFiredUs < 0 ? this.bootUs + this.restUsMax : plan.mttrUs || this.restUsMax);
    const { putOff } = this.evidence.exits;
    const isStuck = (): boolean =>
      world.nowUs - Math.max(health.calmFromUs, this.pods.excusedUntilUs, putOff.restartedUs) > limitUs();
    const isOptional = (label: string): boolean =>
      this.engine.plan.faults.some((fault) => fault.label === label && fault.purpose === 'optional');
    const isOver = (): boolean =>
      health.isHealthy && nemesis.due.every((label) => isOptional(label) || nemesis.fired.includes(label));
    const times = plan.faults.map(({ trigger }) => nemesis.originUs + (trigger.kind === 'at' ? trigger.atUs : 0));
    const latestUs = Math.max(nemesis.originUs, world.nowUs, ...times);
    if (!engine.advanceUntil(() => isOver() || isStuck(), LOOK_US, latestUs + plan.faultPhaseUs) && engine.running) {
      heal(engine);
      engine.advanceUntil(() => health.isHealthy || isStuck(), LOOK_US, Infinity);
    }
    if (engine.running) cluster.clients!.check();
    if (engine.running && !health.isHealthy) cluster.demands.checkAdapter?.(true);
    if (!engine.running || health.isHealthy) return;
    engine.report('INV-RECOVERS', NOT_HEALTHY.site, {
      waitedUs: limitUs(),
      pending: health.lack,
      ...this.complaintOf(this.servers),
    });
  }
}

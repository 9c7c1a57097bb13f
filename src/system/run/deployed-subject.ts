import { factsIn } from '../../plan/facts/fact-log.ts';
import { plantedIn } from '../../plan/planted.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { firstItem, itemAt } from '../../sim/invariant.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { equipHosts } from '../boot/hardware.ts';
import type { Baseline } from '../planner/draw.ts';
import { PodAddresses } from '../pods/addresses.ts';
import { ContainerNames } from '../pods/names.ts';
import { API_CALL, obstaclesIn, WITHOUT_API } from '../pods/obstacles.ts';
import { Pods } from '../pods/pods.ts';
import { besideEntry } from '../programs/files.ts';
import { accountForPrograms } from './account.ts';
import { OldDisks } from './old-disks.ts';
import type { RunParts } from './parts.ts';
import { ProgramsSubject } from './programs-subject.ts';
import type { ClusterRun } from './replication.ts';
import { emptySharedMemory } from './shared-memory.ts';

/** A program that exits so soon after a call of the API has probably given up because of it. */
const GIVING_UP_US = SECOND;

/** A run of programs whose hosts are as they are deployed: with their addresses, their disks, their further names and their pods. */
export class DeployedSubject extends ProgramsSubject {
  readonly names: ContainerNames;
  protected readonly pods: Pods;
  private readonly programsByHost: RunParts['hosts'];
  private readonly outsideHosts: RunParts['outside'];
  private readonly withoutPower = new Set<number>();
  private oldDisks: OldDisks | undefined;
  /** By host: when it last called Kubernetes' API. */
  private readonly apiCallUs = new Map<number, Us>();

  constructor(...parts: ConstructorParameters<typeof ProgramsSubject>) {
    super(...parts);
    const [engine, , { hosts, outside }, baseline] = parts;
    const { world } = this;
    this.programsByHost = hosts;
    this.outsideHosts = outside;
    equipHosts(world, hosts);
    accountForPrograms(this, this.realServers.faults.targets.values(), baseline?.exposed);
    this.pods = new Pods(engine, world, this.installations);
    const addresses = new PodAddresses(engine, world, this.pods, (host, untilUs) => {
      this.faults.failedLookupUs[host] = untilUs;
    });
    this.restUsMax += this.pods.allowanceUs(this.upgrades);
    this.names = new ContainerNames(world, this.pods, addresses, (host) => {
      this.apiCallUs.set(host, world.nowUs);
      factsIn(world).flags.add('hasCalledKubernetes');
      this.unsupported(API_CALL, 'a pod');
    });
    if (this.startup !== undefined) this.startup.kubelets = this.pods.kubelets;
  }

  override get baseline(): Baseline {
    const routineEnds = [...this.crashes.learnedEnds];
    return { ...super.baseline, ...(routineEnds.length > 0 && { routineEnds }) };
  }

  override start(): void {
    super.start();
    this.pods.start();
    if (plantedIn(this.engine.plan) !== 'old-disks') return;
    this.oldDisks = new OldDisks(this.engine, this.installations, (savedUs) => this.cluster?.onOldDisks(savedUs));
    this.oldDisks.saveWhen(
      [...this.servers, ...this.outside.keys()],
      () => !this.isBooting && (this.cluster?.clients?.writes.length ?? 0) > 0,
    );
  }

  isAdapter(host: number): boolean {
    return this.cluster?.clients?.on(host) !== undefined;
  }

  override onStop(machine: Machine, cause: StopCause): void {
    super.onStop(machine, cause);
    if (cause === 'power-loss' && this.lastRestart !== 'kill') this.withoutPower.add(machine.id);
    // The data of a log may be on an outside host, so the canary takes that back too.
    if (this.oldDisks === undefined || this.lastRestart === undefined || machine.id !== this.servers.at(-1)) return;
    for (const { machine: outside } of this.outside.values()) {
      outside.powerLoss('epilogue', 'mix');
      outside.powerOn(0);
    }
  }

  override guarded<Ending>(drive: () => Ending, looping?: Ending): Ending {
    try {
      return super.guarded(drive, looping);
    } catch (error) {
      const obstacles = obstaclesIn(factsIn(this.world));
      if (!(error instanceof UserError) || error.diagnosis?.code === 'needs-kubernetes-api' || obstacles.length === 0)
        throw error;
      throw new UserError([error.problem, ...obstacles].join('\n'), error.remedy, error.diagnosis);
    }
  }

  override failed(host: number, unit: Unit, code: number): void {
    const { nowUs } = this.world;
    if (nowUs - (this.apiCallUs.get(host) ?? -Infinity) < GIVING_UP_US && this.engine.nemesis.firstFiredUs < 0)
      this.diedOf(host, `a pod: ${API_CALL} is not simulated, and the program then exited with ${code}`, WITHOUT_API, {
        code: 'needs-kubernetes-api',
      });
    super.failed(host, unit, code);
  }

  override quiet(): void {
    super.quiet();
    this.forgiveCrashes();
  }

  forgiveCrashes(): void {
    this.pods.onHealed();
  }

  override pending(hosts: readonly number[]): string {
    return super.pending(hosts) || this.pendingPods(hosts);
  }

  override route(name: string): number | undefined {
    return super.route(name) ?? this.names.route(name);
  }

  protected pendingPods(hosts: readonly number[]): string {
    const isSpare = (host: number): boolean => this.definition.spares?.includes(this.machine(host).name) === true;
    return this.pods.pending(hosts, (host) => this.servers.includes(host) && !this.mayBeDown(host) && !isSpare(host));
  }

  protected override resetDisk(machine: Machine, programs = this.programsByHost[machine.id] ?? []): void {
    const { id, disk } = machine;
    for (const file of disk.files()) disk.removeFile(file);
    const given = programs.flatMap(({ given, image }) => [...besideEntry(given, image), ...given]);
    Object.assign(this.installations[id]!, { inodes: this.fill(id, given) });
  }

  protected override extendCommand(...[{ id }, args, env]: Parameters<ClusterRun['extendCommand']>): void {
    const unit = firstItem(itemAt(this.installations, id).units);
    Object.assign(unit, { args: [...unit.args, ...args], env: { ...unit.env, ...env } });
  }

  protected override boot(machine: Machine): Kernel {
    if (this.lastRestart !== undefined) this.oldDisks?.putBack(machine);
    if (this.withoutPower.delete(machine.id))
      emptySharedMemory(this.world, machine, this.programsByHost[machine.id] ?? []);
    const run = this.outside.get(machine.id);
    const front = run && this.outsideHosts!.front(this.world, run, this.installations[machine.id]!, this);
    if (front !== undefined) return (this.kernels[machine.id] = front);
    if (!this.pods.kubelets.has(machine.id)) return super.boot(machine);
    return (this.kernels[machine.id] = this.pods.boot(machine, this.startup?.contextOf(machine, this) ?? this));
  }
}

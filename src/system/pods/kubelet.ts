/** Runs the containers of the pod on one host. The controllers and `kubectl` in src/platform/host/kubernetes act on whole pods. */
import type { Engine } from '../../engine/engine.ts';
import { NODE_SILENT_US } from '../../platform/host/kubernetes/timing.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { companionsOf, GRACE_SECONDS, POD_REPLACED, type Pod, type PodContainer as Spec } from '../definition/pods.ts';
import { podIn } from '../programs/pods.ts';
import { PodContainer, type PodHost, type Role } from './container.ts';
import { PodKernel, type PodSupervisor } from './pod-kernel.ts';
import { awaitedUs, passingUs } from './probe.ts';

/** From the end of a deleted pod to the start of the next. Our own figure. */
const RECREATION_US = SECOND;

export const kubeletOf = (kernel: Kernel | undefined): Kubelet | undefined =>
  kernel instanceof PodKernel && kernel.kubelet instanceof Kubelet ? kernel.kubelet : undefined;

/** Gives each new pod of a host another address. */
interface Mover {
  /** For how long the name server may still give what was true before. */
  readonly cacheUs: Us;
  onGone(): void;
  onBack(): void;
}

export class Kubelet implements PodSupervisor, PodHost {
  readonly machine: Machine;
  readonly spec: Pod;
  readonly graceUs: Us;
  /** The time that the probes of a healthy pod may take to pass. */
  readonly passingUs: Us;
  /** Until then the pod may be unready only because a fault or a deletion has made it wait. */
  excusedUntilUs: Us = 0;
  /** What the next pod runs. */
  nextImage: Image | undefined;
  /** In a set with `OrderedReady`, the pods with lower ordinals. */
  predecessors: readonly Kubelet[] = [];
  onEvent: ((reason: string, text: string) => void) | undefined;
  mover: Mover | undefined;
  deletions = 0;
  private readonly engine: Engine;
  private main: Unit;
  private kernel: PodKernel | undefined;
  private boot: Machine['boot'] | undefined;
  /** Empty while there is no pod. */
  private containers: PodContainer[] = [];
  private deletion: { readonly killUs: Us; andThen: () => void } | undefined;
  private createsUs: Us = Infinity;
  private readySinceUs: Us = Infinity;
  private silentFromUs: Us = 0;
  private namedFromUs: Us = 0;
  /** Whether a pod was deleted, and none has been ready since. */
  private isBeingReplaced = false;

  constructor(engine: Engine, machine: Machine, main: Unit, spec: Pod) {
    this.engine = engine;
    this.machine = machine;
    this.main = main;
    this.spec = spec;
    this.graceUs = (spec.graceSeconds ?? GRACE_SECONDS) * SECOND;
    const waits = [spec, ...companionsOf(spec)].map(
      (each) => passingUs(each.startupProbe) + Math.max(passingUs(each.readinessProbe), awaitedUs(each.livenessProbe)),
    );
    this.passingUs = Math.max(...waits) + this.minReadyUs;
  }

  get exists(): boolean {
    return this.containers.length > 0;
  }

  get isWorking(): boolean {
    return this.deletion === undefined && this.containers.some(({ life }) => life !== undefined);
  }

  /** As the control plane sees it. It does not hear at once that a node has lost power. */
  get isReady(): boolean {
    return this.readySinceUs <= this.nowUs && (this.machine.isUp || this.nowUs < this.silentFromUs + NODE_SILENT_US);
  }

  /** Whether a rollout may go on. */
  get isAvailable(): boolean {
    return this.seemsAvailable && this.machine.isUp;
  }

  /** Whether no answer about an earlier pod is cached any more. */
  get isFoundByName(): boolean {
    return this.exists && this.nowUs >= this.namedFromUs;
  }

  /** Whether the node can be asked to work. A new one has the time of its probes, because peers may not find it before. */
  get isOnDuty(): boolean {
    const { life } = this.containers.find(({ role }) => role === 'main') ?? {};
    if (life === undefined || life.stopping !== undefined || !this.isFoundByName) return false;
    return this.isReady || this.nowUs >= life.startedUs + this.passingUs;
  }

  get restarts(): number {
    return this.containers.reduce((sum, { restarts }) => sum + restarts, 0);
  }

  /** Why the pod is not at work; '' when it is. */
  lack(): string {
    if (this.deletion !== undefined) return 'it is being deleted';
    if (this.exists) return this.containers.map((each) => each.lack(this.nowUs)).find(Boolean) ?? '';
    const name = this.awaited?.machine.name;
    return `it has not been created${name ? `, because with OrderedReady it waits until ${name} is ready` : ''}`;
  }

  /** In a deletion, helpers get SIGTERM last, in the opposite order of their starts. Their `preStop` hooks do not wait. */
  isTurnToEnd(container: PodContainer): boolean {
    if (container.role !== 'helper' || this.deletion === undefined) return true;
    return this.containers.findLast(({ life }) => life !== undefined) === container;
  }

  note(reason: string, text: string): void {
    this.machine.traceLine('kubelet', text, { type: 'kubelet' });
    this.onEvent?.(reason, text);
  }

  attach(kernel: PodKernel): void {
    const [main] = kernel.units;
    this.kernel = kernel;
    if (this.exists && this.boot !== kernel.boot) this.create(false);
    // The unit of a job is not among those of its host, and comes with `recreate`.
    else if (!this.exists && main !== undefined && !main.isHeld) this.create(true);
    this.step(kernel);
  }

  detach(): void {
    const { stopCause } = this.machine;
    this.kernel = undefined;
    this.silentFromUs = this.nowUs;
    if (stopCause !== 'power-loss') this.readySinceUs = Infinity;
    for (const each of this.containers) each.ended(this.nowUs);
    if (this.deletion !== undefined || stopCause === 'stop') this.forgetPod();
    this.excuse(Math.max(this.nowUs, ...this.containers.map(({ dueUs }) => dueUs)));
  }

  /** The next start of the host makes a new pod. */
  forgetPod(): void {
    if (this.exists) {
      this.deletions++;
      this.isBeingReplaced = true;
      this.mover?.onGone();
    }
    this.clear();
  }

  private clear(): void {
    this.containers = [];
    this.deletion = undefined;
    this.readySinceUs = this.createsUs = Infinity;
  }

  poll(): void {
    const { kernel, machine } = this;
    if (kernel === undefined) return;
    if (machine.paused) this.step(kernel);
    else kernel.act(() => this.step(kernel));
  }

  ended(unit: Unit, code: number): void {
    const container = this.containers.find(({ life }) => life?.unit === unit)!;
    const wasAsked = container.life!.stopping !== undefined;
    container.ended(this.nowUs, code);
    if (container.role !== 'init') this.readySinceUs = Infinity;
    if (this.engine.nemesis.activeCount > 0) this.excuse(container.dueUs);
    if (container.dueUs > this.nowUs && !container.hasCompleted && this.deletion === undefined)
      this.note(
        'BackOff',
        `waits ${(container.dueUs - this.nowUs) / SECOND} s before it starts ${unit.image.name} again`,
      );
    if (container.role !== 'main') return;
    const isLast = unit.restart === 'no' && this.deletion === undefined;
    unit.exitCode = wasAsked && !isLast ? null : code;
    if (code !== 0 && !wasAsked) this.kernel!.around.failed(this.machine.id, unit, code);
    if (isLast) this.remove(() => {});
  }

  recreate(main = this.main): void {
    this.main = main;
    main.exitCode = null;
    if (this.exists)
      this.remove(() => {
        this.createsUs = this.nowUs + RECREATION_US;
      });
    else this.createsUs = this.nowUs;
  }

  restart(unit: Unit): void {
    const container = this.containers.find(({ life }) => life?.unit === unit);
    container?.stop(this.nowUs + this.graceUs, 'it has printed a line of logLines.restart');
  }

  /** Deletes the pod in order. `andThen` is called when all its containers have ended. */
  remove(andThen: () => void): void {
    this.deletion = { killUs: this.deletion?.killUs ?? this.nowUs + this.graceUs, andThen };
    this.readySinceUs = this.createsUs = Infinity;
    this.excuse(this.deletion.killUs);
  }

  /** To wait for a back-off that faults have caused would only make the run longer. */
  forgetDeaths(): void {
    for (const each of this.containers) each.forgetDeaths();
  }

  private get nowUs(): Us {
    return this.engine.world.nowUs;
  }

  private get minReadyUs(): Us {
    return (this.spec.set?.minReadySeconds ?? 0) * SECOND;
  }

  private get seemsAvailable(): boolean {
    return this.isReady && this.nowUs >= this.readySinceUs + this.minReadyUs;
  }

  /** The pod for which the set's controller waits before it makes this one. */
  private get awaited(): Kubelet | undefined {
    return this.predecessors.find((each) => !each.seemsAvailable);
  }

  private excuse(startsUs: Us): void {
    this.excusedUntilUs = Math.max(this.excusedUntilUs, startsUs + this.passingUs);
  }

  /** After a boot of its node, a pod begins again with its init containers, and keeps its volumes. */
  private create(isNewPod: boolean): void {
    const { main, kernel } = this;
    if (isNewPod) main.image = this.nextImage ?? main.image;
    const pod = podIn(main.image)!;
    const { initContainers = [], sidecars = [] } = pod.spec;
    const companion = (spec: Spec, role: Role): PodContainer => {
      const image = Object.create(main.image, {
        name: { value: spec.name },
        commands: { value: pod.commands.get(spec.name) },
      });
      // Its end is no finding, because the kubelet starts it again. A pod whose containers keep failing is one.
      const unit = { ...main, image, env: spec.env ?? {}, args: [], restart: 'always', isService: false } as const;
      return new PodContainer(spec, role, () => ({ ...unit, lives: 0, exitCode: null }), this);
    };
    this.clear();
    if (isNewPod && this.deletions > 0 && this.mover !== undefined) {
      this.mover.onBack();
      this.namedFromUs = this.nowUs + this.mover.cacheUs;
      this.excuse(this.namedFromUs);
    }
    this.boot = kernel!.boot;
    pod.mountVolumes(kernel!, isNewPod);
    this.containers = [
      ...initContainers.map((spec) => companion(spec, spec.keepsRunning ? 'helper' : 'init')),
      ...sidecars.filter(({ startsFirst }) => startsFirst).map((spec) => companion(spec, 'sidecar')),
      new PodContainer(pod.spec, 'main', () => main, this),
      ...sidecars.filter(({ startsFirst }) => !startsFirst).map((spec) => companion(spec, 'sidecar')),
    ];
  }

  private step(kernel: PodKernel): void {
    const { nowUs } = this;
    const isFree = !this.machine.paused;
    if (isFree && nowUs >= this.createsUs) {
      if (this.awaited === undefined) this.create(true);
      else if (this.engine.nemesis.activeCount > 0) this.excuse(nowUs);
    }
    if (this.deletion !== undefined) this.goOnDeleting(this.deletion);
    else if (isFree) this.startDue(kernel);
    for (const each of this.containers) if (this.kernel === kernel) each.poll(kernel);
    const isReady =
      this.exists && this.containers.every((each) => each.hasCompleted || (each.role !== 'init' && each.isReady));
    this.readySinceUs = isReady && this.deletion === undefined ? Math.min(this.readySinceUs, nowUs) : Infinity;
    if (!this.isBeingReplaced || !this.isAvailable) return;
    this.isBeingReplaced = false;
    this.engine.nemesis.onMark(POD_REPLACED, this.machine.id);
  }

  /** Each init container waits for the one before it. Once the others have run, a helper that restarts holds nothing up. */
  private startDue(kernel: PodKernel): void {
    const isInitialised = this.containers.some(({ role, life, restarts }) => role === 'main' && (life || restarts > 0));
    for (const each of this.containers) {
      if (each.hasCompleted) continue;
      if (each.life === undefined && this.nowUs >= each.dueUs && this.kernel === kernel) each.start(kernel);
      const isAwaitedHelper = each.role === 'helper' && !each.hasStarted && !isInitialised;
      if (each.role === 'init' || isAwaitedHelper || each.isInPostStart) return;
    }
  }

  private goOnDeleting({ killUs, andThen }: NonNullable<Kubelet['deletion']>): void {
    const running = this.containers.filter(({ life }) => life !== undefined);
    for (const each of running) each.stop(killUs, 'its pod was deleted');
    if (running.length > 0) return;
    this.forgetPod();
    andThen();
  }
}

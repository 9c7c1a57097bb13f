/** One container of a pod over all its starts: its probes, its hooks, its grace period and its back-off. */
import { BACKOFF_FORGET_US, backOffUs } from '../../platform/host/kubernetes/timing.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { Lifecycle, PodAction } from '../definition/pods.ts';
import { type Attempt, begin } from './actions.ts';
import type { PodKernel } from './pod-kernel.ts';
import { awaitedUs, Probe } from './probe.ts';

/** Even when `preStop` has used up the grace period, SIGKILL comes only so long after SIGTERM. */
const GRACE_US_MIN = 2 * SECOND;

/** An `init` container runs to its end. A `helper` is an init container that keeps running. */
export type Role = 'init' | 'helper' | 'main' | 'sidecar';

export interface PodHost {
  readonly graceUs: Us;
  note(reason: string, text: string): void;
  /** Whether the containers that must end before this one have ended. */
  isTurnToEnd(container: PodContainer): boolean;
}

interface Life {
  readonly unit: Unit;
  readonly startedUs: Us;
  readonly startup: Probe | undefined;
  readonly liveness: Probe | undefined;
  readonly readiness: Probe | undefined;
  postStart: Attempt | undefined;
  stopping?: { killUs: Us; step: 'asked' | 'hook' | 'signalled' | 'killed'; preStop?: Attempt };
}

export class PodContainer {
  readonly role: Role;
  /** Undefined while it does not run. */
  life: Life | undefined;
  hasCompleted = false;
  restarts = 0;
  /** The end of its back-off. */
  dueUs: Us = 0;
  private deaths = 0;
  /** Why its last life was ended, or has ended. */
  private lastEnd = '';
  private readonly spec: Lifecycle;
  private readonly unitOf: () => Unit;
  private readonly pod: PodHost;

  constructor(spec: Lifecycle, role: Role, unitOf: () => Unit, pod: PodHost) {
    this.spec = spec;
    this.role = role;
    this.unitOf = unitOf;
    this.pod = pod;
  }

  /** Whether its `postStart` and its startup probe are over. */
  get hasStarted(): boolean {
    const { life } = this;
    return life !== undefined && life.postStart === undefined && (life.startup?.passes ?? !life.startup);
  }

  /** The kubelet starts the next container of the pod only after this hook. */
  get isInPostStart(): boolean {
    return this.life?.postStart !== undefined && this.life.stopping === undefined;
  }

  get isReady(): boolean {
    const readiness = this.life?.readiness;
    return this.hasStarted && (readiness?.passes ?? !readiness);
  }

  /** Why it is not at work; '' when it is. */
  lack(nowUs: Us): string {
    const problem = this.problem(nowUs);
    const earlier = this.lastEnd === '' ? '' : `; at its last end, ${this.lastEnd}`;
    return problem && `the container ${this.spec.name} ${problem}${earlier}`;
  }

  start(kernel: PodKernel): void {
    const { startupProbe, livenessProbe, readinessProbe, postStart } = this.spec;
    const startedUs = kernel.world.nowUs;
    const [startup, liveness, readiness] = [startupProbe, livenessProbe, readinessProbe].map(
      (probe) => probe && new Probe(probe, startedUs),
    );
    const unit = this.unitOf();
    const life: Life = { unit, startedUs, startup, liveness, readiness, postStart: undefined };
    this.life = life;
    if (this.role !== 'main') this.pod.note('Started', `starts the container ${this.spec.name}`);
    kernel.run(unit);
    if (postStart !== undefined && this.life === life) life.postStart = begin(kernel, unit, postStart, 'lifecycle');
  }

  /** Begins to stop it. An earlier deadline stays. */
  stop(killUs: Us, why: string): void {
    const { life } = this;
    if (life === undefined || life.stopping !== undefined) return;
    life.stopping = { killUs, step: 'asked' };
    for (const probe of [life.startup, life.liveness]) probe?.cancel();
    this.lastEnd = why;
    this.pod.note('Killing', `stops the container ${this.spec.name}, because ${why}`);
  }

  /** One look of the kubelet. While the host's programs are paused, probes fail and nothing can be started. */
  poll(kernel: PodKernel): void {
    const { life } = this;
    if (life === undefined) return;
    const { nowUs } = kernel.world;
    const act = kernel.machine.paused ? undefined : (action: PodAction) => begin(kernel, life.unit, action, 'probe');
    if (this.hasStarted) life.readiness?.poll(nowUs, act);
    if (life.stopping !== undefined) {
      this.goOnStopping(kernel, life, life.stopping);
      return;
    }
    const failure = life.postStart?.outcome();
    if (failure) this.stop(nowUs + this.pod.graceUs, `its postStart hook ${failure}`);
    if (failure === '') life.postStart = undefined;
    if (life.postStart !== undefined) return;
    const [kind, probe] = this.hasStarted ? ['liveness', life.liveness] : ['startup', life.startup];
    probe?.poll(nowUs, act);
    if (probe?.passes !== false) return;
    const seconds = probe.spec.terminationGracePeriodSeconds;
    this.stop(
      nowUs + (seconds === undefined ? this.pod.graceUs : seconds * SECOND),
      `its ${kind} probe ${probe.failure}`,
    );
  }

  /** `code` is undefined if it was killed together with all programs of its host. */
  ended(nowUs: Us, code?: number): void {
    const { life } = this;
    if (life === undefined) return;
    this.life = undefined;
    if (code !== undefined)
      for (const each of [life.startup, life.liveness, life.readiness, life.postStart, life.stopping?.preStop])
        each?.cancel();
    this.hasCompleted = this.role === 'init' && code === 0;
    if (this.hasCompleted) return;
    if (life.stopping === undefined) this.lastEnd = code === undefined ? 'it was killed' : `it exited with ${code}`;
    if (nowUs - life.startedUs > BACKOFF_FORGET_US) this.deaths = 0;
    this.restarts++;
    this.dueUs = nowUs + backOffUs(this.deaths++ - 1);
  }

  forgetDeaths(): void {
    this.deaths = this.dueUs = 0;
  }

  private problem(nowUs: Us): string {
    const { life } = this;
    if (this.hasCompleted) return '';
    if (life === undefined) return nowUs < this.dueUs ? 'is in its back-off' : 'has not started';
    if (life.stopping !== undefined) return 'is being stopped';
    if (this.role === 'init') return 'has not ended';
    if (life.postStart !== undefined) return 'is in its postStart hook';
    const { startup, readiness, liveness } = life;
    const beginsLate = awaitedUs(liveness?.spec) === 0;
    for (const [kind, probe] of Object.entries({ startup, readiness, liveness })) {
      if (probe === undefined || (probe.failure === '' && (probe.passes || (probe === liveness && beginsLate))))
        continue;
      return `has not passed its ${kind} probe${probe.failure && `, which ${probe.failure}`}`;
    }
    return '';
  }

  private goOnStopping(kernel: PodKernel, { unit }: Life, stopping: NonNullable<Life['stopping']>): void {
    const { machine, world } = kernel;
    const isLate = world.nowUs >= stopping.killUs;
    if (machine.paused) {
      // Only SIGKILL reaches a stopped process, and the simulation stops all programs of a host together.
      if (isLate) machine.stop('crash');
    } else if (stopping.step === 'asked') {
      stopping.step = 'hook';
      unit.stoppedLife = unit.lives;
      if (this.spec.preStop !== undefined && !isLate)
        stopping.preStop = begin(kernel, unit, this.spec.preStop, 'lifecycle');
    }
    if (machine.paused || !machine.isUp) return;
    const outcome = stopping.preStop === undefined ? '' : stopping.preStop.outcome();
    if (stopping.step === 'hook' && ((outcome !== undefined && this.pod.isTurnToEnd(this)) || isLate)) {
      if (outcome !== '')
        this.pod.note(
          'FailedPreStopHook',
          `goes on, although the preStop hook of ${this.spec.name} ${outcome ?? 'has not ended'}`,
        );
      stopping.step = 'signalled';
      stopping.killUs = Math.max(stopping.killUs, world.nowUs + GRACE_US_MIN);
      kernel.signal(unit, 'SIGTERM');
    } else if (stopping.step === 'signalled' && isLate) {
      stopping.step = 'killed';
      this.pod.note('Killing', `kills the container ${this.spec.name}, because its grace period is over`);
      kernel.signal(unit, 'SIGKILL');
    }
  }
}

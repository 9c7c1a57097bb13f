/**
 * Marks each answer with how long the cluster had been undisturbed. The checks of timers need that, because a restart or an
 * election may start a timer anew or end it, and a clock fault changes its length.
 */
import type { Engine } from '../engine/engine.ts';
import { type Attempt, isOfWatch, nameOf } from '../engine/histories/workloads/attempt.ts';
import type { FaultPlan } from '../plan/plan.ts';
import { ROUND } from '../plan/rounds.ts';
import { processNumberOf } from '../programs/supervisor/server-starts.ts';
import { SECOND, type Us } from '../sim/time.ts';
import { MOMENTS } from '../system/definition/roles.ts';

/** The effects of a disturbance, such as an election that nobody reports, may come so much later. */
export const SETTLE_US: Us = 2 * SECOND;

export class CalmAnswers {
  private readonly engine: Engine;
  private readonly isActing: () => boolean;
  /** The calm begins at this time, which may lie ahead. It has none until the first acknowledged write. */
  private fromUs: Us = Infinity;
  private epoch = { number: 0, fromUs: 0 };
  /** As last seen. */
  private seen: { readonly processes: string; readonly elections: number } | undefined;
  /** Each node with each kind of operation that it has served. */
  private readonly served = new Set<string>();

  constructor(engine: Engine, isActing: () => boolean) {
    this.engine = engine;
    this.isActing = isActing;
    engine.nemesis.fireListeners.push((fault) => this.noteFault(fault));
    engine.nemesis.endListeners.push((fault) => this.noteFault(fault));
  }

  /** Since when the cluster has been calm, if it is. */
  get sinceUs(): Us | undefined {
    return this.look() && this.engine.world.nowUs >= this.fromUs ? this.fromUs : undefined;
  }

  /** The boot is over when the cluster has accepted a write. */
  onWrite(): void {
    if (this.fromUs !== Infinity) return;
    const { world, nemesis } = this.engine;
    this.look();
    this.fromUs = world.nowUs + (nemesis.firstFiredUs < 0 ? 0 : SETTLE_US);
  }

  onEnd(attempt: Attempt): void {
    const { input, node, outcome, callUs } = attempt;
    if (isOfWatch(input)) return;
    const kind = `${node} ${nameOf(input)}`;
    // A node that stops serving may be in an election that nobody reports.
    if (input.op === 'action' || (outcome === 'unknown' && this.served.has(kind))) this.disturb();
    if (outcome === 'ok') this.served.add(kind);
    if (!this.look() || outcome !== 'ok') return;
    if (this.fromUs <= callUs) attempt.calmSinceUs = this.fromUs;
    if (this.epoch.fromUs <= callUs) attempt.epoch = this.epoch.number;
  }

  /** Notes what has changed since the last look. Returns false if it cannot know, as with an operator, who needs no fault. */
  private look(): boolean {
    const { plan, nemesis } = this.engine;
    if (plan.operator !== null || plan.cluster.operated) return false;
    const { present } = this;
    // Without a fault, no process has ended before the first answer.
    if (nemesis.firstFiredUs < 0) this.seen ??= present;
    if (present.processes !== this.seen?.processes) this.beginEpoch();
    if (present.elections !== this.seen?.elections || this.isActing()) this.disturb();
    for (const { fault } of nemesis.inForce) this.noteFault(fault);
    this.seen = present;
    return true;
  }

  /** A round is planned as a load, but holds messages and threads back. */
  private noteFault(fault: FaultPlan): void {
    const { nemesis } = this.engine;
    const { ordinary, disturbs } = nemesis.kindOf(fault);
    if ((ordinary === 'load' && fault.kind !== ROUND) || !nemesis.fired.includes(fault.label)) return;
    if (disturbs === 'clock') this.beginEpoch();
    else this.disturb();
  }

  private beginEpoch(): void {
    this.epoch = { number: this.epoch.number + 1, fromUs: this.engine.world.nowUs };
    this.disturb();
  }

  private disturb(): void {
    this.fromUs = Math.max(this.fromUs, this.engine.world.nowUs + SETTLE_US);
  }

  /** A polled state may show the first election only after the first write. */
  private get present(): NonNullable<CalmAnswers['seen']> {
    const { world, subject } = this.engine;
    const processes = subject.servers.map((host) => processNumberOf(world.machines[host]!)).join();
    return { processes, elections: Math.max(1, world.marks.get(MOMENTS.election) ?? 0) };
  }
}

/**
 * Marks each answer with how long the cluster had been undisturbed. The checks of timers need that, because a restart or an
 * election may start a timer anew or end it, and a clock fault changes its length.
 */
import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOfWatch, isOk, nameOf } from '../../engine/histories/workloads/attempt.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { processNumberOf } from '../../programs/supervisor/server-starts.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { CalmWindows, Watched } from '../errors/calm-windows.ts';

/** The effects of a disturbance, such as an election that nobody reports, may come so much later. */
export const SETTLE_US: Us = 2 * SECOND;

export class CalmAnswers {
  private readonly engine: Engine;
  private readonly cluster: Watched;
  private readonly windows: CalmWindows;
  private epoch = { number: 0, fromUs: 0 };
  /** As last seen. */
  private processes: string | undefined;
  /** Each node with each kind of operation that it has served. */
  private readonly served = new Set<string>();
  /** When a node last failed such an operation. It may have been in an election that nobody reports. */
  private failedUs: Us = -Infinity;

  constructor(engine: Engine, cluster: Watched, windows: CalmWindows) {
    this.engine = engine;
    this.cluster = cluster;
    this.windows = windows;
    engine.nemesis.fireListeners.push((fault) => this.noteFault(fault));
    engine.nemesis.endListeners.push((fault) => this.noteFault(fault));
  }

  mark(attempt: Attempt, node: Machine): void {
    const { input, outcome, callUs } = attempt;
    // An operator can restart nodes and set clocks without any fault.
    if (isOfWatch(input) || this.cluster.members.hasOperator) return;
    const kind = `${node.name} ${nameOf(input)}`;
    if (outcome === 'unknown' && this.served.has(kind)) this.failedUs = this.engine.world.nowUs;
    if (!isOk(attempt)) return;
    this.served.add(kind);
    this.look();
    if (this.epoch.fromUs <= callUs) attempt.epoch = this.epoch.number;
    const sinceUs = Math.max(
      (this.windows.windowOf(attempt, node) ?? Infinity) + (this.windows.isUntouched ? 0 : SETTLE_US),
      this.failedUs + SETTLE_US,
      this.cluster.clients!.writes[0]?.returnUs ?? Infinity,
    );
    if (sinceUs <= callUs) attempt.calmSinceUs = sinceUs;
  }

  private look(): void {
    const { world, subject, nemesis } = this.engine;
    const processes = subject.servers.map((host) => processNumberOf(world.machines[host]!)).join();
    // Without a fault, no process has ended before the first answer.
    if (nemesis.firstFiredUs < 0) this.processes ??= processes;
    if (processes !== this.processes) this.beginEpoch();
    this.processes = processes;
    for (const { fault } of nemesis.inForce) this.noteFault(fault);
  }

  private noteFault(fault: FaultPlan): void {
    if (this.engine.nemesis.kindOf(fault).disturbs === 'clock') this.beginEpoch();
  }

  private beginEpoch(): void {
    this.epoch = { number: this.epoch.number + 1, fromUs: this.engine.world.nowUs };
  }
}

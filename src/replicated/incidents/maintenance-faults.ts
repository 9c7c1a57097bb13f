import type { Engine } from '../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import { killInCall } from '../../system/faults/kill-in-call.ts';
import { fileCallOf } from '../../system/faults/sightings.ts';
import { MAINTENANCE_INJECTORS } from '../faults/of-incidents.ts';
import type { Cluster } from '../run/cluster.ts';

/** A log that only appends makes none of these calls, so they show maintenance that a node has begun by itself. */
const TIDYING_CALLS = ['rename', 'unlink', 'ftruncate'];

interface Armed {
  readonly strike: Strike;
  /** The file operations that are still to come. */
  left: number;
  /** Counts the actions, from a random number on. */
  turn: number;
  /** The last action that has begun on the node. */
  action?: string | undefined;
}

/** Runs the adapter's actions on a node, one after another, and ends the node at a file operation during one of them. */
export class MaintenanceFaults {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly kernels: readonly Kernel[];
  private readonly actions: readonly string[];
  private readonly armed = new Map<number, Armed>();

  constructor(engine: Engine, cluster: Cluster, kernels: readonly Kernel[], actions: readonly string[]) {
    this.engine = engine;
    this.cluster = cluster;
    this.kernels = kernels;
    this.actions = actions;
    MAINTENANCE_INJECTORS.set(engine.world, (strike) => this.arm(strike));
  }

  /** Begins the next action if the last one is over. */
  update(): void {
    const { actions, cluster } = this;
    for (const [host, armed] of this.armed) {
      if (actions.length === 0 || cluster.clients!.isActing) return;
      armed.action = undefined;
      cluster.act(actions[armed.turn++ % actions.length]!, armed.strike.machine(host));
    }
  }

  onMark(mark: string, host: number): void {
    const { actions, engine } = this;
    const armed = this.armed.get(host);
    if (armed === undefined) return;
    armed.action ??= actions.find((name) => actionMarks(name).begins === mark);
    if (!this.isMaintenance(mark, armed) || --armed.left > 0) return;
    const { strike } = armed;
    const { label } = strike.fault;
    engine.nemesis.onFired(label);
    engine.mend(label);
    killInCall(engine, this.kernels[host]!, strike.choice('ending') === 'power-loss' ? label : undefined);
  }

  private isMaintenance(mark: string, { action }: Armed): boolean {
    const call = fileCallOf(mark);
    if (this.actions.length === 0) return TIDYING_CALLS.includes(call ?? '');
    return action !== undefined && this.cluster.clients!.isActing && (call !== undefined || mark === 'file-changed');
  }

  private arm(strike: Strike): InjectionResult {
    const host = strike.hosts[0]!;
    this.armed.set(host, { strike, left: strike.number('nth'), turn: strike.draw(0, 0) >>> 0 });
    return { kind: 'armed', end: () => void this.armed.delete(host) };
  }
}

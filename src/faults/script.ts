import type { FaultPlan, RunPlan, Target, Trigger } from '../plan/plan.ts';
import type { Stream } from '../sim/random.ts';
import { MS, type Us } from '../sim/time.ts';
import type { FaultKindName } from './kind-table.ts';
import { ENDED_MARK, STRUCK_MARK } from './triggers.ts';

export type Moment = Extract<Trigger, { kind: 'on' }>;

/** Those of these labels whose faults do more than set the scene. */
export const withoutSettings = ({ faults }: RunPlan, labels: readonly string[]): string[] =>
  labels.filter((label) => !faults.some((fault) => fault.label === label && fault.purpose === 'setting'));

export const REACHER: Target = { kind: 'role', role: 'reacher', index: 0 };
export const EVERYBODY: Target = { kind: 'role', role: 'all-replicas', index: 0 };

export function inLine(index: number): Target {
  return { kind: 'role', role: 'in-line', index };
}

/** With 0, the voter whose turn is next. With n, the one that had its turn n turns ago. */
export function inTurn(index: number): Target {
  return { kind: 'role', role: 'in-turn', index };
}

/** The next time that a mark is reached once the fault `after` has taken effect. */
export function next(mark: string, after: string, delayUs: Us = 0, nth = 1): Moment {
  return { kind: 'on', mark, nth, host: -1, delayUs, after };
}

/** So long after a fault has taken effect. */
export function following(label: string, delayUs: Us = 0): Moment {
  return { kind: 'on', mark: `${STRUCK_MARK}${label}`, nth: 1, host: -1, delayUs };
}

/** So long after a lasting fault has ended, whether by its time or by its `endsOn`. */
export function endOf(label: string, delayUs: Us = 0): Moment {
  return next(`${ENDED_MARK}${label}`, label, delayUs);
}

export function delayed<Some extends Trigger>(trigger: Some, byUs: Us): Some {
  return trigger.kind === 'at'
    ? { ...trigger, atUs: trigger.atUs + byUs }
    : { ...trigger, delayUs: trigger.delayUs + byUs };
}

/** Faults that follow one another by state, while a system's generator draws them. `Own` are that system's kinds. */
export class FaultScript<Own extends string = never> {
  readonly draw: Stream;
  readonly faults: FaultPlan[] = [];

  constructor(draw: Stream) {
    this.draw = draw;
  }

  /** Returns the fault's label. */
  add(
    kind: FaultKindName | Own,
    trigger: Trigger,
    target: Target,
    params: FaultPlan['params'],
    durationUs: Us = 0,
  ): string {
    return this.enter({ kind, trigger, target, durationUs, params });
  }

  /** As {@link add}, for what only sets the scene, such as the pace of the clients. */
  setting(
    kind: FaultKindName | Own,
    trigger: Trigger,
    target: Target,
    params: FaultPlan['params'],
    durationUs: Us = 0,
  ): string {
    return this.enter({ kind, purpose: 'setting', trigger, target, durationUs, params });
  }

  private enter(fault: Omit<FaultPlan, 'label'>): string {
    const prefix = fault.purpose === undefined ? '' : `${fault.purpose}-`;
    const label = `${prefix}${this.faults.length + 1}-${fault.kind}`;
    this.faults.push({ label, ...fault });
    return label;
  }

  /** Lets lasting faults end at a moment, if that comes before their time. */
  end(labels: readonly string[], endsOn: Moment): void {
    for (const [index, fault] of this.faults.entries()) {
      if (labels.includes(fault.label)) this.faults[index] = { ...fault, endsOn };
    }
  }

  /** Within the same write, the same round trip or the same heartbeat: each decides what a fault meets. */
  soon(): Us {
    return this.draw.int(0, this.draw.pick([0, 3 * MS, 30 * MS, 300 * MS]));
  }

  oldPackets(trigger: Trigger, target: Target): string {
    const withinUs = this.draw.pick([200, 2 * MS, 50 * MS]);
    return this.draw.chance(3, 4)
      ? this.add('net.echo', trigger, target, { packets: this.draw.int(1, 4), withinUs })
      : this.add('net.replay', trigger, target, { withinUs });
  }

  /** The host is away for longer than the others wait. */
  down(trigger: Trigger, target: Target): string {
    return this.add('host.down', trigger, target, { mode: 'mix', bootUs: 50 * MS }, this.draw.int(800, 2_500) * MS);
  }

  cut(trigger: Trigger, target: Target, durationUs: Us, direction = 'both'): string {
    return this.add('net.partition', trigger, target, { shape: 'isolate-one', direction }, durationUs);
  }
}

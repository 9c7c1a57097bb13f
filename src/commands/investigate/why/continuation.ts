import type { Engine } from '../../../engine/engine.ts';
import type { RunOptions } from '../../../engine/run.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { stream } from '../../../sim/random.ts';

/** A fault of the failing run, with the time at which it took effect. */
export interface Fired {
  readonly fault: FaultPlan;
  readonly atUs: number;
}

export interface Continuation {
  readonly plan: RunPlan;
  readonly pauses: NonNullable<RunOptions['pauses']>;
}

/**
 * A run that equals the failing one up to and including `atUs`, and then goes another way. Latencies, losses, timers and
 * the fate of unsynced data are drawn from another seed. Faults that are in effect run their course. Each fault that
 * came later in the failing run comes with a chance of one in two, at a new random time. The times of the plan count
 * from `originUs`.
 */
export function continuation(
  plan: RunPlan,
  fired: readonly Fired[],
  atUs: number,
  variant: number,
  onFork: (traceHash: string) => void,
  originUs = 0,
): Continuation {
  const later = fired.filter((each) => each.atUs > atUs);
  const fromUs = Math.max(atUs + 1, Math.floor((fired[0]?.atUs ?? 0) / 2));
  const lastUs = later.at(-1)?.atUs ?? 0;
  // A scenario has no phase of faults to spread them over, so they come about when they did.
  const untilUs =
    plan.alerts === null ? Math.max(originUs + plan.faultPhaseUs, lastUs) : lastUs + Math.floor(lastUs / 4);
  const added = later.flatMap(({ fault }): FaultPlan[] => {
    const draw = stream(variant, `why/${fault.label}`);
    if (draw.int(0, 1) === 0) return [];
    const trigger = { kind: 'at', atUs: Math.max(0, draw.int(Math.min(fromUs, untilUs), untilUs) - originUs) } as const;
    const isByMark = fault.target.kind === 'role' && fault.target.role === 'reacher';
    const target = isByMark ? ({ kind: 'role', role: 'any-replica', index: 0 } as const) : fault.target;
    return [{ ...fault, label: `${fault.label}~again`, trigger, target }];
  });
  const act = ({ world, nemesis }: Engine): void => {
    onFork(world.trace.hash());
    world.reseed(stream(plan.seed, `why/${variant}`).int(0, 0x7fff_ffff));
    nemesis.callOff(plan.faults.map(({ label }) => label));
  };
  return { plan: { ...plan, faults: [...plan.faults, ...added] }, pauses: { atUs: [atUs], act } };
}

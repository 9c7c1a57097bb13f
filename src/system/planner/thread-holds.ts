import type { FaultPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import { type Definition, USUAL_FAULTS } from '../definition/definition.ts';
import { HOLDS_MAX, THREAD_HOLD } from '../faults/program-faults.ts';
import type { Baseline } from './draw.ts';
import type { Step } from './strategy.ts';

/** A third of the seeds hold threads, where `thread.delay` is allowed. */
export function threadHolds({ faults = USUAL_FAULTS, bootMs = 0 }: Definition<unknown>, baseline: Baseline): Step {
  const { fromUs, untilUs, exposed } = baseline;
  const hosts = faults.includes('thread.delay') ? (exposed?.[THREAD_HOLD.kind] ?? []) : [];
  return (plan) => {
    const draw = stream(plan.seed, 'code');
    if (plan.faults.length === 0 || hosts.length === 0 || !draw.chance(1, 3)) return plan;
    // There are many holds, and the program must still get its work done.
    const delayUsMax = Math.ceil(Math.min(256 * MS, untilUs / 8) / draw.pick([1, 8]));
    const hold: FaultPlan = {
      label: 'h1',
      kind: THREAD_HOLD.kind,
      // Threads also race while a program starts.
      trigger: { kind: 'at', atUs: draw.pick([bootMs * MS, draw.int(fromUs, Math.floor((fromUs + untilUs) / 2))]) },
      target: { kind: 'hosts', hosts: [draw.pick(hosts)] },
      durationUs: untilUs,
      params: { count: HOLDS_MAX, places: draw.pick([16, 64, 256]), delayUsMax },
    };
    return { ...plan, faults: [...plan.faults, hold] };
  };
}

import type { FaultPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import { HOLDS_MAX, THREAD_HOLD, TWO_CORES } from '../faults/program-faults.ts';
import type { Baseline } from './draw.ts';
import type { Step } from './strategy.ts';

/** A third of the seeds hold threads, where `thread.delay` is allowed. Go needs a second core for that, and gets half as many. */
export function threadHolds({ faults, bootMs }: Resolved, baseline: Baseline): Step {
  const { fromUs, untilUs, exposed, goHosts = [] } = baseline;
  const hosts = faults.includes('thread.delay') ? [...(exposed?.[THREAD_HOLD.kind] ?? []), ...goHosts] : [];
  return (plan) => {
    const draw = stream(plan.seed, 'code');
    if (plan.faults.length === 0 || hosts.length === 0 || !draw.chance(1, 3)) return plan;
    // There are many holds, and the program must still get its work done.
    const delayUsMax = Math.max(1, Math.ceil(Math.min(256 * MS, untilUs / 8) / draw.pick([1, 8])));
    // Threads also race while a program starts.
    const atUs = draw.pick([bootMs * MS, draw.int(fromUs, Math.floor((fromUs + untilUs) / 2))]);
    const host = draw.pick(hosts);
    const hold: FaultPlan = {
      label: 'h1',
      kind: THREAD_HOLD.kind,
      trigger: { kind: 'at', atUs },
      target: { kind: 'hosts', hosts: [host] },
      durationUs: untilUs,
      params: { count: HOLDS_MAX, places: draw.pick([16, 64, 256]), delayUsMax },
    };
    const holding = { ...plan, faults: [...plan.faults, hold] };
    if (!goHosts.includes(host)) return holding;
    return draw.chance(1, 2) ? { ...holding, settings: { ...plan.settings, [TWO_CORES]: host } } : plan;
  };
}

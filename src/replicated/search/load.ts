/** How the load of a workload differs from seed to seed. All of it is in the plan, so that it replays and shrinks. */

import { operationsOf } from '../../engine/histories/workloads/check.ts';
import { partOf } from '../../faults/kind.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { ROUND } from '../../plan/rounds.ts';
import { broken } from '../../sim/invariant.ts';
import { stream } from '../../sim/random.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { Workload } from '../../system/definition/cluster.ts';
import type { Resolved } from '../../system/definition/defaults.ts';
import { clientNames, partsOf } from '../../system/definition/hosts.ts';
import { withChosenSettings } from '../../system/definition/settings.ts';
import type { Baseline } from '../../system/planner/draw.ts';
import { KEEPS_LEASE, WATCH_SKIPS } from '../../system/planner/strategy.ts';

function onFirstClient(definition: Resolved): Pick<FaultPlan, 'target' | 'durationUs'> {
  const host = partsOf(definition).findIndex(
    ([name]) => name === clientNames(definition.workload ?? broken('load lacks a workload'))[0],
  );
  return { target: { kind: 'hosts', hosts: [host] }, durationUs: 0 };
}

function burstFault(definition: Resolved, label: string, trigger: Trigger, writes: number): FaultPlan {
  return { label, kind: 'load.burst', trigger, ...onFirstClient(definition), params: { writes: Math.max(1, writes) } };
}

function idleFault(definition: Resolved, label: string, trigger: Trigger, forUs: Us): FaultPlan {
  return { label, kind: 'load.idle', trigger, ...onFirstClient(definition), params: { forUs: Math.max(1, forUs) } };
}

/** Watchers that fall behind, and a lease that is renewed through all faults. */
function habitsOf({ seed }: RunPlan, workload: Workload<unknown>): RunPlan['settings'] {
  const draw = stream(seed, 'habits');
  const operations = operationsOf(workload);
  return {
    ...(operations.includes('poll') && draw.chance(1, 5) && { [WATCH_SKIPS]: draw.pick([4, 16]) }),
    ...(operations.includes('lease') && draw.chance(1, 6) && { [KEEPS_LEASE]: 1 }),
  };
}

/** The plan with the seed's choice of settings, clients and value sizes, and sometimes with a burst or an idle stretch. */
export function withLoad(given: RunPlan, definition: Resolved, { fromUs, untilUs }: Baseline): RunPlan {
  const plan = withChosenSettings(given, definition);
  const { workload } = definition;
  if (workload === undefined) return plan;
  const draw = stream(plan.seed, 'load');
  const all = clientNames(workload).length;
  const clients = draw.chance(1, 4) ? draw.int(1, all) : all;
  const valueBytes = draw.chance(1, 2) ? workload.valueBytesMax >> draw.pick([0, 3, 6]) : 0;
  const settings = {
    ...plan.settings,
    clients: plan.settings?.['clients'] ?? clients,
    ...(valueBytes > 0 && { valueBytes: plan.settings?.['valueBytes'] ?? valueBytes }),
    ...habitsOf(plan, workload),
  };
  if (plan.faults.length === 0 || plan.faults.some(({ kind }) => partOf(kind) === 'load' || kind === ROUND))
    return { ...plan, settings };
  const faults = [...plan.faults];
  // A change of load matters most when a fault meets it.
  const times = faults.flatMap(({ trigger }) => (trigger.kind === 'at' ? [trigger.atUs] : []));
  const shortlyBefore = (leadUs: Us): Trigger => ({
    kind: 'at',
    atUs: Math.max(fromUs, draw.pick([...times, draw.int(fromUs, untilUs)]) - draw.int(0, leadUs)),
  });
  // Large bursts are rare, because they cost as much as many runs.
  const writes = Math.ceil(workload.burstMax / draw.int(1, workload.fill ? 32 : 8));
  if (draw.chance(1, 5) && writes > 0) faults.push(burstFault(definition, 'burst', shortlyBefore(SECOND / 20), writes));
  const idleUs = Math.ceil((untilUs - fromUs) / draw.int(2, 5));
  if (draw.chance(1, 5)) faults.push(idleFault(definition, 'idle', shortlyBefore(idleUs), idleUs));
  return { ...plan, faults, settings };
}

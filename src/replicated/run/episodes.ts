/** Lets the workload run through the episodes of its plan. Between two of them, the cluster must recover as in a quiet stretch. */

import { FAULT_EPISODE } from '../../faults/rare-points.ts';
import { withoutSettings } from '../../faults/script.ts';
import { episodesIn } from '../../plan/cluster-episodes.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { MS } from '../../sim/time.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { leastWorkUs } from '../../system/planner/strategy.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { outlastFaults } from '../search/pace.ts';
import type { Demands } from './demands.ts';
import type { QuietStretches } from './quiet-stretches.ts';

const LOOK_US = 50 * MS;

interface Working {
  readonly clients: WorkloadClients;
  readonly demands: Demands;
  readonly stretches: QuietStretches | undefined;
}

/** To be called at the first acknowledged write. */
export function workInEpisodes(run: ClusterRun, cluster: Working): void {
  const { engine, definition } = run;
  const { world, nemesis, subject } = engine;
  const { clients, demands, stretches } = cluster;
  const writes = (): number => world.marks.get(MOMENTS.acknowledgement) ?? 0;
  // The checks are made between two events, and add none, so that they leave a run that passes as it is.
  const hasFailed = (): boolean => {
    clients.checkEarly('if-grown');
    return engine.failed;
  };
  const waitFor: ClusterRun['waitFor'] = (isOver, untilUs) =>
    (stretches ?? run).waitFor(() => hasFailed() || isOver(), untilUs);
  let writesBefore = 0;
  let disturbed = 0;
  for (const { faults, next } of episodesIn(engine.plan)) {
    const firedBefore = nemesis.fired.length;
    const beganUs = Math.max(world.nowUs, subject.bootUs ?? 0);
    const untilUs = world.nowUs + leastWorkUs(engine.plan, definition);
    if (stretches === undefined) engine.advanceUntil(hasFailed, LOOK_US, untilUs);
    else waitFor(() => false, untilUs);
    outlastFaults({ ...run, waitFor }, { faults, beganUs, writesBefore }, () => clients.writes.at(-1)?.callUs ?? 0);
    const isDisturbed = withoutSettings(engine.plan, nemesis.fired.slice(firedBefore)).length > 0;
    // The run itself counts one episode.
    if (isDisturbed && disturbed++ > 0) world.mark(FAULT_EPISODE, -1);
    if (next === undefined || !engine.running || !begin(next, run, cluster)) return;
    writesBefore = writes();
    // If no write comes, the checks after the faults will say why.
    if (!demands.wait(() => writes() > writesBefore) || !engine.running) return;
  }
}

/** Returns false if the run is over, or if a power cut at a risk has called the further episodes off. */
function begin({ label, trigger }: FaultPlan, { engine }: ClusterRun, { clients, stretches }: Working): boolean {
  stretches?.check(label);
  clients.pace.calm();
  clients.check();
  if (trigger.kind === 'on') engine.nemesis.onMark(trigger.mark, -1);
  return engine.advance(engine.world.nowUs + 1) && engine.nemesis.fired.includes(label);
}

/** Where the start of a cluster is costly, a run has the faults of several seeds, one episode after the other. */
import { EVERYBODY, next } from '../../faults/script.ts';
import { awaitedLabel, relabelled } from '../../faults/triggers.ts';
import { NEXT_EPISODE } from '../../plan/cluster-episodes.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { DOMAIN, mix1 } from '../../sim/mix.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import type { Baseline } from '../../system/planner/draw.ts';
import type { Ground, Step } from '../../system/planner/strategy.ts';
import { isLasting } from '../run/healed-quorum.ts';

/** Fewer system calls take so little time that fresh runs are the better use of it. */
const START_CALLS_MIN = 30_000;
const EPISODES = 6;
/** With faults, the work makes about so many times the calls that it makes in the run without faults. */
const FAULT_FACTOR = 3;
/** A fresh cluster has bugs of its own, and a short run shows a failure sooner. */
const SHORT_ONE_IN = 6;

function episodesFor({ definition, baseline }: Ground): number {
  const { starts = 0, work = 0 } = baseline.calls ?? {};
  if ('episodes' in definition && typeof definition.episodes === 'number') return definition.episodes;
  // Strikes have fixed times, which would fall into any episode.
  if (definition.strikes?.length) return 1;
  return starts >= START_CALLS_MIN && starts > FAULT_FACTOR * work ? EPISODES : 1;
}

/** `single` makes the plan of one episode. All episodes have the settings of the first. */
export function inEpisodes(single: Step, ground: Ground): Step {
  const count = episodesFor(ground);
  return (blank) => {
    const first = single(blank);
    if (count === 1 || blank.seed % SHORT_ONE_IN === 0) return first;
    const later = Array.from({ length: count - 1 }, (_, at) =>
      single({ ...blank, seed: mix1(blank.seed, DOMAIN.program, at + 2) >>> 0 }),
    );
    const faults = [
      ...first.faults.filter((fault) => !isLasting(fault)),
      ...later.flatMap((plan, at) => faultsOf(plan, at + 2, ground.baseline)),
      // These wait for the check of a healed quorum, which follows only the last episode.
      ...first.faults.filter(isLasting),
    ];
    return { ...first, faults, faultPhaseUs: Math.max(...[first, ...later].map((plan) => plan.faultPhaseUs)) };
  };
}

/** A trigger after a fault that is not in the plan counts from the start, so shrinking can take earlier episodes out. */
function faultsOf(plan: RunPlan, episode: number, { fromUs }: Baseline): FaultPlan[] {
  const begin: FaultPlan = {
    label: `setting-episode-${episode}`,
    purpose: 'setting',
    kind: NEXT_EPISODE,
    trigger: { kind: 'on', mark: `episode ${episode} is due`, nth: 1, host: -1, delayUs: 0 },
    target: EVERYBODY,
    durationUs: 0,
    params: {},
  };
  const own = plan.faults.filter((fault) => !isLasting(fault));
  const moved = (fault: FaultPlan): FaultPlan => {
    const { trigger } = fault;
    if (trigger.kind === 'at')
      return { ...fault, trigger: next(MOMENTS.acknowledgement, begin.label, Math.max(0, trigger.atUs - fromUs)) };
    return awaitedLabel(trigger) === '' ? { ...fault, trigger: { ...trigger, after: begin.label } } : fault;
  };
  const labels = new Map(own.map(({ label }) => [label, label.replace(/^(setting-)?/, `$1e${episode}-`)]));
  return [begin, ...relabelled(own, labels).map(moved)];
}

/** Runs a canary on the plans that the candidate has passed, so that a failure is due to the canary. */

import { accepts, failuresOf, type KeyedFailure } from '../../campaign/known-failures/failure-key.ts';
import type { System } from '../../engine/system.ts';
import { systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { isInShard } from '../../plan/shard.ts';
import type { GateRecords } from './records.ts';
import type { GateSearch } from './searches.ts';
import type { RunStream } from './stream.ts';
import { UPGRADE_SCENARIOS } from './upgrade-plans.ts';
import type { GateWork } from './work.ts';

export interface Hunt {
  readonly work: GateWork;
  readonly stream: RunStream;
  readonly records: GateRecords;
  /** For each of the work's plans: its plan once it has passed, null if it has not, and undefined in another shard. */
  readonly passes: readonly (Promise<RunPlan | null> | undefined)[];
  readonly searches: readonly GateSearch[];
}

/**
 * The scenarios and the searches take turns, because often only one of them can show the bug. Null stands for a plan of
 * another shard, which counts against the limit too.
 */
async function* turnsOf(
  { work, records: { shard }, passes, searches }: Hunt,
  system: System,
): AsyncGenerator<RunPlan | null> {
  // An upgrade names its releases itself.
  const scenarios = [...work.plans.entries()].filter(
    ([, plan]) => plan.system === system.id && !UPGRADE_SCENARIOS.includes(plan.scenario),
  );
  const bySeed = [...Map.groupBy(scenarios, ([, { seed }]) => seed).values()];
  const open = new Set(searches.filter((search) => search.system === system));
  for (let turn = 0; turn < bySeed.length || open.size > 0; turn++) {
    for (const [place] of bySeed[turn] ?? []) {
      const plan = await passes[place];
      if (plan !== null) yield plan ?? null;
    }
    for (const search of open) {
      const plan = await search.passedAt(Math.floor(turn / shard.count));
      if (plan === undefined) open.delete(search);
      else if (!isInShard(turn, shard)) yield null;
      else if (plan !== null) yield plan;
    }
  }
}

/** The canary's results, in an order that no worker changes. Idle workers make the next runs before they are asked for. */
export async function* canaryRuns(
  hunt: Hunt,
  system: System,
  plant: (plan: RunPlan) => RunPlan,
): AsyncGenerator<RunResult> {
  const { stream, work } = hunt;
  const running: Promise<{ readonly result: RunResult }>[] = [];
  let turns = 0;
  for await (const plan of turnsOf(hunt, system)) {
    if (plan !== null) running.push(stream.run(plant(plan), { isUrgent: true, isCanary: true }));
    // Nobody may ever ask for this result, so its error must not end the process.
    running.at(-1)?.catch(() => {});
    if (++turns === work.policy.canaries!.seeds_max) break;
    // Most canaries are found early, so the lead grows with the runs that have not found it.
    while (running.length > 0 && (stream.idleWorkers === 0 || 2 * running.length > turns))
      yield (await running.shift()!).result;
  }
  for (const run of running) yield (await run).result;
}

/** The failures of a run that are not accepted. */
export function openFailures(result: RunResult, { acceptedFailures }: GateWork): KeyedFailure[] {
  if (result.verdict !== 'failed') return [];
  return failuresOf(systemOf(result.plan), result).filter(
    (each) => !acceptedFailures.some((entry) => accepts(entry, each)),
  );
}

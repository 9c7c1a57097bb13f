import type { PlanVariations } from '../../campaign/reduce/shrink/search.ts';
import { keepKnownRuns, knownRunsBeside } from '../../campaign/storage/bundles/known-runs.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { Variations } from '../../plan/variations.ts';

/** Gives `work` a runner that knows the runs of earlier commands about this bundle, and keeps its own for later ones. */
export async function withKnownRuns<Result>(
  bundle: string,
  system: string,
  run: RunPlanFunction,
  work: (runs: PlanVariations) => Promise<Result>,
): Promise<Result> {
  const runs = new Variations(run, knownRunsBeside(bundle, system));
  try {
    return await work(runs);
  } finally {
    keepKnownRuns(bundle, system, runs.knownRuns);
  }
}

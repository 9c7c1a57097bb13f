import { differingCallLines } from '../../campaign/settle/differing-call.ts';
import {
  differences,
  divergenceWindow,
  fingerprint,
  firstDivergentRecords,
} from '../../campaign/storage/bundles/divergence.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { isLost } from '../../plan/result.ts';
import type { Divergence } from '../../report/determinism.ts';
import { traceLine } from '../../report/recording/trace-lines.ts';

/** Plans whose traces are compared record by record; each costs two more runs. */
const TRACED_MAX = 3;

/** Compares two runs of each plan. A run that a worker lost is not compared: it has no trace. */
export async function findDivergences(
  first: readonly PoolRun[],
  second: readonly PoolRun[],
  engine: Pick<Engine, 'runPlan'>,
): Promise<Divergence[]> {
  const found: Divergence[] = [];
  for (const [index, { result: left }] of first.entries()) {
    const right = second[index]!.result;
    if (isLost(left) || isLost(right)) continue;
    const what = differences(fingerprint(left), fingerprint(right));
    if (what.length === 0) continue;
    const { plan } = left;
    const runPlan = await engine.runPlan();
    const calls = differingCallLines(first[index]!, second[index]!);
    const isTraced = found.length < TRACED_MAX && calls.length === 0;
    const parted = isTraced ? await firstDivergentRecords(plan, runPlan) : undefined;
    found.push({
      ...(calls.length > 0 && { calls }),
      scenario: plan.scenario,
      variant: plan.variant,
      seed: plan.seed,
      differences: what,
      ...divergenceWindow(left.traceCheckpoints, right.traceCheckpoints),
      records:
        parted === undefined
          ? null
          : { first: parted.first && traceLine(parted.first), second: parted.second && traceLine(parted.second) },
    });
  }
  return found;
}

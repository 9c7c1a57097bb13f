/** Writes the history of a run's clients, in the form that `firedrill check-history` reads (docs/reference/histories.md). */

import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { HISTORY_FORMAT, HISTORY_VERSION } from '../../engine/histories/formats/history-json.ts';
import type { History } from '../../engine/system.ts';
import { orCannotWrite, writeAskedFor } from '../../plan/input/write-file.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import type { RunOptions, RunOutcome } from '../../scenarios/run.ts';
import { historyEdn } from './history-edn.ts';

/** Runs `plan` with a recorder beside the properties, which changes nothing, and writes what it heard to `path`. */
export async function runAndWriteHistory(
  path: string,
  plan: RunPlan,
  runPlan: RunPlanFunction,
  options: RunOptions,
): Promise<RunOutcome> {
  const history = systemOf(plan).history?.();
  if (history === undefined) throw new UserError(`system ${plan.system} keeps no history`, 'leave out --history');
  const outcome = await runPlan(plan, { ...options, observer: history.observer });
  if (outcome.wasRepeated) return runAndWriteHistory(path, plan, runPlan, options);
  const text = path.endsWith('.edn')
    ? historyEdn(history.operations())
    : historyText(history, plan, outcome.result.traceHash);
  orCannotWrite(`the history ${path}`, 'name a file that can be written', () => writeAskedFor(path, text, 'reports'));
  return outcome;
}

function historyText(history: History, { scenario, variant, seed }: RunPlan, traceHash: string): string {
  const source = { scenario, variant, seed, traceHash };
  const header = {
    format: HISTORY_FORMAT,
    version: HISTORY_VERSION,
    model: history.model,
    workload: history.workload,
    source,
  };
  return `${[header, ...history.operations()].map((each) => JSON.stringify(each)).join('\n')}\n`;
}

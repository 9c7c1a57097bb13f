import { systemOf } from '../../cluster/registry/registry.ts';
import type { Explanation } from '../../report/explanation.ts';
import type { ReportDetail, ReportRun } from '../../report/model.ts';
import { showsOutputFirst } from '../../report/program-line.ts';
import { detailWithoutRun } from '../../report/recording/detail.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import type { TracedRun } from '../../report/recording/trace-of-run.ts';
import { outputOf } from '../../system/explain/output.ts';
import { explainChecked } from '../investigate/causes/checks.ts';
import type { Engine } from './engine.ts';

/** The detail of a run, after the faults of its headline have been checked by further runs. */
export async function checkedDetail(traced: TracedRun, run: ReportRun, engine: Engine): Promise<ReportDetail> {
  const { plan, traceHash } = traced.result;
  const odds = savedOdds(run.bundle, traceHash);
  const explanation = await explainChecked(systemOf(plan), traced.recorded, await engine.runPlan(), odds);
  return { run, ...detailOf(traced, explanation) };
}

export function detailOf(traced: TracedRun, explanation: Explanation | null): Omit<ReportDetail, 'run'> {
  const system = systemOf(traced.result.plan);
  return detailWithoutRun(traced, explanation, showsOutputFirst(system) ? outputOf(system, traced.recorded) : []);
}

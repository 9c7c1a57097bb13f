import { systemOf } from '../../cluster/registry/registry.ts';
import type { Finding } from '../../plan/result.ts';
import { explainRun, mainFinding } from '../../report/explain/explain.ts';
import { explainChecked } from '../../report/explain/needless.ts';
import type { Explanation } from '../../report/explanation.ts';
import { findingText } from '../../report/findings.ts';
import { DETAIL_EVENTS_MAX, type ReportDetail, type ReportRun } from '../../report/model.ts';
import { showsOutputFirst } from '../../report/program-line.ts';
import { traceHostName } from '../../report/recording/host-names.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import { serverHosts, type TracedRun } from '../../report/recording/trace-of-run.ts';
import { causalChain, outputAround, windowWithSteps } from '../../report/trace-window.ts';
import { outputOf } from '../../system/explain/output.ts';
import { excerptsOf, statementsOf } from './around-steps.ts';
import type { ReportContext } from './context.ts';

/** The detail of a run, after the faults of its headline have been checked by further runs. */
export async function checkedDetail(
  traced: TracedRun,
  run: ReportRun,
  { engine }: ReportContext,
): Promise<ReportDetail> {
  const { plan, traceHash } = traced.result;
  const odds = savedOdds(run.bundle, traceHash);
  return detailOfTrace(
    traced,
    run,
    await explainChecked(systemOf(plan.system), traced.recorded, await engine.runPlan(), odds),
  );
}

export function detailOfTrace(
  traced: TracedRun,
  run: ReportRun,
  explanation = explainRun(systemOf(traced.result.plan.system), traced.recorded),
): ReportDetail {
  return { run, ...detailWithoutRun(traced, explanation) };
}

export function detailWithoutRun(
  { result, recorded, trace, applied }: TracedRun,
  explanation: Explanation | null,
): Omit<ReportDetail, 'run'> {
  const system = systemOf(result.plan.system);
  const reported = mainFinding(system, result);
  const atUs = reported?.atUs ?? result.virtualUs;
  const steps = explanation?.steps ?? [];
  const timesUs = [atUs, ...steps.map((step) => step.atUs)];
  // The timers of a Node program are numbers that mean nothing to its author.
  const records =
    system.narrator?.source === undefined ? trace.records : trace.records.filter(({ kind }) => kind !== 'timer');
  const window = windowWithSteps({ ...trace, records }, atUs, steps, DETAIL_EVENTS_MAX);
  return {
    ...(explanation === null ? {} : { explanation }),
    excerpts: excerptsOf(system.narrator, steps),
    statements: statementsOf(recorded.records, timesUs),
    ...(showsOutputFirst(system) && { output: outputAround(outputOf(system, recorded), timesUs, DETAIL_EVENTS_MAX) }),
    findings: result.findings.map((finding) => ({
      property: finding.property,
      site: finding.site,
      atUs: finding.atUs,
      text: findingText(finding, (host) => traceHostName(result.plan, host)),
    })),
    trace: window.trace,
    recordsBefore: window.before,
    recordsAfter: window.after,
    chain: causalChain(window.trace, failedHost(reported, trace.records, atUs), atUs),
    alerts: result.alerts,
    commands: result.commands,
    logs: applied.logs(serverHosts(result.plan), numberOf(reported, 'op'), atUs),
  };
}

/** Where it failed: the replica that the finding names, else where the last event was. */
function failedHost(reported: Finding | undefined, records: TracedRun['trace']['records'], atUs: number): number {
  const named = numberOf(reported, 'replica');
  return named >= 0 ? named : (records.findLast((record) => record.atUs <= atUs && record.host >= 0)?.host ?? 0);
}

/** A number that a finding names; -1 where it does not. */
function numberOf(finding: Finding | undefined, name: string): number {
  const value = finding?.args[name];
  return typeof value === 'number' ? value : -1;
}

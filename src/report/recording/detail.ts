/** What a report shows of one run in full. */

import { systemOf } from '../../engine/systems/known.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { Finding } from '../../plan/result.ts';
import { mainFinding } from '../../plan/same-failure.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { type ClientOperation, isContradicting, numberedText } from '../clients/history.ts';
import type { Explanation } from '../explanation.ts';
import { findingText } from '../findings.ts';
import { DETAIL_EVENTS_MAX, type ReportDetail } from '../model.ts';
import { showsOutputFirst } from '../program-line.ts';
import type { OutputLine } from '../trace-model.ts';
import { causalChain, outputAround, windowWithSteps } from '../trace-window.ts';
import { statementsOf } from './around-steps.ts';
import { condensed, operationsOf } from './client-history.ts';
import { traceHostName } from './host-names.ts';
import { serverHosts, type TracedRun } from './trace-of-run.ts';

/** `output` is what the nodes printed, where the system's views begin with that. */
export function detailWithoutRun(
  { result, recorded, trace, applied }: TracedRun,
  explanation: Explanation | null,
  output: readonly OutputLine[],
): Omit<ReportDetail, 'run'> {
  const system = systemOf(result.plan);
  const reported = mainFinding(system, result);
  const atUs = reported?.atUs ?? result.virtualUs;
  const steps = explanation?.steps ?? [];
  const timesUs = [atUs, ...steps.map((step) => step.atUs)];
  // The timers of a Node program are numbers that mean nothing to its author.
  const records =
    system.narrator?.source === undefined ? trace.records : trace.records.filter(({ kind }) => kind !== 'timer');
  const window = windowWithSteps({ ...trace, records }, atUs, steps, DETAIL_EVENTS_MAX);
  const operations = operationsOf(recorded);
  const lines = [...operations.filter(isContradicting).map(lineOf), ...output].sort(
    (one, other) => one.atUs - other.atUs,
  );
  const { op } = readFacts(reported?.args);
  return maskedData({
    ...(explanation === null ? {} : { explanation }),
    excerpts: [],
    statements: statementsOf(recorded.records, timesUs),
    ...(showsOutputFirst(system) && { output: outputAround(lines, timesUs, DETAIL_EVENTS_MAX) }),
    ...(operations.length > 0 && { history: condensed(operations, trace, timesUs) }),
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
    logs: applied.logs(serverHosts(result.plan), typeof op === 'number' ? op : -1, atUs),
  });
}

function lineOf(operation: ClientOperation): OutputLine {
  return { atUs: operation.endUs, node: '', kind: 'failure', text: `${operation.client}: ${numberedText(operation)}` };
}

/** Where it failed: the replica that the finding names, else where the last event was. */
function failedHost(reported: Finding | undefined, records: TracedRun['trace']['records'], atUs: number): number {
  const named = readFacts(reported?.args).replica ?? -1;
  return named >= 0 ? named : (records.findLast((record) => record.atUs <= atUs && record.host >= 0)?.host ?? 0);
}

/** What the reader of an incident that has not passed on a user's system should also know. */
import { findSystem } from '../cluster/registry/registry.ts';
import type { RunResult } from '../plan/result.ts';

/** One bug that needs no fault fails every incident, and must not look like several bugs. */
function needOf({ plan, findings: [finding], faultsFired }: RunResult): string[] {
  const { findings: usual, when = '' } = findSystem(plan)?.firstRun ?? {};
  if (finding === undefined || usual === undefined) return [];
  if (faultsFired.length === 0) return ['It failed before any fault, so this failure does not need the incident.'];
  if (usual.some(({ property, site }) => property === finding.property && site === finding.site))
    return [
      `The run without faults also fails with "${finding.site}"${when}, so this failure does not need the incident.`,
    ];
  if (usual.length === 0) return ['The run without faults does not have this failure.'];
  return [`The run without faults fails too, with "${usual[0]!.site}"${when}. Both may have the same cause.`];
}

/** Later faults wait for earlier ones, so the first that is missing explains the rest. */
function missingFault({ plan, reason, faultsFired }: RunResult): string[] {
  const fault = plan.faults.find(({ label }) => !faultsFired.includes(label));
  if (reason !== 'vacuous' || fault === undefined) return [];
  const missing = `The fault ${fault.label} (${fault.kind}) did not take effect.`;
  if (fault.trigger.kind === 'at') return [missing];
  const { mark, after } = fault.trigger;
  const rule = mark === 'cluster-healthy' ? ' A cluster does not count as healthy while any fault is in effect.' : '';
  return [missing, `Its trigger is the mark ${mark}${after === undefined ? '' : `, after the fault ${after}`}.${rule}`];
}

const APPROVAL =
  'A restore may lose only the writes after its backup, and only after `approve --what data-loss`. docs/reference/cluster-scenarios.md says how `loses_data` names the steps.';

const UNREPLICATED =
  'After a lost majority, only writes that no survivor had committed may be gone (docs/reference/lost-machines.md).';

function approvalNote({ plan, property }: RunResult): string[] {
  if (plan.budget !== 'declared-loss' || property !== 'INV-WORKLOAD') return [];
  return [plan.loss?.unreplicated ? UNREPLICATED : APPROVAL];
}

export function incidentNotes(result: RunResult): string[] {
  const replicated = findSystem(result.plan)?.own?.replicated;
  if (replicated === undefined || result.course === undefined || result.verdict === 'passed') return [];
  return [...needOf(result), ...missingFault(result), ...approvalNote(result), ...replicated.caveats];
}

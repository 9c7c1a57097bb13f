/** Accepted failures among the runs of a campaign. They are looked up when runs are read, so an entry also counts for stored runs. */
import { findSystem, systemOf } from '../../engine/systems/known.ts';
import type { Acceptance } from '../../plan/outcome.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import type { RunRow } from '../storage/database/rows.ts';
import { acceptanceOf, NOT_ACCEPTED } from './acceptance.ts';
import type { Accepted } from './accepted.ts';
import { type AcceptedFailure, failuresOf, type KeyedFailure } from './failure-key.ts';

/** `entry` is that of its first failure. This also counts the run's failures in `accepted`. */
export function acceptanceOfRow(accepted: Accepted, row: RunRow): Acceptance & { readonly entry?: AcceptedFailure } {
  const failures = accepted.entries.length === 0 ? [] : failuresOfRow(row);
  if (failures.length === 0 || accepted.sift(failures).length > 0) return NOT_ACCEPTED;
  return { ...acceptanceOf(accepted.inForce, failures), entry: accepted.entryOf(failures[0]!)! };
}

/** The failures of a stored run that its scenario does not declare. */
export function failuresOfRow(row: RunRow): KeyedFailure[] {
  if (row.verdict !== 'failed' || row.expected || row.planJson === '') return [];
  const plan = JSON.parse(row.planJson) as RunPlan;
  const { findings } = JSON.parse(row.detail) as { findings: Finding[] };
  const system = findSystem(plan);
  // A report without the config has no entries to match. Its keys keep the hosts' names, so more failures count as new.
  if (system === undefined && wasAccepted(row)) return [];
  return failuresOf(system ?? { id: plan.system, hosts: () => [] }, { plan, property: row.property, findings });
}

/** A resumed search must learn the same from a run again, although the file of accepted failures may have changed. */
export function withAcceptance(row: RunRow, wasIdentified = false, known?: Acceptance['known']): RunRow {
  return { ...row, detail: JSON.stringify({ ...JSON.parse(row.detail), wasAccepted: true, wasIdentified, known }) };
}

/** For a report without the config, which has no entries to match. */
export function storedAcceptance(row: RunRow): Acceptance {
  if (!wasAccepted(row)) return NOT_ACCEPTED;
  const { wasIdentified, known } = JSON.parse(row.detail);
  if (wasIdentified === true) return { isAccepted: true, isIdentified: true, known };
  return { isAccepted: true, why: 'the campaign does not record that an accepted failure identifies its bug' };
}

/** Whether all failures of a stored run were accepted when it ran. */
export function wasAccepted({ verdict, detail }: RunRow): boolean {
  return verdict === 'failed' && JSON.parse(detail).wasAccepted === true;
}

/** A run goes by the name of its first failure. If that one is accepted and a later one is not, the later one comes first. */
export function withOpenFirst(result: RunResult, isAccepted: (failure: KeyedFailure) => boolean): RunResult {
  if (result.verdict !== 'failed' || result.findings.length < 2) return result;
  const failures = failuresOf(systemOf(result.plan), result);
  const open = failures.find((each) => !isAccepted(each));
  if (open === undefined || open === failures[0]) return result;
  const findings = [open.finding, ...result.findings.filter((each) => each !== open.finding)];
  return { ...result, property: open.finding.property, findings };
}

export function acceptanceNote({ owner, expires, reason }: AcceptedFailure, verb: 'accepted' | 'waived'): string {
  return `${verb}${owner === undefined ? '' : ` by ${owner}`}${expires === undefined ? '' : ` until ${expires}`}: ${reason}`;
}

import type { IncidentLog } from '../../../engine/operations.ts';
import type { Property } from '../../../engine/property.ts';
import { vacuity } from '../../../engine/random-run.ts';
import type { Us } from '../../../sim/time.ts';
import { durationWords, timelineLine } from '../commands/incident-report.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import {
  BUG_FIELDS,
  fieldText,
  type IncidentEvent,
  type IncidentFacts,
  type IncidentReport,
  REVIEW_FIELDS,
} from '../fleet/incident.ts';
import type { Simulation } from '../subject/simulation.ts';
import { tokenProblems } from './token-audit.ts';

/**
 * INV-AUDIT-NO-GAP for the documents of an incident: the event log of the run is what a review and a bug report are written
 * from, and each document fills every required field and leaves out no event that the log had at that moment. Judged
 * where a scenario names it; a scenario that names it must end with a document or a support token (`tokenProblems`).
 */
export function incidentAudit(simulation: Simulation, { reports, tokens }: KimberliteFleet): Property {
  return {
    id: 'INV-AUDIT-NO-GAP',
    onEvent({ kind }) {
      // Where nothing happened there is nothing to write about (R17).
      if (kind !== 'closed' || vacuity(simulation.engine) !== '') return;
      for (const problem of tokenProblems(tokens)) simulation.report(this.id, 'support-token', { problem });
      if (reports.length === 0 && tokens.length === 0) simulation.report(this.id, 'no-document', {});
      for (const report of reports) {
        for (const problem of reportProblems(report)) {
          simulation.report(this.id, 'document-incomplete', { path: report.path, problem });
        }
      }
    },
  };
}

/** What a document lacks, in the order of its fields; empty when it is complete. */
export function reportProblems({ kind, text, facts }: IncidentReport): string[] {
  const problems: string[] = [];
  for (const field of kind === 'review' ? REVIEW_FIELDS : BUG_FIELDS) {
    if (fieldText(text, field) === '') problems.push(`${field} is empty`);
  }
  const log = fieldText(text, kind === 'review' ? 'Timeline' : 'Steps to Reproduce').split('\n');
  for (const event of facts.events) if (!log.includes(timelineLine(event))) problems.push(`left out: ${event.what}`);
  if (kind === 'bug') {
    const again = `- npx firedrill run ${facts.scenario} --variant ${facts.variant} --seed ${facts.seed}`;
    return log.includes(again) ? problems : [...problems, 'says not how to run it again'];
  }
  const times = log.map((line) => line.slice(2, 26));
  if (times.some((time, index) => index > 0 && time < (times[index - 1] as string)))
    problems.push('timeline runs back');
  if (fieldText(text, 'Duration') !== durationWords(facts)) problems.push('Duration is not the span of the timeline');
  if (!/\(P\d, [\w-]+\)/.test(fieldText(text, 'Action Items'))) problems.push('Action Items lack priority or owner');
  return problems;
}

/** What the documents of an incident are written from. */
export function factsOf(simulation: Simulation, fleet: KimberliteFleet, seen: IncidentLog): IncidentFacts {
  const { scenario, variant, seed, startWallMs } = simulation.plan;
  const events: { readonly atUs: Us; readonly what: string }[] = [];
  const alerts = seen.alerts();
  for (const { id, labels, firingUs, resolvedUs } of alerts) {
    events.push({ atUs: firingUs, what: `${id} fires (${labels})` });
    if (resolvedUs >= 0) events.push({ atUs: resolvedUs, what: `${id} is resolved (${labels})` });
  }
  for (const { atUs, act, about } of fleet.people.records) events.push({ atUs, what: `${act}: ${about}` });
  for (const { step, startedUs, code } of seen.commands())
    events.push({ atUs: startedUs, what: `step ${step} (exit ${code})` });
  const since = alerts.reduce((first, { firingUs }) => Math.min(first, firingUs), Number.MAX_SAFE_INTEGER);
  const log = events
    .filter(({ atUs }) => atUs >= since)
    .sort((one, other) => one.atUs - other.atUs)
    .map(({ atUs, what }): IncidentEvent => ({ atMs: startWallMs + Math.floor(atUs / 1_000), what }));
  const fired = [...new Set(alerts.map(({ id }) => id))];
  return { scenario, variant, seed, alerts: fired, events: log, acknowledged: simulation.acknowledged };
}

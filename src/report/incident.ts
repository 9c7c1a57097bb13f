/** What happened in one run of a scenario. The terminal shows a part of it (run-course.ts), and the page all of it. */

import { findSystem } from '../cluster/registry/registry.ts';
import type { AlertRecord, Course, RunResult } from '../plan/result.ts';
import { alertWords } from './alert-words.ts';
import { durationText } from './duration.ts';
import { findingText, hostNames } from './findings.ts';
import type { Incident, IncidentEvent } from './incident-model.ts';
import { incidentNotes } from './incident-notes.ts';

const HOSTS_MAX = 3;

function faultEvents({ plan }: RunResult, { faults }: Course): IncidentEvent[] {
  const names = hostNames(plan);
  return faults.map(({ kind, atUs, hosts }) => {
    const all = hosts.map((host) => names(host)).join(', ');
    const where = hosts.length > HOSTS_MAX ? `${hosts.length} hosts` : all;
    return {
      atUs,
      kind: 'fault',
      text: where === '' ? kind : `${kind} on ${where}`,
      ...(where !== all && { details: [all] }),
    };
  });
}

/** Alerts that fire or clear at one instant are one event. */
function alertEvents({ plan, alerts }: RunResult): IncidentEvent[] {
  const nameOf = ({ name }: AlertRecord): string => alertWords(plan.system, name);
  const textOf = (same: readonly AlertRecord[]): string => [...new Set(same.map(nameOf))].join(', ');
  const detailOf = (alert: AlertRecord): string =>
    `${nameOf(alert)} ${alert.labels}`.trim() + (alert.resolvedUs < 0 ? ', which still fired at the end' : '');
  const fired = alerts.filter(({ firingUs }) => firingUs >= 0);
  const cleared = fired.filter(({ resolvedUs }) => resolvedUs >= 0);
  return [
    ...[...Map.groupBy(fired, ({ firingUs }) => firingUs)].map(([atUs, same]): IncidentEvent => {
      const untilUs = same.every((each) => cleared.includes(each)) && Math.max(...same.map((each) => each.resolvedUs));
      return { atUs, kind: 'alert', text: textOf(same), details: same.map(detailOf), ...(untilUs && { untilUs }) };
    }),
    ...[...Map.groupBy(cleared, ({ resolvedUs }) => resolvedUs)].map(
      ([atUs, same]): IncidentEvent => ({ atUs, kind: 'cleared', text: textOf(same) }),
    ),
  ];
}

/** A cluster that recovers by itself does so after each fault, so it has no single moment of recovery. */
const recoversAlone = ({ service }: Course): boolean => (service?.recoveryUs ?? -1) >= 0;

function recoveryText({ plan, alerts, alertToRecoveryUs }: RunResult, course: Course): string {
  const first = alerts.some(({ firingUs }) => firingUs === course.beganUs) ? 'the alert' : 'the first fault';
  const [tookUs, since] = recoversAlone(course)
    ? [course.service!.recoveryUs, 'the end of a fault, at the longest']
    : [alertToRecoveryUs, first];
  const took = tookUs < 0 ? 'no recovery was measured' : `${durationText(tookUs)} after ${since}`;
  return plan.mttrUs > 0 ? `${took}; the target is ${durationText(plan.mttrUs)}` : took;
}

/** In the order of time. */
export function incidentEvents(result: RunResult, course: Course): IncidentEvent[] {
  const { plan, alertToRecoveryUs } = result;
  const events = [...faultEvents(result, course), ...alertEvents(result)];
  for (const [command, { step, startedUs, endedUs }] of result.commands.entries()) {
    const kind = plan.operator?.steps.find(({ id }) => id === step)?.phase ?? 'command';
    events.push({ atUs: startedUs, untilUs: endedUs, kind, text: step, command });
  }
  if (alertToRecoveryUs >= 0 && !recoversAlone(course))
    events.push({ atUs: course.beganUs + alertToRecoveryUs, kind: 'recovered', text: recoveryText(result, course) });
  const finding = result.findings.find(({ property }) => property === result.property);
  if (finding !== undefined)
    events.push({ atUs: finding.atUs, kind: 'FAILED', text: findingText(finding, hostNames(plan)) });
  return events.sort((one, other) => one.atUs - other.atUs);
}

/** The scenario's required coverage points show that the faults had their effect, such as a write that really tore. */
export function reachedLines({ plan, reached }: RunResult): string[] {
  const points = plan.mustReach.filter((point) => !point.includes(':') && reached.some(([name]) => name === point));
  const shown = points.map((point) => point.replaceAll('-', ' '));
  return points.length === 0 ? [] : [`Required events that took place: ${shown.join(', ')}.`];
}

/** Only a run that passed has been checked to its end. */
export function heldLines({ plan, verdict, acknowledged }: RunResult, { checked }: Course, hasIds: boolean): string[] {
  if (verdict !== 'passed') return [];
  const worded = Object.entries(findSystem(plan)?.invariants?.(plan) ?? {}).filter(([id]) => checked.includes(id));
  if (worded.length === 0)
    return [hasIds ? `No property failed: ${checked.join(', ')}.` : 'No check failed. --verbose lists the checks.'];
  return [
    `Every invariant held over ${acknowledged} acknowledged operations, among them:`,
    ...worded.map(([id, words]) => (hasIds ? `  ${words} (${id})` : `  ${words}`)),
  ];
}

/** Undefined unless the run is one of a scenario. */
export function incidentOf(result: RunResult): Incident | undefined {
  const { course, plan, restsOn = [] } = result;
  if (course === undefined) return undefined;
  return {
    events: incidentEvents(result, course),
    recovery: recoveryText(result, course),
    ...(course.beganUs >= 0 && !recoversAlone(course) && { beganUs: course.beganUs }),
    targetUs: plan.mttrUs,
    ...(course.service && { outageUs: course.service.outageUs, outageFromUs: course.service.outageFromUs }),
    shown: [...reachedLines(result), ...heldLines(result, course, true)],
    notes: [...new Set([...restsOn, ...incidentNotes(result)])],
  };
}

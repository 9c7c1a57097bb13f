/** One run of a scenario on one screen: its faults, alerts, commands and recovery, and the properties that held. */

import { findSystem } from '../cluster/registry/registry.ts';
import type { CommandRecord, Course, RunResult } from '../plan/result.ts';
import { alertWords } from './alert-words.ts';
import { durationText } from './duration.ts';
import { scenarioWords } from './failure.ts';
import { findingText, hostNames } from './findings.ts';
import { wrappedCell } from './fitted-table.ts';
import { plainText } from './plain-text.ts';
import { subjectOf } from './subject.ts';

interface Line {
  readonly atUs: number;
  readonly kind: 'fault' | 'alert' | 'diagnose' | 'resolve' | 'recovered' | 'FAILED';
  readonly text: string;
}

/** With the heading and the verdict, this many lines fill a screen. */
const LINES_MAX = 16;
/** A longer run first loses diagnoses, and then further alerts, faults and repairs. This many of each always stay. */
const KEPT_MIN = [
  ['diagnose', 1],
  ['alert', 2],
  ['fault', 6],
  ['resolve', 5],
] as const;
const HOSTS_MAX = 3;
const KIND_WIDTH = 'recovered'.length;
const TIME_WIDTH = 6;
const INDENT = ' '.repeat(TIME_WIDTH + KIND_WIDTH + 4);

/** The first line of a step that does more than loop, wait or set a constant. Dots stand for the others. */
function commandText({ script, on }: CommandRecord): string {
  const lines = script
    .replaceAll(/\s*\\\n\s*/g, ' ')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));
  const shown = lines.find((line) => !/^(for .*do$|sleep \S+$|set -|\w+=[^\s(]*$)/.test(line)) ?? lines[0] ?? '';
  return `${on === 'operator' ? '' : on}$ ${shown}${lines.length > 1 ? ' ...' : ''}`;
}

function linesOf(result: RunResult, course: Course): Line[] {
  const { plan } = result;
  const names = hostNames(plan);
  const lines = course.faults.map(({ kind, atUs, hosts }): Line => {
    const where = hosts.length > HOSTS_MAX ? `${hosts.length} hosts` : hosts.map((host) => names(host)).join(', ');
    return { atUs, kind: 'fault', text: where === '' ? kind : `${kind} on ${where}` };
  });
  const fired = result.alerts.filter(({ firingUs }) => firingUs >= 0);
  for (const [atUs, alerts] of Map.groupBy(fired, ({ firingUs }) => firingUs)) {
    lines.push({
      atUs,
      kind: 'alert',
      text: [...new Set(alerts.map(({ name }) => alertWords(plan.system, name)))].join(', '),
    });
  }
  for (const command of result.commands) {
    const kind = plan.operator?.steps.find(({ id }) => id === command.step)?.phase;
    if (kind === 'diagnose' || kind === 'resolve') {
      lines.push({ atUs: command.startedUs, kind, text: commandText(command) });
    }
  }
  // A cluster that recovers by itself does so after each fault, and `serviceLines` reports that.
  if (result.alertToRecoveryUs >= 0 && (course.service?.recoveryUs ?? -1) < 0) {
    const target = plan.mttrUs > 0 ? `; the target is ${durationText(plan.mttrUs)}` : '';
    const since = fired.some(({ firingUs }) => firingUs === course.beganUs) ? 'alert' : 'first fault';
    const text = `${durationText(result.alertToRecoveryUs)} after the ${since}${target}`;
    lines.push({ atUs: course.beganUs + result.alertToRecoveryUs, kind: 'recovered', text });
  }
  const finding = result.findings.find(({ property }) => property === result.property);
  if (finding !== undefined) lines.push({ atUs: finding.atUs, kind: 'FAILED', text: findingText(finding, names) });
  return lines.sort((one, other) => one.atUs - other.atUs);
}

function fitted(all: readonly Line[]): readonly Line[] {
  let lines = all;
  for (const [kind, keptMin] of KEPT_MIN) {
    const excess = lines.length - LINES_MAX;
    if (excess <= 0) break;
    const dropped = lines
      .filter((line) => line.kind === kind)
      .slice(keptMin)
      .slice(-excess);
    lines = lines.filter((line) => !dropped.includes(line));
  }
  return lines;
}

function lineText({ atUs, kind, text }: Line, columns: number): string {
  const seconds = Math.floor(atUs / 1_000_000);
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  const width = Math.max(20, columns - INDENT.length);
  const plain = plainText(text);
  const isCut = (kind === 'diagnose' || kind === 'resolve') && plain.length > width;
  const shown = isCut ? `${plain.slice(0, width - 3)}...` : wrappedCell(plain, width).replaceAll('\n', `\n${INDENT}`);
  return `${time.padStart(TIME_WIDTH)}  ${kind.padEnd(KIND_WIDTH)}  ${shown}`;
}

/** The scenario's required coverage points show that the faults had their effect, such as a write that really tore. */
function reachedLines({ plan, reached }: RunResult, hasIds: boolean): string[] {
  const points = plan.mustReach.filter((point) => !point.includes(':') && reached.some(([name]) => name === point));
  const shown = hasIds ? points : points.map((point) => point.replaceAll('-', ' '));
  return points.length === 0 ? [] : [`Required events that took place: ${shown.join(', ')}.`];
}

/** Only a run that passed has been checked to its end. */
function heldLines({ plan, verdict, acknowledged }: RunResult, { checked }: Course, hasIds: boolean): string[] {
  if (verdict !== 'passed') return [];
  const worded = Object.entries(findSystem(plan.system)?.invariants?.(plan) ?? {}).filter(([id]) =>
    checked.includes(id),
  );
  if (worded.length === 0)
    return [hasIds ? `No property failed: ${checked.join(', ')}.` : 'No check failed. --verbose lists the checks.'];
  return [
    `Every invariant held over ${acknowledged} acknowledged operations, among them:`,
    ...worded.map(([id, words]) => (hasIds ? `  ${words} (${id})` : `  ${words}`)),
  ];
}

/** Times are virtual minutes and seconds. */
export function runCourse(
  result: RunResult,
  course: Course,
  title: string,
  columns: number,
  isVerbose = false,
): string {
  const { plan } = result;
  const wrapped = (text: string): string => wrappedCell(plainText(text), columns);
  const all = linesOf(result, course);
  const lines = fitted(all);
  const omitted = all.length - lines.length;
  return [
    wrapped(`${scenarioWords(plan)}${title === '' ? '' : `: ${title}`}`),
    wrapped(`System: ${subjectOf([plan])}`),
    '',
    ...lines.map((line) => lineText(line, columns)),
    ...(omitted === 0 ? [] : [`${INDENT}(${omitted} more left out; firedrill tui shows all)`]),
    '',
    ...[...reachedLines(result, isVerbose), ...heldLines(result, course, isVerbose)].map(wrapped),
  ]
    .join('\n')
    .trimEnd();
}

/** One run of a scenario on one screen: its faults, alerts, commands and recovery, and the properties that held. */

import type { CommandRecord, Course, RunResult } from '../plan/result.ts';
import { scenarioWords } from '../plan/run-name.ts';
import { wrappedCell } from './fitted-table.ts';
import { heldLines, incidentEvents, reachedLines } from './incident.ts';
import type { IncidentEvent } from './incident-model.ts';
import { plainText } from './plain-text.ts';
import { subjectOf } from './subject.ts';

/** With the heading and the verdict, this many lines fill a screen. */
const LINES_MAX = 16;
/** A longer run first loses diagnoses, and then further alerts, faults and repairs. This many of each always stay. */
const KEPT_MIN = [
  ['diagnose', 1],
  ['alert', 2],
  ['fault', 6],
  ['resolve', 5],
] as const;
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

function linesOf(result: RunResult, course: Course): IncidentEvent[] {
  return incidentEvents(result, course)
    .filter(({ kind }) => kind !== 'cleared' && kind !== 'prepare' && kind !== 'command')
    .map((line) =>
      line.command === undefined ? line : { ...line, text: commandText(result.commands[line.command]!) },
    );
}

function fitted(all: readonly IncidentEvent[]): readonly IncidentEvent[] {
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

function lineText({ atUs, kind, text }: IncidentEvent, columns: number): string {
  const seconds = Math.floor(atUs / 1_000_000);
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  const width = Math.max(20, columns - INDENT.length);
  const plain = plainText(text);
  const isCut = (kind === 'diagnose' || kind === 'resolve') && plain.length > width;
  const shown = isCut ? `${plain.slice(0, width - 3)}...` : wrappedCell(plain, width).replaceAll('\n', `\n${INDENT}`);
  return `${time.padStart(TIME_WIDTH)}  ${kind.padEnd(KIND_WIDTH)}  ${shown}`;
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
    ...(omitted === 0 ? [] : [`${INDENT}(${omitted} more left out; --html FILE writes a page with all)`]),
    '',
    ...[...reachedLines(result), ...heldLines(result, course, isVerbose)].map(wrapped),
  ]
    .join('\n')
    .trimEnd();
}

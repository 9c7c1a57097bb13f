/** What `firedrill run` prints in place of its table when many scenarios have run: one screen, for a first-time reader. */

import { findSystem } from '../engine/systems/known.ts';
import { countText } from '../plan/count-text.ts';
import { runTitle } from '../plan/run-name.ts';
import { type FoundRun, foundInstructions, type SystemSums, sumsBySystem, sumsOf } from './class-sums.ts';
import { explanation, propertyMeaning } from './findings.ts';
import { wrappedCell } from './fitted-table.ts';
import type { Painter } from './paint.ts';
import { plainText } from './plain-text.ts';
import { type JudgedRun, totalsOf } from './run-report.ts';
import { totalsText } from './run-table.ts';

const SERIOUS_MAX = 3;
const UNEXPECTED_MAX = 3;
/** Longer lines are hard to read, however wide the terminal is. */
const WIDTH_MAX = 120;

const HEADS = ['system', 'what it is', 'procedures that work', 'runbook errors'] as const;

export function runSummary(runs: readonly JudgedRun[], paint: Painter, columns: number): string {
  const wrapped = (text: string, indent = ''): string[] =>
    wrappedCell(plainText(text), Math.max(20, Math.min(columns, WIDTH_MAX) - indent.length))
      .split('\n')
      .map((line) => indent + line);
  const all = sumsOf('', runs);
  // Runs without their faults or their repair say nothing about a runbook.
  if (all.procedures + all.variants === 0)
    return `${[totalsText(runs, paint), ...unexpectedLines(runs, paint)].join('\n')}\n`;
  // The system that ran first leads the table and the findings. With all scenarios, that is the replicated log.
  const lead = runs[0]?.result.plan.system;
  const systems = sumsBySystem(runs).sort((one, other) => Number(other.system === lead) - Number(one.system === lead));
  const serious = mostSerious(runs, lead).flatMap((run, index) => [
    ...wrapped(findingSentences(run), '   ').map((line, at) => (at === 0 ? `${index + 1}.${line.slice(2)}` : line)),
    `   ${run.again}`,
  ]);
  const lines = [
    ...wrapped(ranText(runs, systems)),
    '',
    ...tableLines(systems),
    '',
    ...wrapped([proceduresText(all), doubtsText(all)].join(' ').trim()),
    ...(totalsOf(runs).unexpected === 0 ? [] : [totalsText(runs, paint), ...unexpectedLines(runs, paint)]),
    ...(serious.length === 0 ? [] : ['', 'Among the errors that these scenarios show in the runbooks:', ...serious]),
  ];
  return `${lines.join('\n')}\n`;
}

function ranText(runs: readonly JudgedRun[], systems: readonly SystemSums[]): string {
  const scenarios = new Set(runs.flatMap(({ result: { plan } }) => (plan.variant === 'swarm' ? [] : [plan.scenario])));
  const areModels = systems.every(({ system }) => findSystem(system)?.about !== undefined);
  const where = `${areModels ? 'models of ' : ''}${countText(systems.length, 'system')}`;
  return `firedrill ran ${countText(scenarios.size, 'scenario')} on ${where}, and tried a runbook procedure in each.`;
}

function tableLines(systems: readonly SystemSums[]): string[] {
  const rows = systems.map(({ system, procedures, passed, instructions }) => [
    system,
    findSystem(system)?.about ?? 'your system',
    procedures === 0 ? '-' : `${passed} of ${procedures}`,
    String(Object.values(instructions).reduce((sum, count) => sum + count)),
  ]);
  const all = [HEADS, ...rows];
  const widths = HEADS.map((_, column) => Math.max(...all.map((row) => row[column]!.length)));
  const padded = (cell: string, column: number): string =>
    column < 2 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!);
  return all.map((row) => row.map(padded).join('  '));
}

function proceduresText({ corrected, useMend }: SystemSums): string {
  return [
    ...(corrected === 0
      ? []
      : [`In ${corrected} of the working procedures, the scenario changes or adds to the runbook's steps.`]),
    ...(useMend === 0
      ? []
      : [`In ${useMend}, the simulator itself does a repair that has no command, such as replacing a cable.`]),
  ].join(' ');
}

function doubtsText({ variants, standings }: SystemSums): string {
  const others = variants - standings.finding;
  if (others === 0) return '';
  return `Not counted as runbook errors: ${countText(others, 'failure')} that an assumption or an operator's mistake explains.`;
}

function findingSentences({ finding, result: { plan } }: FoundRun): string {
  const { instruction, title, property, happens } = finding;
  return `${plan.system}, ${instruction}: ${happens ?? `${title}. As a result, ${propertyMeaning(property, plan.system)}.`}`;
}

/** Harm comes first, and then the gravest incident. One finding for each system keeps the screen from being about one runbook. */
function mostSerious(runs: readonly JudgedRun[], lead: string | undefined): FoundRun[] {
  const rank = ({ finding }: FoundRun): string => `${finding.class.startsWith('harmful') ? 0 : 1} ${finding.severity}`;
  const found = foundInstructions(runs).sort(
    (one, other) => Number(rank(one) > rank(other)) - Number(rank(one) < rank(other)),
  );
  const firsts = [...Map.groupBy(found, ({ result }) => result.plan.system).values()].map(([first]) => first!);
  const leading = firsts.filter(({ result }) => result.plan.system === lead);
  return [...new Set([...leading, ...firsts, ...found])].slice(0, SERIOUS_MAX);
}

function unexpectedLines(runs: readonly JudgedRun[], paint: Painter): string[] {
  const odd = runs.filter(({ expected }) => !expected);
  const lines = odd.slice(0, UNEXPECTED_MAX).flatMap(({ result, again }) => {
    const words = plainText([result.property, explanation(result)].filter((part) => part !== '').join(': '));
    return [`${runTitle(result.plan)}: ${paint.bad(result.verdict)} ${words}`.trimEnd(), `   ${again}`];
  });
  if (odd.length > UNEXPECTED_MAX) lines.push(`... and ${odd.length - UNEXPECTED_MAX} more; --table shows them all`);
  return lines.length === 0 ? [] : ['', 'Not as expected:', ...lines];
}

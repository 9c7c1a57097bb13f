/** What `firedrill run` prints in place of its table when many scenarios have run: one screen. */
import { CLASSES } from '../plan/classified.ts';
import { type FoundRun, foundInstructions, sumsBySystem } from './class-sums.ts';
import { conclusionText } from './conclusion.ts';
import { explanation, propertyMeaning } from './findings.ts';
import { wrappedCell } from './fitted-table.ts';
import type { Painter } from './paint.ts';
import { plainText } from './plain-text.ts';
import type { JudgedRun } from './run-report.ts';
import { totalsText } from './run-table.ts';

const SERIOUS_MAX = 3;
const UNEXPECTED_MAX = 3;
/** Longer lines are hard to read, however wide the terminal is. */
const WIDTH_MAX = 120;

/** Two lines of headings, so that the table fits into 80 columns. */
const HEADS = [
  ['', 'system'],
  ['procedures', 'passed'],
  ['as', 'written'],
  ['with', 'mend'],
  ['', 'harmful'],
  ['with 2nd', 'fault'],
  ['product', 'defect'],
  ['mis-', 'leading'],
  ['in-', 'effective'],
] as const;

export function runSummary(runs: readonly JudgedRun[], paint: Painter, columns: number): string {
  const wrapped = (text: string, indent = ''): string[] =>
    wrappedCell(plainText(text), Math.max(20, Math.min(columns, WIDTH_MAX) - indent.length))
      .split('\n')
      .map((line) => indent + line);
  const conclusion = conclusionText(runs);
  const serious = mostSerious(runs).flatMap(({ finding, again, result: { plan } }, index) => {
    const meaning = propertyMeaning(finding.property, plan.system);
    const text = `${plan.system}, ${finding.class}: ${finding.title} (${finding.property}: ${meaning}).`;
    return [
      ...wrapped(text, '   ').map((line, at) => (at === 0 ? `${index + 1}.${line.slice(2)}` : line)),
      `   ${again}`,
    ];
  });
  const lines = [
    ...(conclusion === '' ? [] : [...tableLines(runs), '', ...wrapped(conclusion)]),
    totalsText(runs, paint),
    ...unexpectedLines(runs, paint),
    ...(serious.length === 0 ? [] : ['', 'The most serious findings:', ...serious]),
  ];
  return `${lines.join('\n')}\n`;
}

function tableLines(runs: readonly JudgedRun[]): string[] {
  const rows = sumsBySystem(runs).map(({ system, procedures, passed, followText, useMend, instructions }) => [
    system,
    `${passed} of ${procedures}`,
    ...[followText, useMend, ...CLASSES.map((name) => instructions[name])].map(String),
  ]);
  const all = [HEADS.map(([top]) => top), HEADS.map(([, bottom]) => bottom), ...rows];
  const widths = HEADS.map((_, column) => Math.max(...all.map((row) => row[column]!.length)));
  const padded = (cell: string, column: number): string =>
    column === 0 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!);
  return all.map((row) => row.map(padded).join(' '));
}

/** One finding for each system comes first, so that the screen is not all about one runbook. */
function mostSerious(runs: readonly JudgedRun[]): FoundRun[] {
  const found = foundInstructions(runs);
  const worst = found.filter(({ finding }) => finding.class === found[0]?.finding.class);
  const firsts = [...Map.groupBy(worst, ({ result }) => result.plan.system).values()].map(([first]) => first!);
  return [...new Set([...firsts, ...found])].slice(0, SERIOUS_MAX);
}

function unexpectedLines(runs: readonly JudgedRun[], paint: Painter): string[] {
  const odd = runs.filter(({ expected }) => !expected);
  const lines = odd.slice(0, UNEXPECTED_MAX).flatMap(({ result, again }) => {
    const { scenario, variant, seed } = result.plan;
    const words = plainText([result.property, explanation(result)].filter((part) => part !== '').join(': '));
    return [`${scenario} ${variant} seed ${seed}: ${paint.bad(result.verdict)} ${words}`.trimEnd(), `   ${again}`];
  });
  if (odd.length > UNEXPECTED_MAX) lines.push(`... and ${odd.length - UNEXPECTED_MAX} more; --table shows them all`);
  return lines.length === 0 ? [] : ['', 'Not as expected:', ...lines];
}

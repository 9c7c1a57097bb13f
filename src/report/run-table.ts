import { countText } from '../plan/count-text.ts';
import type { RunPlan } from '../plan/plan.ts';
import { runTitle, scenarioName } from '../plan/run-name.ts';
import { foundRuns } from './class-sums.ts';
import { classText } from './class-words.ts';
import { conclusionText } from './conclusion.ts';
import { durationText } from './duration.ts';
import { evidenceLines } from './finding-evidence.ts';
import { explanation, findingText, hostNames } from './findings.ts';
import { fittedTable, wrappedCell } from './fitted-table.ts';
import type { Painter } from './paint.ts';
import { plainText } from './plain-text.ts';
import { type JudgedRun, totalsOf } from './run-report.ts';

const HEAD = ['scenario', 'seeds', 'verdict', 'as expected', 'recovery', 'target', 'property or reason'];
/** Runs that are explained one by one below the table; more would hide it. */
const EXPLAINED_MAX = 10;
const FINDINGS_MAX = 5;
const WORDS_COLUMN = 46;

/**
 * The table at the end of `run`: a row for each scenario and variant, in the order of the runs. `recovery` is the time
 * from the first alert to recovery (median and longest over several seeds), `target` the runbook's. Ends with the
 * totals, the runs that were not as expected, each explained, and what it all comes to in a sentence.
 */
export function runTable(
  runs: readonly JudgedRun[],
  paint: Painter,
  columns = Number.POSITIVE_INFINITY,
  isListed: (run: JudgedRun) => boolean = () => true,
): string {
  const rows = groups(runs).map((group) => row(group, paint));
  return `${fittedTable(HEAD, rows, columns)}\n\n${runVerdicts(runs, paint, columns, isListed)}`;
}

/** What follows the table, or the course of a single run. `isListed` is false for the runs that are explained elsewhere. */
export function runVerdicts(
  runs: readonly JudgedRun[],
  paint: Painter,
  columns: number,
  isListed: (run: JudgedRun) => boolean,
): string {
  const parts = [totalsText(runs, paint), ...explained(runs.filter(isListed), paint)];
  const found = foundRuns(runs).map(
    ({ result, finding }) =>
      `${scenarioName(result.plan.scenario)}: ${finding.standing}, ${finding.class}. ${classText(finding)}`,
  );
  // A single finding is in the conclusion.
  if (found.length > 1) parts.push('', ...found.map((line) => wrappedCell(plainText(line), columns)));
  const conclusion = plainText(conclusionText(runs));
  if (conclusion !== '') parts.push('', ...wrappedCell(conclusion, columns).split('\n'));
  const [only, another] = foundRuns(runs);
  if (only !== undefined && another === undefined) parts.push(...evidenceLines(only, columns));
  return [...parts, ''].join('\n');
}

function groups(runs: readonly JudgedRun[]): JudgedRun[][] {
  return [...Map.groupBy(runs, ({ result: { plan } }) => `${plan.scenario} ${plan.variant} ${plan.profile}`).values()];
}

function row(group: readonly JudgedRun[], paint: Painter): string[] {
  const { plan } = group[0]!.result;
  const odd = group.filter(({ expected }) => !expected);
  const asDeclared = group.every(({ observed }) => observed === true)
    ? '-'
    : odd.length === 0
      ? paint.good('yes')
      : paint.bad(group.length === 1 ? 'NO' : `NO, ${odd.length} not`);
  return [
    nameText(plan),
    seedsText(group),
    verdictText(group),
    asDeclared,
    recoveryText(group),
    plan.mttrUs > 0 ? durationText(plan.mttrUs) : '-',
    wrappedCell(wordsOf(odd.length > 0 ? odd : group), WORDS_COLUMN),
  ];
}

function nameText({ scenario, variant, profile }: RunPlan): string {
  return [
    scenarioName(scenario, variant === 'swarm'),
    ...(variant === 'literal' ? ['as written'] : []),
    ...(profile === 'intended' ? [] : [profile.replaceAll('_', ' ')]),
  ].join(', ');
}

/** `7`, `1..200`, or the count when the seeds have gaps. */
function seedsText(group: readonly JudgedRun[]): string {
  const seeds = group.map(({ result }) => result.plan.seed);
  const [first, last] = [seeds[0]!, seeds.at(-1)!];
  if (seeds.length === 1) return String(first);
  return last - first === seeds.length - 1 ? `${first}..${last}` : `${countText(seeds.length, 'seed')}`;
}

function verdictText(group: readonly JudgedRun[]): string {
  if (group.length === 1) return group[0]!.result.verdict;
  const { passed, failed, inconclusive } = totalsOf(group);
  const parts: [number, string][] = [
    [passed, 'passed'],
    [failed, 'failed'],
    [inconclusive, 'inconclusive'],
  ];
  return parts.flatMap(([count, word]) => (count > 0 ? [`${count} ${word}`] : [])).join(', ');
}

function recoveryText(group: readonly JudgedRun[]): string {
  const times = group.map(({ result }) => result.alertToRecoveryUs).filter((timeUs) => timeUs >= 0);
  times.sort((left, right) => left - right);
  if (times.length === 0) return '-';
  if (group.length === 1) return durationText(times[0]!);
  const [median, longest] = [durationText(times[(times.length - 1) >> 1]!), durationText(times.at(-1)!)];
  return median === longest ? median : `${median}, max ${longest}`;
}

/** The properties and reasons of a group, each once, the most frequent first. */
function wordsOf(group: readonly JudgedRun[]): string {
  const counts = new Map<string, number>();
  for (const { result } of group) {
    const words = result.verdict === 'failed' ? result.property : result.reason;
    if (words !== '') counts.set(words, (counts.get(words) ?? 0) + 1);
  }
  return [...counts]
    .sort(([leftWords, left], [rightWords, right]) => right - left || (leftWords < rightWords ? -1 : 1))
    .map(([words, count]) => (group.length === 1 ? words : `${words} (${count})`))
    .join(', ');
}

export function totalsText(runs: readonly JudgedRun[], paint: Painter): string {
  const { passed, failed, inconclusive, unexpected } = totalsOf(runs);
  const text = `${runs.length} ${runs.length === 1 ? 'run' : 'runs'}: ${passed} passed, ${failed} failed, ${inconclusive} inconclusive; `;
  return text + (unexpected === 0 ? paint.good('all as expected') : paint.bad(`${unexpected} not as expected`));
}

function explained(runs: readonly JudgedRun[], paint: Painter): string[] {
  const odd = runs.filter(({ expected }) => !expected);
  const lines = odd.slice(0, EXPLAINED_MAX).flatMap((run) => ['', ...explainedRun(run, paint)]);
  if (odd.length > EXPLAINED_MAX) lines.push('', `... and ${odd.length - EXPLAINED_MAX} more; --json has them all`);
  return lines;
}

function explainedRun({ result, again }: JudgedRun, paint: Painter): string[] {
  const { plan, findings } = result;
  const declared = plan.expectedFailure === null ? '' : `, expected to fail ${plan.expectedFailure.property}`;
  // These lines hold what commands printed, and may be coloured beside.
  const words = plainText(explanation(result));
  const verdict = result.verdict === 'inconclusive' ? paint.doubtful(result.verdict) : paint.bad(result.verdict);
  const lines = [`${runTitle(plan)}: ${verdict}${declared}`];
  if (findings.length === 0 && words !== '') lines.push(`  ${words}`);
  lines.push(
    ...findings.slice(0, FINDINGS_MAX).map((finding) => `  ${plainText(findingText(finding, hostNames(result.plan)))}`),
  );
  if (findings.length > FINDINGS_MAX) lines.push(`  ... and ${findings.length - FINDINGS_MAX} more findings`);
  for (const command of result.commands) {
    if (!command.asExpected)
      lines.push(`  step ${command.step} on ${command.on} exited ${command.code}, not as expected`);
  }
  lines.push(`  again: ${again}`);
  return lines;
}

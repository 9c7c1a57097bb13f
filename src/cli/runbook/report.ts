/** Prints what a runbook's commands did: as lines, as JSON, and as annotations of GitHub Actions. */

import type { RunPlan } from '../../plan/plan.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { plainText } from '../../report/plain-text.ts';
import type { Verdict } from '../../scenarios/runbook/judge.ts';
import type { Problem } from '../../scenarios/runbook/reader.ts';
import type { StandIn } from '../../scenarios/runbook/stand-ins.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface Reading {
  readonly plan: RunPlan;
  readonly total: number;
  readonly problems: readonly Problem[];
  readonly standIns: readonly StandIn[];
  readonly moved: readonly { readonly line: number; readonly host: string }[];
  readonly skippedBlocks: readonly number[];
  readonly findings: readonly string[];
}

export interface ReportOptions {
  readonly file: string;
  readonly scenario: string | null;
  readonly write: string | null;
  readonly github: boolean;
  readonly json: boolean;
}

const WORDS: Readonly<Record<Verdict, string>> = {
  wrong: 'the runbook is wrong',
  'not-modelled': 'firedrill does not model this',
  'not-checked': 'not checked',
};

export function printReport(reading: Reading, options: ReportOptions, out: CommandOutput): void {
  const { plan, total, problems, standIns, moved, skippedBlocks, findings } = reading;
  const { file, scenario, write } = options;
  const count = (wanted: Verdict): number => problems.filter(({ verdict }) => verdict === wanted).length;
  const [wrong, notModelled, notChecked] = [count('wrong'), count('not-modelled'), count('not-checked')];
  const counts = { commands: total, worked: total - problems.length, wrong, notModelled, notChecked };
  if (options.json) {
    const about = { runbook: 1, file, system: plan.system, scenario, seed: plan.seed };
    const document = { ...about, counts, problems, standIns, moved, skippedBlocks, findings };
    out.stdout(`${JSON.stringify(maskedData(document), null, 2)}\n`, 'document');
    return;
  }
  const replaced = standIns.map(({ line, kind, name, by }) => ({
    line,
    verdict: 'not-checked' as const,
    message: `the ${kind} ${name}; ${by} stood in for it`,
  }));
  for (const problem of [...replaced, ...problems].sort((one, other) => one.line - other.line)) {
    out.stdout(`${file}:${problem.line}: ${WORDS[problem.verdict]}: ${problem.message}\n`);
    if (options.github) out.stdout(annotation(file, maskedData(problem)), 'document');
  }
  for (const finding of findings) out.stdout(`A check of the system failed meanwhile: ${finding}\n`);
  out.stdout(
    `${counts.worked} of ${total} commands worked on ${plan.system}: ${wrong} wrong, ${notModelled} not modelled, ${notChecked} not checked.\n`,
  );
  if (standIns.length > 0)
    out.stdout(
      `The commands ran with stand-ins for what ${plan.system} lacks, so those names are not checked. --stand-ins never runs them as written.\n`,
    );
  else if (problems.some(({ kind }) => kind === 'placeholder'))
    out.stdout('--stand-ins always runs the commands that have placeholders with values of its own.\n');
  for (const [host, lines] of Map.groupBy(moved, (each) => each.host))
    out.stdout(
      `Commands for a local server that ran on ${host}, by line: ${lines.map(({ line }) => line).join(', ')}.\n`,
    );
  if (skippedBlocks.length > 0)
    out.stdout(`Blocks that are skipped or are not shell, by line: ${skippedBlocks.join(', ')}.\n`);
  if (write !== null) out.stdout(`Wrote ${write}. Add its fault and its mark, then run it.\n`);
}

/** A workflow command of GitHub Actions. Only the runbook's own mistakes are errors. */
function annotation(file: string, { line, verdict, message }: Pick<Problem, 'line' | 'verdict' | 'message'>): string {
  const data = (text: string): string => plainText(text).replace(/[%\r\n]/g, encodeURIComponent);
  const place = `file=${data(file).replace(/[:,]/g, encodeURIComponent)},line=${line}`;
  return `::${verdict === 'wrong' ? 'error' : 'notice'} ${place},title=${WORDS[verdict]}::${data(message)}\n`;
}

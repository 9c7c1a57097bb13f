/** What the runs of `run` have checked. The counts of one system never stand in for those of another. */
import type { RunResult } from '../../plan/result.ts';
import { CheckSum, type CheckSummary, comparisonLines } from '../../report/checked.ts';
import { listText } from '../../report/explain/words.ts';

type Runs = readonly { readonly result: RunResult }[];

/** A failure has cut its run short, so what that run has left out says nothing. */
function summariesOf(runs: Runs): CheckSummary[] {
  const bySystem = Map.groupBy(runs, ({ result }) => result.plan.system);
  return [...bySystem.values()]
    .filter((own) => own.some(({ result }) => result.verdict === 'passed'))
    .map((own) => own.reduce((sum, { result }) => sum.add(result), new CheckSum()).result());
}

export const lackingOf = (runs: Runs): string[] => summariesOf(runs).flatMap(({ lacking }) => lacking);

export function checkLines(runs: Runs, isVerbose: boolean): string[] {
  return summariesOf(runs).flatMap((summary) => [
    ...(isVerbose && summary.checked.length > 0
      ? [`Checked: ${listText(summary.checked)}`, ...comparisonLines(summary)]
      : []),
    ...summary.leftOut.map((item) => `Left out: ${item}`),
    ...summary.lacking.map((sentence) => `Problem: ${sentence}`),
  ]);
}

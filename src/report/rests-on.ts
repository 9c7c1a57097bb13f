import { plainText } from './plain-text.ts';
import type { JudgedRun } from './run-report.ts';

/** For each scenario of a user's system that passed: the lines that failed in its steps, and what its runs assumed. */
export function restsOnLines(runs: readonly Pick<JudgedRun, 'result'>[]): string[] {
  return [...Map.groupBy(runs, ({ result }) => result.plan.scenario)].flatMap(([scenario, own]) => {
    const sentences = [...new Set(own.flatMap(({ result }) => result.restsOn ?? []))];
    if (sentences.length === 0) return [];
    return ['', `The pass of ${scenario} rests on this:`, ...sentences.map((each) => `- ${plainText(each)}`)];
  });
}

import { incidentNotes } from './incident-notes.ts';
import { plainText } from './plain-text.ts';
import type { JudgedRun } from './run-report.ts';

/** For each scenario of a user's system: what its passes rest on, and the notes on its other runs. */
export function restsOnLines(runs: readonly Pick<JudgedRun, 'result'>[]): string[] {
  return [...Map.groupBy(runs, ({ result }) => result.plan.scenario)].flatMap(([scenario, own]) => {
    const list = (heading: string, sentences: readonly string[]): string[] =>
      sentences.length === 0 ? [] : ['', heading, ...new Set(sentences.map((each) => `- ${plainText(each)}`))];
    const assumed = own.flatMap(({ result }) => result.restsOn ?? []);
    const notes = own.flatMap(({ result }) => incidentNotes(result)).filter((note) => !assumed.includes(note));
    return [...list(`The pass of ${scenario} rests on this:`, assumed), ...list(`About ${scenario}:`, notes)];
  });
}

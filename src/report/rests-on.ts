import { incidentNotes } from './incident-notes.ts';
import { plainText } from './plain-text.ts';
import type { JudgedRun } from './run-report.ts';

/** Scenarios that have the same sentences share a heading. */
function listLines(byScenario: ReadonlyMap<string, readonly string[]>, headingOf: (names: string) => string): string[] {
  const groups = Map.groupBy(byScenario.keys(), (scenario) => [...new Set(byScenario.get(scenario))].join('\n'));
  return [...groups.values()].flatMap((scenarios) => {
    const items = new Set(byScenario.get(scenarios[0]!)!.map((each) => `- ${plainText(each)}`));
    return items.size === 0 ? [] : ['', headingOf(scenarios.join(', ')), ...items];
  });
}

/** For each scenario of a user's system: what its passes rest on, and the notes on its other runs. */
export function restsOnLines(runs: readonly Pick<JudgedRun, 'result'>[]): string[] {
  const assumptions = new Map<string, string[]>();
  const notes = new Map<string, string[]>();
  for (const [scenario, own] of Map.groupBy(runs, ({ result }) => result.plan.scenario)) {
    const assumed = own.flatMap(({ result }) => result.restsOn ?? []);
    const noted = own.flatMap(({ result }) => incidentNotes(result)).filter((note) => !assumed.includes(note));
    assumptions.set(scenario, assumed);
    notes.set(scenario, noted);
  }
  return [
    ...listLines(assumptions, (names) => `The pass of ${names} rests on this:`),
    ...listLines(notes, (names) => `About ${names}:`),
  ];
}

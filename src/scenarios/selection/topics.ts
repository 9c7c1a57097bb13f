/** Finds scenarios by what they are about, for `list` and for the error about an unknown name. */

import { IN_MAINTENANCE, INCIDENTS, MAJORITY_LOSS } from '../../plan/incident-names.ts';
import { nearest } from '../../plan/nearest.ts';
import type { ScenarioEntry } from './scenario-source.ts';

type Described = Pick<ScenarioEntry, 'id' | 'system' | 'title'> & Partial<Pick<ScenarioEntry, 'mustReach'>>;

const SUGGESTIONS_MAX = 5;

function wordsOf(text: string): string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
}

/** A word matches the beginning of a word of the text, and a plural also matches its singular. */
function mentions(text: string, word: string): boolean {
  const stem = word.replace(/(?<=..[^s])s$/, '');
  return wordsOf(text).some((each) => each.startsWith(stem));
}

function textOf({ id, system, title, mustReach = [] }: Described): string {
  const incidents = [...INCIDENTS.keys()].filter((name) => INCIDENTS.get(name) === id);
  const faults = mustReach.flatMap((mark) => /^fault:(.*)/.exec(mark)?.[1] ?? []);
  return [id, system, title, ...incidents, ...faults].join(' ');
}

/** Whether the scenario's names, system, title or essential faults have every word of the topic. */
export function isAbout(entry: Described, topic: string): boolean {
  return wordsOf(topic).every((word) => mentions(textOf(entry), word));
}

/** The scenarios that share most with a name. A word counts more if few scenarios have it, or if it is in the id. */
function related(name: string, entries: readonly Described[]): Described[] {
  const scores = new Map<Described, number>();
  for (const word of wordsOf(name).filter(({ length }) => length > 2)) {
    const found = entries.filter((entry) => mentions(textOf(entry), word));
    for (const entry of found) {
      const score = (mentions(entry.id, word) ? 1.5 : 1) / Math.sqrt(found.length);
      scores.set(entry, (scores.get(entry) ?? 0) + score);
    }
  }
  return [...scores].sort(([, one], [, other]) => other - one).map(([entry]) => entry);
}

/** What to try in the place of a name that no scenario has. */
export function scenarioRemedy(name: string, entries: readonly Described[]): string {
  if (name === IN_MAINTENANCE)
    return 'this incident needs your own system, with a workload and an action under `faults`';
  if (name === MAJORITY_LOSS) return 'this incident needs your own system, with a workload and `operations.recovery`';
  const meant = nearest(name, [...INCIDENTS.keys(), ...entries.map(({ id }) => id)]);
  const lines = related(name, entries)
    .slice(0, SUGGESTIONS_MAX)
    .map(({ id, system, title }) => `    ${id} (${system}): ${title}`);
  const advice =
    meant === undefined
      ? '`firedrill list` shows all scenarios; name your own by its path, or its folder with --scenarios'
      : `did you mean ${meant}? firedrill list shows all`;
  return [advice, ...(lines.length === 0 ? [] : ['  scenarios on this topic:', ...lines])].join('\n');
}

import { countText, cut } from '../../report/explain/words.ts';
import type { RaceSearch } from '../results.ts';

/** The part of a time limit that the search may use when seeds follow. */
export const RACES_SHARE = 0.75;

const NOTES_MAX = 12;
const OTHERS_MAX = 4;

const some = (all: readonly string[]): string =>
  `${all.slice(0, OTHERS_MAX).join('; ')}${all.length > OTHERS_MAX ? `; and ${all.length - OTHERS_MAX} more` : ''}`;

export const hasSearched = ({ interleavings, interruptions, kinds = {} }: RaceSearch): boolean =>
  interleavings + interruptions + Object.keys(kinds).length > 0;

/** What the search has tried, what it has only noted, and what it has left out. */
export const summaryLines = (search: RaceSearch): string[] => linesOf(search, NOTES_MAX);

/** A report has room for all notes. */
export const reportLines = (search: RaceSearch): string[] => linesOf(search, Infinity);

function linesOf(search: RaceSearch, notesMax: number): string[] {
  const { writes, pairs, interleavings, interruptions, findings, notes, leftOut, notCompared, unknownIgnores } = search;
  const tried = `${countText(interleavings, 'interleaving')} of ${countText(pairs, 'pair')} and ${countText(interruptions, 'interruption')} of ${countText(writes, 'write')}`;
  const further = Object.entries(search.kinds ?? {}).map(([title, count]) => `${count} for ${title}`);
  const nothing =
    writes === 0 && leftOut.length === 0
      ? 'no request of the journeys changes a row or key, calls an outside API or sends mail'
      : 'see below';
  return [
    hasSearched(search)
      ? `The search for races tried ${tried}: ${countText(findings.length, 'finding')}, ${countText(notes.length, 'note')}.`
      : `The search for races tried nothing: ${nothing}.`,
    ...search.exercised,
    ...(further.length === 0 ? [] : [`Further trials: ${further.join(', ')}.`]),
    ...(search.inferred ?? []).map((each) => `Inferred: ${each}.`),
    ...findings.flatMap(({ site, requests }) =>
      requests.length > 1 ? [`"${site}" also seems to show with ${some(requests.slice(1))}.`] : [],
    ),
    ...notes
      .slice(0, notesMax)
      .map(
        ({ text, alsoWith }) =>
          `Note: ${cut(text, 400)}.${alsoWith.length === 0 ? '' : ` Also with ${some(alsoWith)}.`}`,
      ),
    ...(notes.length > notesMax ? [`${countText(notes.length - notesMax, 'further note')}; --json lists all.`] : []),
    ...leftOut.map((each) => `Left out: ${each}.`),
    ...(notCompared.length === 0
      ? []
      : [`Not compared, because they change by themselves: ${cut(notCompared.join(', '), 300)}.`]),
    ...unknownIgnores.map((name) => `races.ignore has "${name}", which matches nothing that the journeys change.`),
  ];
}

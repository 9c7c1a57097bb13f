import type { FailedRun, Moment, Narrator } from '../../engine/narrator.ts';
import type { Finding } from '../../plan/result.ts';
import { RECORD } from '../../sim/trace.ts';
import { type ProgramLine, programLines } from './story.ts';

/** The words for a user's system. Its programs speak for themselves, so this only weighs what they did. */
export const NARRATOR: Narrator = {
  moments,
  violations: {
    'INV-AT-END': 'the check at the end failed with "{site}"',
    'INV-CHECK': 'a built-in check failed with "{site}"',
    'INV-ALWAYS': 'the assertion "{site}" failed',
    'INV-NO-EXCEPTION': '{on} crashed with {error}',
  },
};

/** A word of the finding that more lines than this contain leads nowhere. */
const CLUE_LINES_MAX = 40;

// biome-ignore format: a table
const WEIGHTS: readonly (readonly [pattern: RegExp, weight: number])[] = [
  // The violation says the same.
  [/^(finds ".*" false|starts again$)/, 0],
  [/^crashes: /, 7],
  [/ fails: |\bE[A-Z]{4,}\b|^(exits with|gets SIG|is denied|after \d+ ms)/, 5],
  [/^prints /, 2.5],
  [/./, 3],
];

function moments(run: FailedRun): Moment[] {
  const lines = programLines(run.records);
  const clues = cluesOf(run.finding, lines);
  const phases = run.records.flatMap(({ kind, text }, place): Moment[] =>
    kind === RECORD.operator ? [{ place, host: -1, kind: 'check', text, weight: 3 }] : [],
  );
  const said = lines.flatMap(({ place, host, site, text }): Moment[] => {
    const [, weight = 0] = WEIGHTS.find(([pattern]) => pattern.test(text)) ?? [];
    if (weight === 0) return [];
    const moment = { place, host, kind: 'event', text, source: site } as const;
    // What concerns the very thing that the finding names is shown each time: that it repeats may be the bug.
    if (wordsOf(text).some((word) => clues.has(word))) return [{ ...moment, weight: weight + 5, topic: `${place}` }];
    return [{ ...moment, weight, topic: `${host} ${site} ${text.replace(/\d+/g, '#').slice(0, 24)}` }];
  });
  return [...phases, ...said];
}

function wordsOf(text: string): string[] {
  return text.replace(/\\[nrt]/g, ' ').match(/[\w-]{3,}/g) ?? [];
}

/** Words of the finding that few lines have, such as the id of an order. */
function cluesOf({ site, args }: Finding, lines: readonly ProgramLine[]): Set<string> {
  const { on: _on, at: _at, pending: _pending, ...own } = args;
  const values = Object.values(own)
    .join(' ')
    .replace(/"\w+":/g, ' ');
  const words = [...wordsOf(site).filter((word) => /\d/.test(word)), ...wordsOf(values)];
  const counts = new Map(words.map((word) => [word, 0]));
  for (const { text } of lines) {
    for (const word of new Set(wordsOf(text))) if (counts.has(word)) counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  const linesMax = Math.min(CLUE_LINES_MAX, Math.max(8, lines.length / 2));
  return new Set(words.filter((word) => (counts.get(word) ?? 0) <= linesMax));
}

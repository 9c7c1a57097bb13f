/** The parts of a screen, and how they share a fixed number of lines. */

import { countText } from '../../plan/count-text.ts';
import { terminalText } from '../../plan/publishing/text.ts';
import { widthOf, wrappedCell } from '../fitted-table.ts';
import { plainText, withoutOrders } from '../plain-text.ts';

export const COLUMNS = 100;
const LABEL_WIDTH = 10;
const DOTS = '...';

/** The order in which parts get further lines. */
const RANKS = ['headline', 'fact', 'limit', 'gap', 'rest'] as const;

export interface Part {
  readonly rank: (typeof RANKS)[number];
  /** It always gets `least` lines, and has no use for more than `most`. */
  readonly least: number;
  readonly most: number;
  lines(count: number): string[];
}

export const GAP: Part = { rank: 'gap', least: 0, most: 1, lines: () => [''] };

/** Parts of one rank take turns, so that a long one cannot crowd out the others. */
export function fitted(parts: readonly Part[], linesMax: number): string[] {
  const counts = parts.map(({ least }) => least);
  let free = counts.reduce((left, count) => left - count, linesMax);
  const longest = Math.max(0, ...parts.map(({ most }) => most));
  for (const rank of RANKS) {
    for (let count = 0; count < longest; count++) {
      for (const [index, part] of parts.entries()) {
        if (free <= 0 || part.rank !== rank || counts[index] !== count || count >= part.most) continue;
        counts[index]++;
        free--;
      }
    }
  }
  return parts.flatMap((part, index) => (counts[index] === 0 ? [] : part.lines(counts[index]!)));
}

/** A text as it will be printed. What is withheld goes first, so that the layout fits the rest. */
export function shownText(text: string): string {
  return withoutOrders(plainText(terminalText(text).replace(/\s*[\n\t]\s*/g, ' ')));
}

export function clipped(text: string, width: number, kept: 'start' | 'end' = 'start'): string {
  if (widthOf(text) <= width) return text;
  const signs = kept === 'start' ? [...text].slice(0, width) : [...text].slice(-width);
  while (signs.length > 0 && widthOf(signs.join('')) > width - DOTS.length) signs.splice(kept === 'start' ? -1 : 0, 1);
  return kept === 'start' ? signs.join('').trimEnd() + DOTS : DOTS + signs.join('');
}

const wrapped = (text: string, width: number): string[] => wrappedCell(text, width).split('\n');

/** At most `count` lines. The text is cut where it must be, and `tail` always ends the last line. */
export function within(text: string, width: number, count: number, tail = ''): string[] {
  const lines = wrapped(text, width);
  const room = width - widthOf(tail);
  if (lines.length < count && widthOf(lines.at(-1)!) > room) return [...lines, tail.trimStart()];
  const last = Math.min(count, lines.length) - 1;
  return [...lines.slice(0, last), clipped(lines.slice(last).join(' '), room) + tail];
}

interface Look extends Partial<Omit<Part, 'lines'>> {
  readonly tone?: (text: string) => string;
}

/** A text without a label. */
export function paragraph(text: string, { rank = 'headline', most = 2, tone = String }: Look = {}): Part {
  const shown = shownText(text);
  const wanted = Math.min(most, wrapped(shown, COLUMNS).length);
  return { rank, least: 1, most: wanted, lines: (count) => within(shown, COLUMNS, count).map((line) => tone(line)) };
}

/** A label with a list, or no part if the list is empty. The items for which there is no room are counted. */
export function row(label: string, list: readonly (string | false | undefined)[], look: Look = {}): Part[] {
  const { rank = 'rest', least = 1, most = 4, tone = String } = look;
  const items = list.flatMap((item) => (item ? shownText(item) : []));
  if (items.length === 0) return [];
  const width = COLUMNS - LABEL_WIDTH;
  const first = (kept: number): string => items.slice(0, kept).join('; ');
  const others = (kept: number): string =>
    kept === items.length ? '' : `; and ${countText(items.length - kept, 'more item')}`;
  const heightOf = (kept: number): number => wrapped(first(kept) + others(kept), width).length;
  const lines = (count: number): string[] => {
    let kept = heightOf(items.length) <= count ? items.length : 1;
    while (kept < items.length && heightOf(kept + 1) <= count) kept++;
    const texts =
      heightOf(kept) <= count ? wrapped(first(kept) + others(kept), width) : within(items[0]!, width, count, others(1));
    return texts.map((text, index) => (index === 0 ? tone(label.padEnd(LABEL_WIDTH)) : ' '.repeat(LABEL_WIDTH)) + text);
  };
  return [{ rank, least, most: Math.min(most, heightOf(items.length)), lines }];
}

/** A label with one line for each item. The last ones stay, and those for which there is no room are counted. */
export function list(label: string, items: readonly string[], most: number): Part[] {
  const lines = (count: number): string[] => {
    const left = items.length - count;
    return items.slice(left).map((item, index) => {
      const tail = index === 0 && left > 0 ? ` (and ${left} before it)` : '';
      const [text] = within(shownText(item), COLUMNS - LABEL_WIDTH, 1, tail);
      return (index === 0 ? label : '').padEnd(LABEL_WIDTH) + text;
    });
  };
  return items.length === 0 ? [] : [{ rank: 'limit', least: 0, most: Math.min(most, items.length), lines }];
}

/** A label with lines whose columns must stay in place. */
export function table(label: string, rowsIn: (width: number) => readonly string[]): Part {
  const lines = rowsIn(COLUMNS - LABEL_WIDTH).map(
    (text, index) => (index === 0 ? label : '').padEnd(LABEL_WIDTH) + clipped(shownText(text), COLUMNS - LABEL_WIDTH),
  );
  return { rank: 'fact', least: lines.length, most: lines.length, lines: () => lines };
}

/** A command is never cut. A long one goes on after a backslash, so that a shell reads the pasted lines as one. */
export function command(label: string, text: string | undefined): Part[] {
  if (text === undefined) return [];
  const lines: string[] = [];
  let line = label.padEnd(LABEL_WIDTH);
  let isQuoted = false;
  const room = COLUMNS - "'\\".length;
  const breakLine = (): void => {
    lines.push(isQuoted ? `${line}'\\` : `${line}\\`);
    line = isQuoted ? "'" : '';
  };
  for (const word of shownText(text).split(/(?<= )/)) {
    if (widthOf(line + word) > room && widthOf(word) < room) breakLine();
    // An escaped quote, as `shellWord` writes it, must stay in one piece.
    for (const sign of word.match(/'\\''|./gsu) ?? []) {
      if (widthOf(line + sign) > room) breakLine();
      if (sign === "'") isQuoted = !isQuoted;
      line += sign;
    }
  }
  lines.push(line);
  return [{ rank: 'rest', least: lines.length, most: lines.length, lines: () => lines }];
}

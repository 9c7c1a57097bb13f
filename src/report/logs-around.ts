/** The logs of the nodes side by side, as text. */
import type { Chain } from '../engine/chain.ts';
import { widthOf } from './fitted-table.ts';

export type LogsAround = NonNullable<Chain['logs']>;
export type LogEntry = LogsAround['rows'][number]['entries'][number];

const ENTRIES_MIN = 3;
const LOGS_LEGEND = "an entry's term; - none; ? term not reported";

const entryCell = (entry: LogEntry): string => (entry === null ? '-' : `${entry.term ?? '?'}`);

/** A line with the indexes, and one for each node. Entries at the sides give way to the states if a line is too wide. */
export function logsAroundLines(logs: LogsAround, width = Infinity): string[] {
  const { index, from, rows } = logs;
  const lines = linesOf(logs);
  const count = rows[0]!.entries.length;
  if (count <= ENTRIES_MIN || lines.every((line) => widthOf(line) <= width)) return lines;
  const first = index - from > (count - 1) / 2 ? 1 : 0;
  const fewer = rows.map((row) => ({ ...row, entries: row.entries.slice(first, first + count - 1) }));
  return logsAroundLines({ index, from: from + first, rows: fewer }, width);
}

/** The entry at which the rule broke is in brackets. */
function linesOf({ index, from, rows }: LogsAround): string[] {
  const indexes = rows[0]!.entries.map((_, at) => `${from + at}`);
  const table = [
    { name: 'index', cells: indexes, words: `(${LOGS_LEGEND})` },
    ...rows.map(({ node, entries, words }) => ({ name: node, cells: entries.map(entryCell), words })),
  ];
  const nameWidth = Math.max(...table.map(({ name }) => widthOf(name)));
  const cellWidth = Math.max(...table.flatMap(({ cells }) => cells.map(({ length }) => length)));
  return table.map(({ name, cells, words }) => {
    const padded = cells.map((cell) => cell.padStart(cellWidth));
    const shown = padded.map((cell, at) => (from + at === index ? `[${cell}]` : cell));
    return `${name}${' '.repeat(nameWidth - widthOf(name))}  ${shown.join(' ')}  ${words}`.trimEnd();
  });
}

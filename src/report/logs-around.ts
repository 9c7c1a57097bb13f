/** The logs of the nodes side by side, as text. */
import type { Chain } from '../engine/chain.ts';
import { widthOf } from './fitted-table.ts';

export type LogsAround = NonNullable<Chain['logs']>;
export type LogEntry = LogsAround['rows'][number]['entries'][number];

const LOGS_LEGEND = "an entry's term; - none; ? term not reported";

const entryCell = (entry: LogEntry): string => (entry === null ? '-' : `${entry.term ?? '?'}`);

/** A line with the indexes, and one for each node. The entry at which the rule broke is in brackets. */
export function logsAroundLines({ index, from, rows }: LogsAround): string[] {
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

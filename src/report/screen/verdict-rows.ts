/** The rows and the reasons of a verdict, as parts of a screen. */
import type { ReportRow } from '../report-row.ts';
import { command, type Part, row, table } from './parts.ts';

/** These say what was done. All others limit what that means, and get room first. */
const OF_WORK = ['Tested', 'Settings', 'Work', 'Checked', 'Data'];

/** More clusters share their lines, so that the screen keeps room for a failure. */
const CLUSTER_LINES_MAX = 6;

export function rowParts(rows: readonly ReportRow[]): Part[] {
  return rows.flatMap(({ label, items }) => {
    if (label === 'Clusters' && items.length <= CLUSTER_LINES_MAX) return table(label, () => items);
    return row(label === 'Work' ? '' : label, items, { rank: OF_WORK.includes(label) ? 'rest' : 'limit' });
  });
}

/** A row for each rule. `next` is the command with which the screen ends. */
export function reasonParts(
  reasons: readonly { readonly rule: string; readonly text: string; readonly replay: string | null }[],
  next: string | undefined,
): Part[] {
  return [...Map.groupBy(reasons, ({ rule }) => rule).values()].flatMap((own) => {
    const replay = own[0]!.replay ?? next;
    const texts = own.map(({ text }) => text);
    return [
      ...row('Problem', texts, { rank: 'limit', most: 8 }),
      ...(replay === next ? [] : command('Replay', replay)),
    ];
  });
}

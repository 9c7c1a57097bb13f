/** The rows and the reasons of a verdict, as parts of a screen. */
import type { ReportRow } from '../report-row.ts';
import { command, type Part, row } from './parts.ts';

/** These say what was done. All others limit what that means, and get room first. */
const OF_WORK = ['Tested', 'Work', 'Checked', 'Data'];

export function rowParts(rows: readonly ReportRow[]): Part[] {
  return rows.flatMap(({ label, items }) =>
    row(label === 'Work' ? '' : label, items, { rank: OF_WORK.includes(label) ? 'rest' : 'limit' }),
  );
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

import { touchedBy } from '../sql/text.ts';
import type { Store } from '../store.ts';

export const POINT = { statement: 'sqlite runs a statement', commit: 'sqlite has committed' } as const;

/** SQLite runs inside the programs (src/programs/node/sqlite), so a program's own host passes these points. */
export const SQLITE_STORE: Store = {
  mixesSessions: true,
  // The writes to the file already count as changes of data.
  workAt: (point) => ({
    counted: [point === POINT.commit ? 'commits' : 'statements'],
    changesData: false,
    isChatter: false,
  }),
  touched: (text, outcome) => touchedBy(inStandardSql(text), outcome),
};

/** Without SQLite's own ways to quote a name and to settle a conflict, so that the common patterns find the tables. */
export function inStandardSql(sql: string): string {
  return sql
    .replace(/'[^']*'|`([^`]*)`|\[([^\]]*)\]/g, (whole, one, other) => (whole[0] === "'" ? whole : `"${one ?? other}"`))
    .replace(/\b(INSERT|UPDATE)\s+OR\s+\w+/gi, '$1')
    .replace(/\bREPLACE(?=\s+INTO\b)/gi, 'INSERT');
}

/** What all SQL stores do with the text of a statement. */

import { beginningText } from '../../../plan/count-text.ts';

/** A statement, or a command of a client such as psql, by its place in the text. */
export interface Piece {
  readonly from: number;
  readonly text: string;
  /** The lines that follow `COPY ... FROM stdin`. */
  readonly copyData: string;
}

export const shortened = (text: string, lengthMax = 300): string =>
  beginningText(text.replace(/\s+/g, ' ').trim(), lengthMax);

/** A comment that runs to the end of its line would swallow the rest of a statement that is shown on one line. */
export const withoutLineComments = (sql: string): string =>
  sql.replace(/('[^']*'|"[^"]*"|\/\*[\s\S]*?\*\/)|--.*/g, '$1');

export const sqlString = (text: string): string => `'${text.replaceAll("'", "''")}'`;

const COMMENTS = /--.*|\/\*[\s\S]*?\*\//g;

/** The verb and the first table, as in `UPDATE orders`. */
export function classOf(sql: string): string {
  const text = sql.slice(0, 2_000).replace(COMMENTS, ' ');
  const verb = /[a-z]+/i.exec(text)?.[0].toUpperCase() ?? '';
  const table = /\b(?:from|into|update)\s+(?:only\s+)?(?:"?\w+"?\.)?"?([a-z_]\w*)/i.exec(text)?.[1];
  return table === undefined ? verb : `${verb} ${table.replace(/\d+/g, 'N')}`;
}

const FIRST_TABLE = /^\s*(?:(insert\s+into|update|delete\s+from)\s+|select\b.*?\bfrom\s+)(?:"?\w+"?\.)?"?(\w+)/is;

/** `Store.touched` for standard SQL, whose outcome ends with the number of rows. */
export function touchedBy(text: string, outcome: string): { table: string; writes: boolean } | undefined {
  const [, write, table] = FIRST_TABLE.exec(text) ?? [];
  const writes = write !== undefined;
  return table === undefined || (writes && /(^| )0$/.test(outcome)) ? undefined : { table, writes };
}

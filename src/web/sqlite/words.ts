/** Statements of SQLite and their outcomes, as traces show them. */
import { isError, type Value } from '../../programs/node/sqlite/codes.ts';
import type { Execution } from '../../programs/node/sqlite/connection.ts';
import { sqlString, withoutLineComments } from '../../programs/servers/sql/text.ts';
import { cut } from '../../report/explain/words.ts';

const [TEXT_MAX, VALUE_MAX, COLUMNS_MAX] = [1_000, 40, 4];
/** Literals and quoted names are matched too, so that nothing inside them is taken for a parameter. */
const TOKEN = /'[^']*'|"[^"]*"|`[^`]*`|\?\d*|[:@$]\w+/g;

export const shortened = (text: string, length: number): string => cut(text.replace(/\s+/g, ' ').trim(), length);

function valueText(value: Value | undefined): string {
  if (value === null || value === undefined) return 'NULL';
  if (typeof value === 'object') return `(${value.length} bytes)`;
  return typeof value === 'string' ? sqlString(shortened(value.slice(0, 4 * VALUE_MAX), VALUE_MAX)) : String(value);
}

/** With its values. SQLite could write them in, but then a recorded run would use its memory in another way. */
export function textOf({ sql, statement, values }: Execution, lengthMax = TEXT_MAX): string {
  const names = statement?.parameters ?? [];
  let last = 0;
  const filled = withoutLineComments(sql).replace(TOKEN, (token) => {
    const position = token === '?' ? last + 1 : names.indexOf(token) + 1;
    if (position === 0 || position > names.length) return token;
    last = Math.max(last, position);
    return valueText(values[position - 1]);
  });
  return shortened(filled, lengthMax).replace(/ ?;$/, '');
}

export const verbOf = (sql: string): string => /^(?:\s|--.*|\/\*[\s\S]*?\*\/)*(\w*)/.exec(sql)![1]!.toUpperCase();

export function errorOf({ connection: { engine, failure } }: Execution): string {
  return `ERROR ${engine.codeName(failure.code)} ${failure.message}`;
}

/** As PostgreSQL words it: `UPDATE 1`, or `SELECT 1: balance=100`. */
export function outcomeOf(execution: Execution): string {
  const { connection, statement, sql, code, rows, firstRow, wasInTransaction } = execution;
  const verb = verbOf(sql);
  if (isError(code)) {
    const isRolledBack = wasInTransaction && !connection.isInTransaction;
    return `${errorOf(execution)}${isRolledBack ? '; the transaction is rolled back' : ''}`;
  }
  const names = firstRow === undefined ? [] : statement!.names();
  const cells = names.slice(0, COLUMNS_MAX).map((name, at) => `${name}=${valueText(firstRow![at])}`);
  const shown = cells.length === 0 ? '' : `: ${cells.join(' ')}${names.length > COLUMNS_MAX ? ' ...' : ''}`;
  const changes = /^(INSERT|UPDATE|DELETE|REPLACE|WITH)$/.test(verb) && !statement!.isReadOnly;
  if (changes) return `${verb} ${connection.changes}${shown}`;
  return /^(SELECT|WITH|VALUES)$/.test(verb) ? `SELECT ${rows}${shown}` : `${verb}${shown}`;
}

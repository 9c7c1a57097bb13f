import { unmodelled } from '../runtime/failure.ts';
import { compileExpression } from './expression.ts';
import { parse } from './grammar.ts';
import type { Catalog, Result, Row } from './relation.ts';
import { Scope, topFrame } from './scope.ts';
import { compileSelect } from './select.ts';
import { inner } from './tree.ts';

export function topScope(catalog: Catalog, sharesAliases = false): Scope {
  return new Scope({ catalog, sharesAliases, expression: compileExpression, select: compileSelect }, null, []);
}

/** One SELECT as ClickHouse or Spark would take it. Throws a `Failure` with PostgreSQL's code and words. */
export function query(catalog: Catalog, text: string, params: Row = []): Result {
  const [statement, second] = parse(inPostgresWords(text));
  if (statement === undefined || second !== undefined) unmodelled('anything but one statement');
  const selection = compileSelect(inner(statement.tree, 'SelectStmt'), topScope(catalog, true));
  const rows = selection.rows(topFrame(params));
  return { command: 'SELECT', count: rows.length, columns: selection.columns, rows };
}

/** Their intervals have no quotes, and `table` is a column of ClickHouse's system tables. */
function inPostgresWords(text: string): string {
  if (!/^\s*(select|with|\()/i.test(text)) unmodelled(text.trim().split(/\s+/, 2).join(' ').toUpperCase());
  return text.replace(
    /'[^']*'|"[^"]*"|\binterval\s+('?)(\d+)\1\s+(\w+)|\b(table)\b/gi,
    (all, _quote, count, unit, table) => {
      if (table !== undefined) return '"table"';
      return count === undefined ? all : `interval '${count} ${unit}'`;
    },
  );
}

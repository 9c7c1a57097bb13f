import type { Statement } from '../../sql/grammar.ts';
import { topScope } from '../../sql/query.ts';
import type { Catalog, Result, Row } from '../../sql/relation.ts';
import { type Scope, topFrame } from '../../sql/scope.ts';
import { compileSelect } from '../../sql/select.ts';
import { define } from './define.ts';
import { compileModification } from './modify.ts';
import type { Prepared, Store } from './store.ts';

/** Runs a statement in the store's current transaction. Throws a `Failure`, or the `Lock` that it has to wait for. */
export function execute(statement: Statement, params: Row, store: Store, catalog: Catalog): Result {
  // A transaction that has defined tables of its own shares no compiled statement with the others.
  const shared = store.current.defined === null ? store.prepared : null;
  let prepared = shared?.get(statement.text);
  if (prepared === undefined) {
    prepared = prepare(statement, store, topScope(catalog));
    shared?.set(statement.text, prepared);
  }
  return prepared(topFrame(params));
}

function prepare(statement: Statement, store: Store, scope: Scope): Prepared {
  const { tree } = statement;
  if ('InsertStmt' in tree) return compileModification('INSERT', tree.InsertStmt, store, scope);
  if ('UpdateStmt' in tree) return compileModification('UPDATE', tree.UpdateStmt, store, scope);
  if ('DeleteStmt' in tree) return compileModification('DELETE', tree.DeleteStmt, store, scope);
  if (!('SelectStmt' in tree)) return () => define(statement, store, scope);
  const selection = compileSelect(tree.SelectStmt, scope);
  return (frame) => {
    const rows = selection.rows(frame);
    return { command: 'SELECT', count: rows.length, columns: selection.columns, rows };
  };
}

import { failureOf } from '../../runtime/failure.ts';
import { parse } from '../../sql/grammar.ts';
import type { Catalog, Row } from '../../sql/relation.ts';
import { execute } from '../tables/execute.ts';
import { NO_SESSION, Store } from '../tables/store.ts';
import { Transaction } from '../tables/transaction.ts';
import { piecesOf, sqlOf } from './script.ts';

/** For properties: what a query finds once a script has run in an empty database. As in psql, an error skips its statement. */
export function restored(script: string, query: string): readonly Row[] {
  const store = new Store();
  const catalog: Catalog = { nowUs: () => 0, relation: (name) => store.relationOf(store.table(name)) };
  const run = (sql: string, params: Row): readonly Row[] => {
    store.current = new Transaction(store.tables, NO_SESSION, 0, false);
    try {
      const rows = parse(sql).flatMap((statement) => execute(statement, params, store, catalog).rows);
      store.apply(store.current.changes);
      return rows;
    } catch (thrown) {
      failureOf(thrown);
      return [];
    }
  };
  for (const piece of piecesOf(script)) run(...sqlOf(piece));
  return run(query, []);
}

import type { Row, Value } from '../../sql/relation.ts';
import { type Change, idOf, type Key, keyValue, Table } from './table.ts';

/** What one transaction has changed, laid over what is committed at each moment: READ COMMITTED. */
export class Transaction {
  readonly pid: number;
  /** µs since 1970: what `now()` is. */
  readonly startedUs: number;
  readonly changes: Change[] = [];
  isReadOnly: boolean;
  /** Tables that it has made, altered or (null) dropped. */
  defined: Map<string, Table | null> | null = null;
  private written: Map<Table, Map<number, Row | null>> | null = null;
  private readonly committed: ReadonlyMap<string, Table>;

  constructor(committed: ReadonlyMap<string, Table>, pid: number, startedUs: number, isReadOnly: boolean) {
    this.committed = committed;
    this.pid = pid;
    this.startedUs = startedUs;
    this.isReadOnly = isReadOnly;
  }

  table(name: string): Table | undefined {
    return this.defined?.has(name) === true ? (this.defined.get(name) ?? undefined) : this.committed.get(name);
  }

  rows(table: Table): Row[] {
    const written = this.written?.get(table);
    if (written === undefined) return [...table.rows.values()];
    return [...new Map([...table.rows, ...written]).values()].filter((row) => row !== null);
  }

  find(table: Table, key: Key, value: Value): Row | undefined {
    if (value === null) return undefined;
    const found = table.indexes.get(key)?.get(value);
    const written = this.written?.get(table);
    if (written === undefined || (found !== undefined && !written.has(idOf(found)))) return found;
    for (const row of written.values()) if (row !== null && keyValue(key, row) === value) return row;
    return undefined;
  }

  record(change: Change): void {
    this.changes.push(change);
    const table = this.table(change[1]);
    if (change[0] === 'table') {
      this.defined ??= new Map();
      this.defined.set(change[1], change[2] && new Table(change[2], table === undefined ? [] : this.rows(table)));
    } else if (change[0] === 'row' && table !== undefined) {
      this.written ??= new Map();
      this.written.set(table, (this.written.get(table) ?? new Map()).set(change[2], change[3]));
    }
  }

  /** Takes back all changes but the first `count`. */
  keepOnly(count: number): void {
    const kept = this.changes.splice(0).slice(0, count);
    this.defined = null;
    this.written = null;
    for (const change of kept) this.record(change);
  }
}

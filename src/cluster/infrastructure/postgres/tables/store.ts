import type { RangeVar } from 'libpg-query';
import { unmodelled } from '../../runtime/failure.ts';
import type { Relation, Result, Row } from '../../sql/relation.ts';
import type { Frame } from '../../sql/scope.ts';
import { refuse } from '../../sql/tree.ts';
import type { RowChange } from '../options.ts';
import { Lock, Locks, MODE } from './locks.ts';
import { type Change, idOf, Table } from './table.ts';
import { Transaction } from './transaction.ts';

/** A compiled statement. It runs within one event, in the store's current transaction. */
export type Prepared = (frame: Frame) => Result;

/** The session of judges and of initdb: it neither takes a lock nor waits for one. */
export const NO_SESSION = 0;

export function done(command: string, count = 0): Result {
  return { command, count, columns: [], rows: [] };
}

export function nameOf({ relname = '', schemaname = 'public' }: RangeVar = {}): string {
  return schemaname === 'public' ? relname : unmodelled(`the schema ${schemaname}`);
}

/** The tables of a database and the locks on them. */
export class Store {
  readonly tables = new Map<string, Table>();
  /** Last values. As in PostgreSQL, a rollback gives none back. */
  readonly sequences = new Map<string, number>();
  readonly locks = new Locks();
  /** By text; void when a definition changes. */
  readonly prepared = new Map<string, Prepared>();
  current = new Transaction(this.tables, NO_SESSION, 0, true);
  lastRowId = 0;
  /** Asked when a row is locked by another. */
  respectsRowLocks = (): boolean => true;

  table(name: string): Table {
    return this.current.table(name) ?? refuse('42P01', `relation "${name}" does not exist`);
  }

  lock(relation: string, part: Lock['part'], mode: number, busy: 'wait' | 'skip' | 'fail' = 'wait'): boolean {
    const lock = new Lock(this.current.pid, relation, part, mode);
    if (lock.pid === NO_SESSION || this.locks.take(lock)) return true;
    if (lock.type === 'tuple' && !this.respectsRowLocks()) return true;
    if (busy === 'wait') throw lock;
    if (busy === 'skip') return false;
    return refuse('55P03', `could not obtain lock on ${part === null ? '' : 'row in '}relation "${relation}"`);
  }

  beginWrite(command: string, relation: string, mode: number): void {
    if (this.current.isReadOnly) refuse('25006', `cannot execute ${command} in a read-only transaction`);
    this.lock(relation, null, mode);
  }

  setSequence(name: string, value: number): number {
    this.sequences.set(name, value);
    this.current.record(['sequence', name, value]);
    return value;
  }

  relationOf(table: Table): Relation {
    const { name, columns, keys } = table.definition;
    return {
      columns: [
        ...columns.map(({ name, type }) => ({ name, type })),
        { name: 'ctid', type: 'integer', isHidden: true },
      ],
      rows: () => {
        this.lock(name, null, MODE.accessShare);
        return this.current.rows(table);
      },
      find: (column, value) => {
        const key = keys.find((each) => each.columns.length === 1 && each.columns[0] === column);
        if (key === undefined) return null;
        this.lock(name, null, MODE.accessShare);
        const row = this.current.find(table, key, value);
        return row === undefined ? [] : [row];
      },
      lock: (row, busy) => {
        this.beginWrite('SELECT FOR UPDATE', name, MODE.rowShare);
        return this.lock(name, idOf(row), MODE.exclusive, busy);
      },
    };
  }

  /** Makes a transaction's changes everybody's: at its commit, in redo, on a standby. */
  apply(changes: readonly Change[], told: RowChange[] | null = null): void {
    for (const change of changes) {
      const name = change[1];
      const table = this.tables.get(name);
      if (change[0] === 'row') {
        told?.push(rowChange(name, table?.rows.get(change[2]), change[3]));
        table?.put(change[2], change[3]);
        this.lastRowId = Math.max(this.lastRowId, change[2]);
      } else if (change[0] === 'sequence') this.sequences.set(name, Math.max(this.sequences.get(name) ?? 0, change[2]));
      else if (change[2] !== null) this.tables.set(name, new Table(change[2], table?.rows.values() ?? []));
      else {
        for (const row of table?.rows.values() ?? []) told?.push(rowChange(name, row, null));
        for (const { sequence } of table?.definition.columns ?? []) this.sequences.delete(sequence ?? '');
        this.tables.delete(name);
      }
      if (change[0] === 'table') this.prepared.clear();
    }
  }
}

function rowChange(table: string, before: Row | undefined, after: Row | null): RowChange {
  return { table, before: before?.slice(0, -1) ?? null, after: after?.slice(0, -1) ?? null };
}

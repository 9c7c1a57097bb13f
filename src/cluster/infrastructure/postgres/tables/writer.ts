import type { Node } from 'libpg-query';
import type { Row, Value } from '../../sql/relation.ts';
import { cast, commonType, type Expression, type Field, type Frame, type Scope } from '../../sql/scope.ts';
import { refuse } from '../../sql/tree.ts';
import { round, textOf } from '../../sql/values.ts';
import { MODE } from './locks.ts';
import type { Store } from './store.ts';
import { type ColumnDefinition, type Definition, idOf, type Key, keyValue, type Table } from './table.ts';

export function columnIndex({ name: table, columns }: Definition, name = ''): number {
  const index = columns.findIndex((column) => column.name === name);
  return index >= 0 ? index : refuse('42703', `column "${name}" of relation "${table}" does not exist`);
}

/** Puts rows into one table, under its locks and constraints. */
export class Writer {
  readonly definition: Definition;
  private readonly store: Store;
  private readonly table: Table;
  private readonly checks: readonly { readonly name: string; readonly test: Expression }[];

  constructor(store: Store, name: string, outer: Scope) {
    this.store = store;
    this.table = store.table(name);
    this.definition = this.table.definition;
    this.checks = this.definition.checks.map((check) => ({
      name: check.name,
      test: outer.within(this.fields(name)).condition(check.test),
    }));
  }

  fields(table: string): Field[] {
    return this.store.relationOf(this.table).columns.map((column) => ({ ...column, table }));
  }

  /** The value that an expression gives a column; its default where there is none. */
  assignment(index: number, node: Node | undefined, scope: Scope): Expression {
    if (node !== undefined && !('SetToDefault' in node)) return this.fitted(index, scope.compile(node));
    const { store } = this;
    const { sequence, default: otherwise } = this.column(index);
    if (sequence === null) return this.fitted(index, scope.compile(otherwise ?? undefined));
    return { type: 'integer', at: () => store.setSequence(sequence, (store.sequences.get(sequence) ?? 0) + 1) };
  }

  fitted(index: number, value: Expression): Expression {
    const { name, type, modifiers } = this.column(index);
    if (type !== 'text' && commonType(type, value.type) === null) {
      refuse('42804', `column "${name}" is of type ${type} but expression is of type ${value.type}`);
    }
    const converted = cast(value, type);
    const [size, digits] = modifiers;
    if (size === undefined) return converted;
    const bounded = (given: Value): Value => {
      if (typeof given === 'number') return round(given, type === 'numeric' ? digits : size - 6);
      if (typeof given !== 'string' || given.length <= size) return given;
      return refuse('22001', `value too long for type character varying(${size})`);
    };
    return { type, at: (frame) => bounded(converted.at(frame)) };
  }

  lock(row: Row): void {
    this.store.lock(this.definition.name, idOf(row), MODE.exclusive);
  }

  /** The row that has this one's value of the key. Waits for a transaction that is adding or removing that value. */
  holderOf(key: Key, row: Row): Row | undefined {
    const value = keyValue(key, row);
    if (value !== null) this.store.lock(this.definition.name, `${key.name} ${value}`, MODE.exclusive);
    return this.store.current.find(this.table, key, value);
  }

  check(row: Row, outer: Frame): void {
    const { name, columns } = this.definition;
    const empty = columns.find(({ notNull }, at) => notNull && row[at] === null);
    if (empty !== undefined) {
      refuse('23502', `null value in column "${empty.name}" of relation "${name}" violates not-null constraint`);
    }
    const broken = this.checks.find(({ test }) => test.at(outer.within(row)) === false);
    if (broken !== undefined)
      refuse('23514', `new row for relation "${name}" violates check constraint "${broken.name}"`);
  }

  write(before: Row | null, after: Row | null, outer: Frame): void {
    if (after !== null) this.check(after, outer);
    for (const key of this.definition.keys) {
      if (before !== null && after !== null && keyValue(key, before) === keyValue(key, after)) continue;
      if (before !== null) this.holderOf(key, before);
      if (after !== null && this.holderOf(key, after) !== undefined) this.refuseDuplicate(key, after);
    }
    this.store.current.record(['row', this.definition.name, idOf(after ?? before ?? []), after]);
  }

  private column(index: number): ColumnDefinition {
    return this.definition.columns[index] as ColumnDefinition;
  }

  private refuseDuplicate({ name, columns }: Key, row: Row): never {
    const names = columns.map((at) => this.column(at).name).join(', ');
    const values = columns.map((at) => textOf(row[at] ?? null, this.column(at).type)).join(', ');
    const detail = `DETAIL:  Key (${names})=(${values}) already exists.`;
    return refuse('23505', `duplicate key value violates unique constraint "${name}"\n${detail}`);
  }
}

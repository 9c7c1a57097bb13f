import type { DeleteStmt, InsertStmt, Node, OnConflictClause, UpdateStmt } from 'libpg-query';
import { unmodelled } from '../../runtime/failure.ts';
import { compileFrom, compileWhere } from '../../sql/from.ts';
import { valuesAt } from '../../sql/ordering.ts';
import type { Row, Value } from '../../sql/relation.ts';
import type { Expression, Frame, Scope } from '../../sql/scope.ts';
import { columnsOfOutputs, compileOutputs, compileSelect, scopeOfWith } from '../../sql/select.ts';
import { inner, refuse } from '../../sql/tree.ts';
import { MODE } from './locks.ts';
import { nameOf, type Prepared, type Store } from './store.ts';
import { idOf, type Key } from './table.ts';
import { columnIndex, Writer } from './writer.ts';

/** What INSERT, UPDATE and DELETE have in common. */
interface Target {
  readonly store: Store;
  readonly writer: Writer;
  readonly alias: string;
  readonly outer: Scope;
}

/** Makes the changes, and gives the rows that RETURNING sees. */
type Modification = (outer: Frame) => readonly Row[];

export function compileModification(
  command: 'INSERT' | 'UPDATE' | 'DELETE',
  statement: InsertStmt & UpdateStmt & DeleteStmt,
  store: Store,
  top: Scope,
): Prepared {
  if (statement.fromClause ?? statement.usingClause) unmodelled(`${command} with a second table`);
  const name = nameOf(statement.relation);
  const outer = scopeOfWith(statement.withClause, top);
  const alias = statement.relation?.alias?.aliasname ?? name;
  const target = { store, writer: new Writer(store, name, outer), alias, outer };
  const modify = command === 'INSERT' ? insertion(statement, target) : rewriting(statement, target);
  const returning = statement.returningClause?.exprs;
  const outputs = returning === undefined ? [] : compileOutputs(returning, outer.within(target.writer.fields(alias)));
  const columns = columnsOfOutputs(outputs);
  return (topFrame) => {
    store.beginWrite(command, name, MODE.rowExclusive);
    const frame = topFrame.within([]);
    const changed = modify(frame);
    const rows = returning === undefined ? [] : changed.map((row) => valuesAt(frame.within(row), outputs));
    return { command, count: changed.length, columns, rows };
  };
}

/** SET: the row as it is to be. */
function assignments(list: readonly Node[], writer: Writer, scope: Scope): (frame: Frame) => Row {
  const sets = list.map((node) => {
    const { name, val, indirection } = inner(node, 'ResTarget');
    if (indirection !== undefined) unmodelled('SET of a part of a column');
    const index = columnIndex(writer.definition, name);
    return { index, value: writer.assignment(index, val, scope) };
  });
  return (frame) => {
    const row = frame.row.slice(0, writer.definition.columns.length + 1);
    for (const { index, value } of sets) row[index] = value.at(frame);
    return row;
  };
}

/** UPDATE, or without a SET list DELETE. */
function rewriting({ relation = {}, whereClause, targetList }: UpdateStmt, { writer, outer }: Target): Modification {
  const source = compileFrom([{ RangeVar: { ...relation, schemaname: 'public' } }], outer);
  const scope = outer.within(source.fields);
  const passing = compileWhere(source, whereClause, scope);
  const changed = targetList && assignments(targetList, writer, scope);
  return (frame) => {
    const found = passing(frame);
    for (const { row } of found) writer.lock(row);
    // All new rows first: a subquery does not see the statement's own changes.
    const pairs = found.map((each) => ({ before: each.row, after: changed?.(each) ?? null }));
    for (const { before, after } of pairs) writer.write(before, after, frame);
    return pairs.map(({ before, after }) => after ?? before);
  };
}

function insertion(statement: InsertStmt, target: Target): Modification {
  const { store, writer } = target;
  const proposed = proposedRows(statement, target);
  const clause = statement.onConflictClause;
  const arbiters = clause === undefined ? [] : arbitersOf(clause, writer);
  const resolve = clause?.targetList && upsert(clause, target);
  return (frame) => {
    const written: Row[] = [];
    for (const row of proposed(frame)) {
      row.push(++store.lastRowId);
      const holder = arbiters.map((key) => writer.holderOf(key, row)).find(Boolean);
      if (holder !== undefined) writer.check(row, frame);
      if (resolve && holder && written.some((each) => idOf(each) === idOf(holder))) {
        refuse('21000', 'ON CONFLICT DO UPDATE command cannot affect row a second time');
      }
      const after = holder === undefined ? row : resolve?.(holder, row, frame);
      if (after === undefined) continue;
      writer.write(holder ?? null, after, frame);
      written.push(after);
    }
    return written;
  };
}

function proposedRows({ cols, selectStmt }: InsertStmt, { writer, outer }: Target): (frame: Frame) => Value[][] {
  const { definition } = writer;
  const all = definition.columns.map((_column, at) => at);
  const listed = cols?.map((node) => columnIndex(definition, inner(node, 'ResTarget').name)) ?? all;
  if (new Set(listed).size < listed.length) refuse('42701', 'column specified more than once');
  const whole = <Given>(given: readonly Given[], value: (index: number, each: Given, at: number) => Expression) => {
    if (given.length > listed.length) refuse('42601', 'INSERT has more expressions than target columns');
    if (cols && given.length < listed.length) refuse('42601', 'INSERT has more target columns than expressions');
    return all.map((index) => {
      const at = listed.indexOf(index);
      const each = given[at];
      return each === undefined ? writer.assignment(index, undefined, outer) : value(index, each, at);
    });
  };
  const select = selectStmt === undefined ? { valuesLists: [{ List: {} }] } : inner(selectStmt, 'SelectStmt');
  if (select.valuesLists !== undefined && select.limitCount === undefined) {
    const rows = select.valuesLists.map((list) =>
      whole(inner(list, 'List').items ?? [], (index, node) => writer.assignment(index, node, outer)),
    );
    return (frame) => rows.map((row) => valuesAt(frame, row));
  }
  const { columns, rows } = compileSelect(select, outer);
  const values = whole(columns, (index, { type }, at) =>
    writer.fitted(index, { type, at: ({ row }) => row[at] ?? null }),
  );
  return (frame) => rows(frame).map((row) => valuesAt(frame.within(row), values));
}

function arbitersOf({ infer }: OnConflictClause, { definition }: Writer): readonly Key[] {
  if (infer === undefined) return definition.keys;
  const wanted = (infer.indexElems ?? []).map((node) => columnIndex(definition, inner(node, 'IndexElem').name));
  const keys = definition.keys.filter(
    ({ name, columns }) =>
      name === infer.conname || (columns.length === wanted.length && columns.every((each) => wanted.includes(each))),
  );
  if (keys.length > 0) return keys;
  return refuse('42P10', 'there is no unique or exclusion constraint matching the ON CONFLICT specification');
}

function upsert({ targetList = [], whereClause }: OnConflictClause, { writer, alias, outer }: Target) {
  const scope = outer.within([...writer.fields(alias), ...writer.fields('excluded')]);
  const changed = assignments(targetList, writer, scope);
  const test = scope.condition(whereClause);
  return (holder: Row, excluded: Row, frame: Frame): Row | undefined => {
    writer.lock(holder);
    const both = frame.within([...holder, ...excluded]);
    return test.at(both) === true ? changed(both) : undefined;
  };
}

import type {
  AlterTableStmt,
  ColumnDef,
  Constraint,
  CreateStmt,
  DropStmt,
  IndexStmt,
  Node,
  TruncateStmt,
} from 'libpg-query';
import { unmodelled } from '../../runtime/failure.ts';
import { kindOf, type Statement } from '../../sql/grammar.ts';
import { valuesAt } from '../../sql/ordering.ts';
import type { Result, Row } from '../../sql/relation.ts';
import { type Scope, topFrame } from '../../sql/scope.ts';
import { inner, lastName, modifiersOf, namesOf, refuse, typeOf, wordsOf } from '../../sql/tree.ts';
import { MODE } from './locks.ts';
import { done, nameOf, type Store } from './store.ts';
import { type ColumnDefinition, type Definition, idOf } from './table.ts';
import { columnIndex, Writer } from './writer.ts';

/** Runs a statement about whole tables. Anything else is refused by its name. */
export function define({ tree, text }: Statement, store: Store, scope: Scope): Result {
  if ('DropStmt' in tree) return drop(tree.DropStmt, store);
  if ('TruncateStmt' in tree) return truncate(tree.TruncateStmt, store);
  if ('LockStmt' in tree) {
    const { relations = [], mode = MODE.accessExclusive, nowait } = tree.LockStmt;
    for (const name of tableNames(relations, store)) store.lock(name, null, mode, nowait === true ? 'fail' : 'wait');
    return done('LOCK TABLE');
  }
  const redefine = (command: string, name: string, make: () => Definition | null): Result => {
    store.beginWrite(command, name, MODE.accessExclusive);
    const definition = make();
    if (definition !== null) install({ ...definition, statements: [...definition.statements, text] }, store, scope);
    return done(command);
  };
  if ('CreateStmt' in tree) {
    return redefine('CREATE TABLE', nameOf(tree.CreateStmt.relation), () => created(tree.CreateStmt, store));
  }
  if ('IndexStmt' in tree) {
    const name = nameOf(tree.IndexStmt.relation);
    return redefine('CREATE INDEX', name, () => indexed(store.table(name).definition, tree.IndexStmt));
  }
  if (!('AlterTableStmt' in tree))
    return unmodelled(/^(create|alter|drop) \w+/i.exec(text)?.[0].toUpperCase() ?? wordsOf(kindOf(tree)));
  const name = nameOf(tree.AlterTableStmt.relation);
  if (tree.AlterTableStmt.missing_ok === true && store.current.table(name) === undefined) return done('ALTER TABLE');
  return redefine('ALTER TABLE', name, () => altered(store.table(name).definition, tree.AlterTableStmt));
}

function tableNames(nodes: readonly Node[], store: Store): string[] {
  return nodes.map((node) => store.table(nameOf(inner(node, 'RangeVar'))).definition.name);
}

function takeRows(name: string, store: Store): Row[] {
  const table = store.current.table(name);
  const rows = table === undefined ? [] : store.current.rows(table);
  for (const row of rows) store.current.record(['row', name, idOf(row), null]);
  return rows;
}

/** The rows are written anew, which gives them the added columns and holds them against the added constraints. */
function install(definition: Definition, store: Store, scope: Scope): void {
  const rows = takeRows(definition.name, store);
  store.current.record(['table', definition.name, definition]);
  const writer = new Writer(store, definition.name, scope);
  const defaults = definition.columns.map((_column, index) => writer.assignment(index, undefined, scope));
  const frame = topFrame([]);
  for (const row of rows) {
    writer.write(null, [...row.slice(0, -1), ...valuesAt(frame, defaults.slice(row.length - 1)), idOf(row)], frame);
  }
}

function drop({ removeType = 'OBJECT_TABLE', objects = [], missing_ok }: DropStmt, store: Store): Result {
  if (removeType !== 'OBJECT_TABLE') unmodelled(`DROP ${wordsOf(removeType)}`);
  for (const object of objects) {
    const [relname = '', schemaname = 'public'] = namesOf(inner(object, 'List').items).reverse();
    const name = nameOf({ relname, schemaname });
    store.beginWrite('DROP TABLE', name, MODE.accessExclusive);
    if (store.current.table(name) !== undefined) store.current.record(['table', name, null]);
    else if (missing_ok !== true) refuse('42P01', `table "${name}" does not exist`);
  }
  return done('DROP TABLE');
}

function truncate({ relations = [], restart_seqs }: TruncateStmt, store: Store): Result {
  if (restart_seqs === true) unmodelled('RESTART IDENTITY');
  for (const name of tableNames(relations, store)) {
    store.beginWrite('TRUNCATE TABLE', name, MODE.accessExclusive);
    takeRows(name, store);
  }
  return done('TRUNCATE TABLE');
}

function existing(name: string, isTolerated = false): null {
  return isTolerated ? null : refuse('42P07', `relation "${name}" already exists`);
}

function created(statement: CreateStmt, store: Store): Definition | null {
  const { relation, tableElts = [], inhRelations, partspec } = statement;
  const name = nameOf(relation);
  if (relation?.relpersistence !== 'p') unmodelled('a temporary or unlogged table');
  if (inhRelations ?? partspec) unmodelled('a partitioned or inheriting table');
  if (store.current.table(name) !== undefined) return existing(name, statement.if_not_exists);
  return tableElts.reduce(withElement, { name, columns: [], keys: [], checks: [], indexes: [], statements: [] });
}

function indexed(table: Definition, statement: IndexStmt): Definition | null {
  const { indexParams = [], idxname, unique = false, whereClause } = statement;
  const names = indexParams.map((node) => inner(node, 'IndexElem').name ?? unmodelled('an index on an expression'));
  const key = {
    name: idxname ?? `${table.name}_${names.join('_')}_idx`,
    columns: names.map((each) => columnIndex(table, each)),
  };
  if (table.indexes.includes(key.name)) return existing(key.name, statement.if_not_exists);
  if (unique && whereClause !== undefined) unmodelled('a partial unique index');
  return { ...table, indexes: [...table.indexes, key.name], keys: unique ? [...table.keys, key] : table.keys };
}

function altered(definition: Definition, { cmds = [] }: AlterTableStmt): Definition {
  return cmds.reduce((table, node) => {
    const { subtype = '', def, missing_ok } = inner(node, 'AlterTableCmd');
    if (subtype !== 'AT_AddColumn' && subtype !== 'AT_AddConstraint') unmodelled(`ALTER TABLE ${wordsOf(subtype)}`);
    const isThere = missing_ok === true && table.columns.some(({ name }) => name === inner(def, 'ColumnDef').colname);
    return isThere ? table : withElement(table, def as Node);
  }, definition);
}

function withElement(table: Definition, node: Node): Definition {
  if ('ColumnDef' in node) return withColumn(table, node.ColumnDef);
  const constraint = inner(node, 'Constraint');
  return withConstraint(table, constraint, namesOf(constraint.keys));
}

function withColumn(table: Definition, { colname: name = '', typeName, constraints = [] }: ColumnDef): Definition {
  if (table.columns.some((column) => column.name === name)) {
    refuse('42701', `column "${name}" of relation "${table.name}" already exists`);
  }
  const sequence = lastName(typeName?.names).endsWith('serial') ? `${table.name}_${name}_seq` : null;
  const modifiers = modifiersOf(typeName);
  const column = { name, type: typeOf(typeName), notNull: sequence !== null, default: null, sequence, modifiers };
  const wider: Definition = { ...table, columns: [...table.columns, column] };
  return constraints.reduce((sofar, node) => withConstraint(sofar, inner(node, 'Constraint'), [name]), wider);
}

function withConstraint(table: Definition, constraint: Constraint, names: readonly string[]): Definition {
  const { contype, conname, raw_expr: expression, deferrable, nulls_not_distinct } = constraint;
  if (deferrable ?? nulls_not_distinct) unmodelled('DEFERRABLE or NULLS NOT DISTINCT');
  const columns = names.map((name) => columnIndex(table, name));
  const called = (...words: string[]): string => conname ?? [table.name, ...words].join('_');
  const each = (change: Partial<ColumnDefinition>): Definition => ({
    ...table,
    columns: table.columns.map((column, at) => (columns.includes(at) ? { ...column, ...change } : column)),
  });
  switch (contype) {
    case 'CONSTR_NULL':
      return table;
    case 'CONSTR_NOTNULL':
      return each({ notNull: true });
    case 'CONSTR_DEFAULT':
      return each({ default: expression ?? null });
    case 'CONSTR_CHECK':
      return { ...table, checks: [...table.checks, { name: called(...names, 'check'), test: expression as Node }] };
    case 'CONSTR_PRIMARY':
      return { ...each({ notNull: true }), keys: [...table.keys, { name: called('pkey'), columns }] };
    case 'CONSTR_UNIQUE':
      return { ...table, keys: [...table.keys, { name: called(...names, 'key'), columns }] };
    default:
      return unmodelled(`a ${wordsOf(contype ?? '')} constraint`);
  }
}

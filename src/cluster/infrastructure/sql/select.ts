import type { Node, SelectStmt, WithClause } from 'libpg-query';
import { unmodelled } from '../runtime/failure.ts';
import { aliased, compileFrom, compileWhere, type Source } from './from.ts';
import { groupsOf, keyOf, sorted, sortKeys, valuesAt } from './ordering.ts';
import type { Column, Row } from './relation.ts';
import { cast, type Expression, type Frame, type Scope, type Selection, typeOfAll } from './scope.ts';
import { fingerprint, headingOf, inner, namesOf, refuse } from './tree.ts';
import { convert } from './values.ts';

export interface Output extends Expression, Column {}

const EVERYTHING: readonly Node[] = [{ ResTarget: { val: { ColumnRef: { fields: [{ A_Star: {} }] } } } }];

export function compileSelect(statement: SelectStmt, outer: Scope): Selection {
  const { withClause, ...rest } = statement;
  if (withClause !== undefined) {
    const { columns, rows } = compileSelect(rest, scopeOfWith(withClause, outer));
    return { columns, rows: (frame) => rows(frame.within([])) };
  }
  if (statement.intoClause !== undefined) unmodelled('SELECT INTO');
  if (statement.valuesLists !== undefined) return over(aliased(values(statement.valuesLists, outer)), statement, outer);
  if (statement.larg !== undefined) return over(aliased(setOperation(statement, outer)), statement, outer);
  return over(compileFrom(statement.fromClause, outer), statement, outer);
}

export function scopeOfWith(clause: WithClause | undefined, outer: Scope): Scope {
  if (clause?.recursive === true) unmodelled('WITH RECURSIVE');
  const scope = outer.within([]);
  for (const node of clause?.ctes ?? []) {
    const { ctename = '', ctequery, aliascolnames: colnames = [] } = inner(node, 'CommonTableExpr');
    if (ctequery === undefined || !('SelectStmt' in ctequery)) unmodelled('a WITH that changes rows');
    const { fields, rows } = aliased(compileSelect(ctequery.SelectStmt, scope), { colnames });
    scope.named.set(ctename, { columns: fields, rows });
  }
  return scope;
}

/** A SELECT list, or that of RETURNING. */
export function compileOutputs(targets: readonly Node[], scope: Scope): Output[] {
  return targets.flatMap((target) => {
    const { name, val } = inner(target, 'ResTarget');
    const [last, table] = val !== undefined && 'ColumnRef' in val ? namesOf(val.ColumnRef.fields).reverse() : [];
    if (last !== '*') return [{ ...scope.compile(val), name: name ?? headingOf(val) ?? '?column?' }];
    const all = scope.fields.flatMap((field, index) =>
      field.isHidden !== true && (table ?? field.table) === field.table
        ? [{ ...scope.field(index), name: field.name }]
        : [],
    );
    return all.length > 0 ? all : refuse('42P01', `missing FROM-clause entry for table "${table ?? ''}"`);
  });
}

export function columnsOfOutputs(outputs: readonly Output[]): Column[] {
  return outputs.map(({ name, type }) => ({ name, type }));
}

function over(source: Source, statement: SelectStmt, outer: Scope): Selection {
  const scope = outer.within(source.fields);
  const targets = statement.targetList ?? EVERYTHING;
  for (const { name, val } of targets.map((target) => inner(target, 'ResTarget'))) {
    if (scope.compiler.sharesAliases && name !== undefined && val !== undefined) scope.aliases.set(name, val);
  }
  const passing = compileWhere(source, statement.whereClause, scope);
  const groupNodes = (statement.groupClause ?? []).map((node) => groupedNode(node, targets, scope));
  const by = groupNodes.map((node) => scope.compile(node));
  scope.bare.length = 0;
  for (const node of groupNodes) if ('ColumnRef' in node) scope.compile(node);
  const groupedFields = scope.bare.splice(0);
  scope.groupedBy = groupNodes.map(fingerprint);
  scope.allowsAggregates = true;
  const outputs = compileOutputs(targets, scope);
  const having = scope.condition(statement.havingClause);
  const outputOr = (node: Node): Expression => referredTo(node, outputs) ?? scope.compile(node);
  const order = sortKeys(statement.sortClause, outputOr);
  // A plain DISTINCT is a list of one empty node.
  const distinct = statement.distinctClause?.flatMap((node) =>
    fingerprint(node) === '{}' ? outputs : [outputOr(node)],
  );
  const isGrouped = by.length > 0 || scope.hasAggregates || statement.havingClause !== undefined;
  const stray = scope.bare.find((field) => isGrouped && !groupedFields.includes(field));
  if (stray !== undefined) {
    const column = `column "${stray.table}.${stray.name}"`;
    refuse('42803', `${column} must appear in the GROUP BY clause or be used in an aggregate function`);
  }
  const limited = compileLimit(statement, isGrouped ? undefined : source, outer);
  return {
    columns: columnsOfOutputs(outputs),
    rows(frame) {
      let frames: readonly Frame[] = passing(frame);
      if (isGrouped) frames = grouped(frames, by, frame).filter((each) => having.at(each) === true);
      for (const fill of scope.windows) fill(frames);
      frames = sorted(frames, order);
      if (distinct !== undefined) frames = groupsOf(frames, distinct).map(([first]) => first);
      return limited(frames, frame).map((each) => valuesAt(each, outputs));
    },
  };
}

/** The entry of the SELECT list that a number or a bare name stands for. */
function referredTo<Entry extends { name?: string }>(node: Node, list: readonly Entry[]): Entry | undefined {
  if ('A_Const' in node) {
    const position = node.A_Const.ival?.ival ?? 0;
    return list[position - 1] ?? refuse('42P10', `position ${position} is not in select list`);
  }
  const isBare = 'ColumnRef' in node && node.ColumnRef.fields?.length === 1;
  return isBare ? list.find(({ name }) => name === headingOf(node)) : undefined;
}

/** In GROUP BY, unlike ORDER BY, a column of the source goes before an alias. */
function groupedNode(node: Node, targets: readonly Node[], scope: Scope): Node {
  if ('ColumnRef' in node && scope.fields.some(({ name }) => name === headingOf(node))) return node;
  return (
    referredTo(
      node,
      targets.map((target) => inner(target, 'ResTarget')),
    )?.val ?? node
  );
}

function grouped(frames: readonly Frame[], by: readonly Expression[], outer: Frame): Frame[] {
  return (by.length === 0 ? [frames] : groupsOf(frames, by)).map((group) => {
    const frame = outer.within(group[0]?.row ?? []);
    frame.group = group;
    return frame;
  });
}

/** LIMIT and OFFSET, with FOR UPDATE: rows are locked one by one until there are enough. */
function compileLimit(statement: SelectStmt, source: Source | undefined, outer: Scope) {
  if (statement.limitOption === 'LIMIT_OPTION_WITH_TIES') unmodelled('WITH TIES');
  const limit = cast(outer.compile(statement.limitCount), 'integer');
  const offset = cast(outer.compile(statement.limitOffset), 'integer');
  const locking = statement.lockingClause && inner(statement.lockingClause[0], 'LockingClause');
  if (locking?.strength?.endsWith('SHARE') === true) unmodelled('FOR SHARE');
  const lock = locking && (source?.relation?.lock ?? unmodelled('FOR UPDATE of anything but one table'));
  const busy =
    locking?.waitPolicy === 'LockWaitSkip' ? 'skip' : locking?.waitPolicy === 'LockWaitError' ? 'fail' : 'wait';
  return (frames: readonly Frame[], frame: Frame): readonly Frame[] => {
    const from = Number(offset.at(frame));
    const to = from + Number(limit.at(frame) ?? frames.length);
    if (from < 0 || to < from) refuse('2201W', 'LIMIT and OFFSET must not be negative');
    if (lock === undefined) return frames.slice(from, to);
    const locked: Frame[] = [];
    for (const each of frames) if (locked.length < to && lock(each.row, busy)) locked.push(each);
    return locked.slice(from);
  };
}

function values(lists: readonly Node[], outer: Scope): Selection {
  const rows = lists.map((list) => (inner(list, 'List').items ?? []).map((node) => outer.compile(node)));
  const columns = matched(rows).map(({ type }, at) => ({ name: `column${at + 1}`, type }));
  const typed = rows.map((row) => columns.map(({ type }, at) => cast(row[at] as Expression, type)));
  return { columns, rows: (frame) => typed.map((row) => valuesAt(frame, row)) };
}

/** The first list, with the types that fit all lists. */
function matched<Entry extends Pick<Column, 'type'>>(lists: readonly (readonly Entry[])[]): Entry[] {
  const [first = []] = lists;
  if (lists.some((list) => list.length !== first.length))
    refuse('42601', 'each list must have the same number of columns');
  return first.map((entry, at) => ({ ...entry, type: typeOfAll(lists.map((list) => list[at] as Entry)) }));
}

function setOperation({ op, all = false, larg = {}, rarg = {} }: SelectStmt, outer: Scope): Selection {
  if (all && op !== 'SETOP_UNION') unmodelled('INTERSECT ALL or EXCEPT ALL');
  const [left, right] = [compileSelect(larg, outer), compileSelect(rarg, outer)];
  const columns = matched([left.columns, right.columns]);
  const rowsOf = (side: Selection, frame: Frame): Row[] =>
    side.rows(frame).map((row) => columns.map(({ type }, at) => convert(row[at] ?? null, 'unknown', type)));
  const distinct = (rows: readonly Row[]): Row[] => [...new Map(rows.map((row) => [keyOf(row), row])).values()];
  return {
    columns,
    rows(frame) {
      const [lefts, rights] = [rowsOf(left, frame), rowsOf(right, frame)];
      if (op === 'SETOP_UNION') return all ? [...lefts, ...rights] : distinct([...lefts, ...rights]);
      const others = new Set(rights.map(keyOf));
      return distinct(lefts.filter((row) => others.has(keyOf(row)) === (op === 'SETOP_INTERSECT')));
    },
  };
}

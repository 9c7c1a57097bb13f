import type { Alias, JoinExpr, Node, RangeVar } from 'libpg-query';
import { unmodelled } from '../runtime/failure.ts';
import type { Relation, Row } from './relation.ts';
import { cast, type Expression, type Field, type Frame, type Scope, type Selection } from './scope.ts';
import { inner, lastName, namesOf, refuse } from './tree.ts';

/** Joins are nested loops within one event, so a count bounds them (R21). */
const PAIRS_MAX = 4_000_000;

export interface Source {
  readonly fields: readonly Field[];
  /** Where the source is one relation. */
  readonly relation?: Relation;
  rows(outer: Frame): readonly Row[];
}

export function compileFrom(nodes: readonly Node[] | undefined, outer: Scope): Source {
  if (nodes === undefined) return { fields: [], rows: () => [[]] };
  return nodes.map((node) => sourceOf(node, outer)).reduce((left, right) => joined(left, right, {}, outer));
}

function sourceOf(node: Node | undefined, outer: Scope): Source {
  if (node !== undefined && 'RangeVar' in node) return named(node.RangeVar, outer);
  if (node !== undefined && 'JoinExpr' in node) {
    return joined(sourceOf(node.JoinExpr.larg, outer), sourceOf(node.JoinExpr.rarg, outer), node.JoinExpr, outer);
  }
  const { subquery, alias, lateral } = inner(node, 'RangeSubselect');
  if (lateral === true) unmodelled('LATERAL');
  return aliased(outer.compiler.select(inner(subquery, 'SelectStmt'), outer), alias);
}

export function aliased({ columns, rows }: Selection, alias: Alias = {}): Source {
  const names = namesOf(alias.colnames);
  const table = alias.aliasname ?? '';
  return { fields: columns.map((column, at) => ({ ...column, name: names[at] ?? column.name, table })), rows };
}

function namedByWith(name: string, scope: Scope | null): Selection | undefined {
  if (scope === null || scope.named.has(name)) return scope?.named.get(name);
  const found = namedByWith(name, scope.outer);
  if (found === undefined) return undefined;
  scope.lookUps++;
  return { columns: found.columns, rows: (frame) => found.rows(frame.outer as Frame) };
}

function named(
  { catalogname, schemaname, relname = '', alias = { aliasname: relname } }: RangeVar,
  outer: Scope,
): Source {
  const schema = [catalogname, schemaname].filter(Boolean).join('.');
  const selection = schema === '' ? namedByWith(relname, outer) : undefined;
  if (selection !== undefined) return aliased(selection, alias);
  const relation = outer.compiler.catalog.relation(relname, schema);
  if (relation === undefined) refuse('42P01', `relation "${schema && `${schema}.`}${relname}" does not exist`);
  const columns = relation.columns.map((column) =>
    column.name === relation.weight ? { ...column, isHidden: true, isWeight: true } : column,
  );
  return { ...aliased({ columns, rows: () => relation.rows() }, alias), relation };
}

function joined(left: Source, right: Source, join: JoinExpr, outer: Scope): Source {
  if (join.isNatural ?? join.usingClause ?? join.alias) unmodelled('a join with NATURAL, USING or an alias');
  const fields = [...left.fields, ...right.fields];
  if (fields.filter(({ isWeight }) => isWeight).length > 1) unmodelled('a join of two tables of bulk data');
  const test = outer.within(fields).condition(join.quals);
  const keeps = (side: string): boolean => join.jointype === side || join.jointype === 'JOIN_FULL';
  const nulls = (source: Source): Row => source.fields.map(({ isWeight }) => (isWeight === true ? 1 : null));
  const rows = (frame: Frame): Row[] => {
    const [lefts, rights] = [left.rows(frame), right.rows(frame)];
    if (lefts.length * rights.length > PAIRS_MAX) unmodelled(`a join of more than ${PAIRS_MAX} pairs`);
    const matched = new Set<Row>();
    const pairs = lefts.flatMap((row) => {
      const partners = rights.filter((other) => test.at(frame.within([...row, ...other])) === true);
      for (const partner of partners) matched.add(partner);
      if (partners.length === 0 && keeps('JOIN_LEFT')) partners.push(nulls(right));
      return partners.map((partner) => [...row, ...partner]);
    });
    const unmatched = keeps('JOIN_RIGHT') ? rights.filter((row) => !matched.has(row)) : [];
    return [...pairs, ...unmatched.map((row) => [...nulls(left), ...row])];
  };
  return { fields, rows };
}

/** The rows that pass WHERE. `scope` is that of the source's fields. */
export function compileWhere(source: Source, where: Node | undefined, scope: Scope): (outer: Frame) => Frame[] {
  const test = scope.condition(where);
  const lookUps = equalities(where, scope);
  const candidates = (outer: Frame): readonly Row[] => {
    for (const { column, value } of lookUps) {
      const found = source.relation?.find?.(column, value.at(outer));
      if (found) return found;
    }
    return source.rows(outer);
  };
  return (outer) => {
    const frames: Frame[] = [];
    const probe = outer.within([]);
    for (const row of candidates(outer)) {
      probe.row = row;
      if (test.at(probe) === true) frames.push(outer.within(row));
    }
    return frames;
  };
}

/** The parts `column = constant` of a conjunction, which an index may answer. */
function equalities(node: Node | undefined, scope: Scope): { column: number; value: Expression }[] {
  if (node === undefined) return [];
  if ('BoolExpr' in node && node.BoolExpr.boolop === 'AND_EXPR') {
    return (node.BoolExpr.args ?? []).flatMap((each) => equalities(each, scope));
  }
  if (!('A_Expr' in node) || node.A_Expr.kind !== 'AEXPR_OP' || lastName(node.A_Expr.name) !== '=') return [];
  const { lexpr, rexpr } = node.A_Expr;
  if (!(lexpr && rexpr && 'ColumnRef' in lexpr && ('ParamRef' in rexpr || 'A_Const' in rexpr))) return [];
  const [name = '', table] = namesOf(lexpr.ColumnRef.fields).reverse();
  const column = scope.indexOf(name, table);
  const field = scope.fields[column];
  return field === undefined ? [] : [{ column, value: cast(scope.compile(rexpr), field.type) }];
}

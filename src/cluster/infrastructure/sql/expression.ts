import type { A_Const, A_Expr, BoolExpr, CaseExpr, FuncCall, Node, SubLink, TypeCast } from 'libpg-query';
import { unmodelled } from '../runtime/failure.ts';
import { AGGREGATES, aggregateCall, windowCall } from './aggregates.ts';
import { scalarCall } from './functions.ts';
import { kindOf } from './grammar.ts';
import { comparedAs, connective, operator } from './operators.ts';
import type { Row, Type, Value } from './relation.ts';
import { cast, commonType, constant, type Expression, type Frame, type Scope, typeOfAll } from './scope.ts';
import { fingerprint, inner, lastName, modifiersOf, namesOf, refuse, typeOf, wordsOf } from './tree.ts';
import { compare, exact, round } from './values.ts';

export function compileExpression(node: Node, scope: Scope): Expression {
  const bare = scope.bare.length;
  const expression = byKind(node, scope);
  if (scope.groupedBy.length > 0 && scope.groupedBy.includes(fingerprint(node))) scope.bare.length = bare;
  return expression;
}

function byKind(node: Node, scope: Scope): Expression {
  if ('ColumnRef' in node) {
    const [name = '', table] = namesOf(node.ColumnRef.fields).reverse();
    return scope.column(name, table);
  }
  if ('ParamRef' in node) return parameter(node.ParamRef.number ?? 0);
  if ('A_Const' in node) return literal(node.A_Const);
  if ('A_Expr' in node) return operation(node.A_Expr, scope);
  if ('BoolExpr' in node) return logic(node.BoolExpr, scope);
  if ('FuncCall' in node) return call(node.FuncCall, scope);
  if ('TypeCast' in node) return explicitCast(node.TypeCast, scope);
  if ('CaseExpr' in node) return choice(node.CaseExpr, scope);
  if ('SubLink' in node) return subquery(node.SubLink, scope);
  if ('CoalesceExpr' in node) return best(node.CoalesceExpr.args, 0, scope);
  if ('MinMaxExpr' in node) return best(node.MinMaxExpr.args, node.MinMaxExpr.op === 'IS_LEAST' ? -1 : 1, scope);
  if ('NullTest' in node) return is(scope.compile(node.NullTest.arg), node.NullTest.nulltesttype);
  if ('BooleanTest' in node) return is(scope.condition(node.BooleanTest.arg), node.BooleanTest.booltesttype);
  if (!('SQLValueFunction' in node)) return unmodelled(wordsOf(kindOf(node)));
  const name = (node.SQLValueFunction.op ?? '').slice('SVFOP_'.length).toLowerCase();
  if (name === 'current_date') return cast(scalarCall('now', [], scope), 'date');
  return scalarCall(name === 'current_timestamp' ? 'now' : name, [], scope);
}

function parameter(number: number): Expression {
  return {
    type: 'unknown',
    at({ execution }) {
      const value = execution.params[number - 1];
      return value === undefined ? refuse('42P02', `there is no parameter $${number}`) : value;
    },
  };
}

/** The parser leaves out what is zero, false or empty. */
export function literal({ ival, fval, sval, boolval, bsval }: A_Const): Expression {
  if (bsval !== undefined) unmodelled('a bit string');
  if (ival !== undefined) return constant(ival.ival ?? 0, 'integer');
  if (boolval !== undefined) return constant(boolval.boolval ?? false, 'boolean');
  if (fval === undefined) return constant(sval === undefined ? null : (sval.sval ?? ''), 'unknown');
  const value = Number(fval.fval);
  return /[.e]/i.test(fval.fval ?? '') ? constant(value, 'numeric') : constant(exact(value), 'integer');
}

/** NULL stays NULL. */
function mapped({ at }: Expression, type: Type, map: (value: Value) => Value): Expression {
  return {
    type,
    at(frame) {
      const value = at(frame);
      return value === null ? null : map(value);
    },
  };
}

const not = (operand: Expression): Expression => mapped(operand, 'boolean', (value) => !value);

function is({ at }: Expression, test = ''): Expression {
  const wanted = test.endsWith('TRUE') || (test.endsWith('FALSE') ? false : null);
  const isNegated = test.includes('_NOT_');
  return { type: 'boolean', at: (frame) => (at(frame) === wanted) !== isNegated };
}

function logic({ boolop, args = [] }: BoolExpr, scope: Scope): Expression {
  const operands = args.map((node) => scope.condition(node));
  return boolop === 'NOT_EXPR' ? not(operands[0] as Expression) : connective(boolop === 'OR_EXPR', operands);
}

function operation({ kind, name: names, lexpr, rexpr }: A_Expr, scope: Scope): Expression {
  const name = lastName(names);
  if (lexpr === undefined) {
    const operand = scope.compile(rexpr);
    return operator(name, constant(0, operand.type), operand);
  }
  const left = scope.compile(lexpr);
  const list = (): Expression[] => (inner(rexpr, 'List').items ?? []).map((node) => scope.compile(node));
  switch (kind) {
    case 'AEXPR_OP':
    case 'AEXPR_LIKE':
    case 'AEXPR_ILIKE':
      return operator(name, left, scope.compile(rexpr));
    case 'AEXPR_IN':
      return connective(
        name === '=',
        list().map((each) => operator(name, left, each)),
      );
    case 'AEXPR_BETWEEN':
    case 'AEXPR_NOT_BETWEEN': {
      const within = connective(
        false,
        list().map((bound, at) => operator(at === 0 ? '>=' : '<=', left, bound)),
      );
      return kind === 'AEXPR_BETWEEN' ? within : not(within);
    }
    case 'AEXPR_NULLIF':
    case 'AEXPR_DISTINCT':
    case 'AEXPR_NOT_DISTINCT': {
      const right = scope.compile(rexpr);
      const type = comparedAs(name, left, right);
      const [a, b] = [cast(left, type).at, cast(right, type).at];
      if (kind === 'AEXPR_NULLIF') return { type, at: (frame) => (a(frame) === b(frame) ? null : a(frame)) };
      return { type: 'boolean', at: (frame) => (a(frame) === b(frame)) === (kind === 'AEXPR_NOT_DISTINCT') };
    }
    default:
      return unmodelled(wordsOf(kind ?? ''));
  }
}

function call(node: FuncCall, scope: Scope): Expression {
  const name = lastName(node.funcname);
  if (node.over !== undefined) return windowCall(name, node, scope);
  if (AGGREGATES.includes(name)) return aggregateCall(name, node, scope);
  return scalarCall(
    name,
    (node.args ?? []).map((each) => scope.compile(each)),
    scope,
  );
}

function explicitCast({ arg, typeName }: TypeCast, scope: Scope): Expression {
  const [operand, type] = [scope.compile(arg), typeOf(typeName)];
  const pair = [operand.type, type];
  const exists = pair.includes('text') || (pair.includes('boolean') && pair.includes('integer'));
  if (!exists && commonType(operand.type, type) === null)
    refuse('42846', `cannot cast type ${operand.type} to ${type}`);
  const [size, digits] = modifiersOf(typeName);
  const converted = cast(operand, type);
  if (size === undefined) return converted;
  if (type === 'text') return mapped(converted, type, (value) => String(value).slice(0, size));
  return mapped(converted, type, (value) => round(Number(value), type === 'numeric' ? digits : size - 6));
}

function alike(nodes: readonly (Node | undefined)[], scope: Scope): Expression[] {
  const all = nodes.map((node) => scope.compile(node));
  const type = typeOfAll(all);
  return all.map((each) => cast(each, type));
}

function choice({ arg, args = [], defresult }: CaseExpr, scope: Scope): Expression {
  const whens = args.map((node) => inner(node, 'CaseWhen'));
  const tests = whens.map(({ expr }) =>
    arg === undefined ? scope.condition(expr) : operator('=', scope.compile(arg), scope.compile(expr)),
  );
  const results = alike([...whens.map(({ result }) => result), defresult], scope);
  // No test that holds is -1, the last result.
  const chosen = (frame: Frame) => results.at(tests.findIndex((test) => test.at(frame) === true)) as Expression;
  return { type: typeOfAll(results), at: (frame) => chosen(frame).at(frame) };
}

/** Of the values that are not NULL, the least (-1), the first (0) or the greatest (1). */
function best(nodes: readonly Node[] | undefined, sign: number, scope: Scope): Expression {
  const operands = alike(nodes ?? [], scope);
  return {
    type: typeOfAll(operands),
    at(frame) {
      let found: Value = null;
      for (const operand of operands) {
        const value = operand.at(frame);
        if (value !== null && (found === null || compare(value, found) === sign)) found = value;
        if (found !== null && sign === 0) break;
      }
      return found;
    },
  };
}

function subquery({ subLinkType: kind, subselect, testexpr, operName }: SubLink, scope: Scope): Expression {
  const { lookUps } = scope;
  const selection = scope.compiler.select(inner(subselect, 'SelectStmt'), scope);
  const once = (frame: Frame): readonly Row[] => {
    frame.execution.subqueries ??= new Map();
    const found = frame.execution.subqueries.get(selection) ?? selection.rows(frame);
    frame.execution.subqueries.set(selection, found);
    return found;
  };
  const rows = scope.lookUps === lookUps ? once : selection.rows;
  if (kind === 'EXISTS_SUBLINK') return { type: 'boolean', at: (frame) => rows(frame).length > 0 };
  const left = scope.compile(testexpr);
  const [column, second] = selection.columns;
  if (column === undefined || second !== undefined) refuse('42601', 'subquery must return only one column');
  const only = (found: readonly Row[]): Value =>
    found.length > 1
      ? refuse('21000', 'more than one row returned by a subquery used as an expression')
      : (found[0]?.[0] ?? null);
  if (kind === 'EXPR_SUBLINK') return { type: column.type, at: (frame) => only(rows(frame)) };
  if (kind !== 'ANY_SUBLINK' && kind !== 'ALL_SUBLINK') unmodelled(wordsOf(kind ?? ''));
  const test = operator(
    lastName(operName) || '=',
    { type: left.type, at: (frame) => left.at(frame.outer as Frame) },
    { type: column.type, at: (frame) => frame.row[0] ?? null },
  );
  const decisive = kind === 'ANY_SUBLINK';
  return {
    type: 'boolean',
    at(frame) {
      const outcomes = rows(frame).map((row) => test.at(frame.within(row)));
      if (outcomes.includes(decisive)) return decisive;
      return outcomes.includes(null) ? null : !decisive;
    },
  };
}

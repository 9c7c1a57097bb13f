import type { Us } from '../../../sim/time.ts';
import { NO_LABELS } from '../labels.ts';
import { compileAggregate } from './aggregate.ts';
import { type BinaryExpr, type CallExpr, type Expr, PromqlError, UnsupportedPromql } from './ast.ts';
import {
  arithmetic,
  comparison,
  compileSetOp,
  compileVectors,
  compileWithScalar,
  isComparison,
  isSetOp,
} from './binary.ts';
import {
  type Args,
  type Compiled,
  type CompiledVector,
  mapValues,
  nameless,
  type ScalarFn,
  textOf,
  type VectorFn,
} from './compiled.ts';
import { FUNCTIONS, REFUSED_FUNCTIONS } from './functions.ts';
import { needsOf } from './needs.ts';
import { parsePromql } from './parse.ts';
import { compileInstant } from './selectors.ts';
import { compileOverRange, compileOverSubquery, type WindowFn } from './windows.ts';

/** A parsed and compiled expression. */
export interface CompiledExpr {
  /** Evaluates to an instant vector; a scalar becomes one element without labels. Throws `PromqlError` (see `compileVectors`). */
  readonly evaluate: VectorFn;
  /** How far back the expression looks, offsets and the five-minute look-back included. */
  readonly reachUs: Us;
  /** True if it looks at a fixed time (`@ 1609746000`), so that nothing may be forgotten. */
  readonly isPinned: boolean;
  /** The metric names it reads, in order of first use; '' stands for a selector that names none. */
  readonly metrics: readonly string[];
}

/** Compiles PromQL text. Throws `PromqlError` for what is no PromQL or of the wrong type, `UnsupportedPromql` for what we lack. */
export function compilePromql(text: string): CompiledExpr {
  return compileExpr(parsePromql(text));
}

/** The same for an expression that has been parsed, or for a part of one. */
export function compileExpr(expr: Expr): CompiledExpr {
  const compiled = compile(expr);
  const needs = needsOf(expr);
  if (compiled.kind === 'vector') return { evaluate: compiled.run, ...needs };
  const { run } = compiled;
  return { evaluate: (context) => [{ name: '', labels: NO_LABELS, value: run(context) }], ...needs };
}

function compile(expr: Expr): Compiled {
  switch (expr.kind) {
    case 'number': {
      const { value } = expr;
      return { kind: 'scalar', run: () => value };
    }
    case 'string':
      throw new PromqlError('a string stands where a number or a vector is needed', expr.at);
    case 'matrix':
    case 'subquery':
      throw new PromqlError('a range selector stands outside a function that takes one', expr.at);
    case 'selector':
      return { kind: 'vector', run: compileInstant(expr), isDistinct: expr.metric !== '' };
    case 'negate':
      return compileNegate(compile(expr.operand));
    case 'call':
      return compileCall(expr);
    case 'aggregate': {
      const name = `${expr.op}()`;
      const { parameter } = expr;
      const text = expr.op === 'count_values' ? textOf(parameter!, name) : '';
      const scalar = parameter === undefined || text !== '' ? undefined : scalarOf(parameter, name);
      return compileAggregate(expr, vectorOf(expr.operand, name), scalar, text);
    }
    case 'binary':
      return compileBinary(expr);
  }
}

function compileNegate(operand: Compiled): Compiled {
  if (operand.kind === 'vector') return mapValues(operand, (value) => -value);
  const { run } = operand;
  return { kind: 'scalar', run: (context) => -run(context) };
}

function compileBinary(expr: BinaryExpr): Compiled {
  const { op, returnBool, at } = expr;
  const left = compile(expr.left);
  const right = compile(expr.right);
  if (returnBool && !isComparison(op)) throw new PromqlError(`bool stands only with a comparison, not with ${op}`, at);
  const bothVectors = left.kind === 'vector' && right.kind === 'vector';
  if (expr.matching !== undefined && !bothVectors) {
    throw new PromqlError(`on() and ignoring() stand only between two vectors, not with a scalar beside ${op}`, at);
  }
  if (isSetOp(op)) {
    if (!bothVectors) throw new PromqlError(`${op} stands only between two vectors`, at);
    if (expr.matching !== undefined && expr.matching.group !== 'none') {
      throw new PromqlError(`group_${expr.matching.group} does not go with ${op}`, at);
    }
    return combineVectors(left, right, compileSetOp(op, expr.matching), op !== 'or' && left.isDistinct);
  }
  const keepsName = isComparison(op) && !returnBool;
  if (bothVectors) return combineVectors(left, right, compileVectors(expr), true);
  if (left.kind === 'vector' || right.kind === 'vector') {
    const vector = (left.kind === 'vector' ? left : right) as CompiledVector;
    const scalar = (left.kind === 'vector' ? right : left).run as ScalarFn;
    const combine = compileWithScalar(expr, left.kind !== 'vector');
    const run: VectorFn = (context) => combine(vector.run(context), scalar(context));
    return keepsName ? { kind: 'vector', run, isDistinct: vector.isDistinct } : nameless(vector.isDistinct, at, run);
  }
  const a = left.run;
  const b = right.run;
  if (!isComparison(op)) {
    const apply = arithmetic(op);
    return { kind: 'scalar', run: (context) => apply(a(context), b(context)) };
  }
  if (!returnBool) throw new PromqlError(`comparison ${op} between two scalars needs bool`, at);
  const compare = comparison(op);
  return { kind: 'scalar', run: (context) => (compare(a(context), b(context)) ? 1 : 0) };
}

function combineVectors(
  left: CompiledVector,
  right: CompiledVector,
  combine: ReturnType<typeof compileVectors>,
  isDistinct: boolean,
): CompiledVector {
  const a = left.run;
  const b = right.run;
  return { kind: 'vector', run: (context) => combine(a(context), b(context), context.prometheus), isDistinct };
}

function compileCall(expr: CallExpr): Compiled {
  const { name, at } = expr;
  const reason = REFUSED_FUNCTIONS.get(name);
  if (reason !== undefined) throw new UnsupportedPromql(`function ${name}() is not supported: ${reason}`, at);
  const compileFunction = FUNCTIONS.get(name);
  if (compileFunction === undefined) throw new PromqlError(`unknown function ${name}()`, at);
  return compileFunction(argsOf(expr));
}

function argsOf(expr: CallExpr): Args {
  const { name, args } = expr;
  return {
    expr,
    count: (least, most = least) => {
      if (args.length >= least && args.length <= most) return;
      const wanted =
        most === least ? `${least}` : most === Number.POSITIVE_INFINITY ? `${least} or more` : `${least} to ${most}`;
      throw new PromqlError(`${name}() takes ${wanted} argument(s), not ${args.length}`, expr.at);
    },
    vector: (index) => vectorOf(args[index]!, `${name}()`),
    scalar: (index) => scalarOf(args[index]!, `${name}()`),
    text: (index) => textOf(args[index]!, `${name}()`),
    overRange: (index, fn, keepsName = false) => overRange(args[index]!, name, fn, keepsName),
  };
}

function overRange(arg: Expr, name: string, fn: WindowFn, keepsName: boolean): CompiledVector {
  let run: VectorFn;
  let isDistinct: boolean;
  if (arg.kind === 'matrix') {
    run = compileOverRange(arg, fn, keepsName);
    isDistinct = arg.selector.metric !== '';
  } else if (arg.kind === 'subquery') {
    const operand = compile(arg.operand);
    const inner: VectorFn =
      operand.kind === 'vector'
        ? operand.run
        : (context) => [{ name: '', labels: NO_LABELS, value: operand.run(context) }];
    run = compileOverSubquery(arg, inner, fn, keepsName);
    isDistinct = operand.kind === 'scalar' || operand.isDistinct;
  } else throw new PromqlError(`${name}() needs a range selector such as metric[5m]`, arg.at);
  return keepsName ? { kind: 'vector', run, isDistinct } : nameless(isDistinct, arg.at, run);
}

function vectorOf(arg: Expr, name: string): CompiledVector {
  const compiled = compile(arg);
  if (compiled.kind === 'vector') return compiled;
  throw new PromqlError(`${name} needs an instant vector, not a scalar`, arg.at);
}

function scalarOf(arg: Expr, name: string): ScalarFn {
  const compiled = compile(arg);
  if (compiled.kind === 'scalar') return compiled.run;
  throw new PromqlError(`${name} needs a scalar, not a vector`, arg.at);
}

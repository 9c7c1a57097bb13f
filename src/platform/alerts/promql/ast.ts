import type { Us } from '../../../sim/time.ts';

/** A PromQL expression that is wrong, or that failed while it was evaluated. `offset` counts characters from 0. */
export class PromqlError extends Error {
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.name = 'PromqlError';
    this.offset = offset;
  }
}

/** Correct PromQL that this evaluator does not compute; the message names the part. A rule with it is refused alone. */
export class UnsupportedPromql extends PromqlError {
  constructor(message: string, offset: number) {
    super(message, offset);
    this.name = 'UnsupportedPromql';
  }
}

export type MatchOp = '=' | '!=' | '=~' | '!~';

export interface LabelMatcher {
  readonly name: string;
  readonly op: MatchOp;
  readonly value: string;
}

export type ArithmeticOp = '+' | '-' | '*' | '/' | '%' | '^' | 'atan2';
export type ComparisonOp = '==' | '!=' | '<' | '<=' | '>' | '>=';
export type SetOp = 'and' | 'or' | 'unless';
export const AGGREGATES = [
  'sum',
  'avg',
  'min',
  'max',
  'count',
  'group',
  'stddev',
  'stdvar',
  'topk',
  'bottomk',
  'quantile',
  'count_values',
] as const;
export type AggregateOp = (typeof AGGREGATES)[number];

/** How a binary operator pairs the elements of two vectors. `include` are the labels of `group_left(...)`/`group_right(...)`. */
export interface VectorMatching {
  readonly on: boolean;
  readonly labels: readonly string[];
  readonly group: 'none' | 'left' | 'right';
  readonly include: readonly string[];
}

/**
 * When a selector looks: `offsetUs` before its evaluation, or before `pin`, which is a wall-clock time in seconds since 1970
 * (`@ 1609746000`) or the instant of the whole query (`@ start()` and `@ end()`, the same for a rule).
 */
export interface TimeShift {
  readonly offsetUs: Us;
  readonly pin: number | 'query' | undefined;
}

/** `at` is the node's first character in the expression. `metric` is '' where only matchers say which series are meant. */
export type VectorSelector = {
  readonly kind: 'selector';
  readonly at: number;
  readonly metric: string;
  readonly matchers: readonly LabelMatcher[];
  readonly shift: TimeShift;
};

export type MatrixSelector = {
  readonly kind: 'matrix';
  readonly at: number;
  readonly selector: VectorSelector;
  readonly rangeUs: Us;
};

/** `operand[range:step]`; a step of 0 is the evaluation interval. */
export type SubqueryExpr = {
  readonly kind: 'subquery';
  readonly at: number;
  readonly operand: Expr;
  readonly rangeUs: Us;
  readonly stepUs: Us;
  readonly shift: TimeShift;
};

export type AggregateExpr = {
  readonly kind: 'aggregate';
  readonly at: number;
  readonly op: AggregateOp;
  readonly grouping: 'by' | 'without';
  readonly labels: readonly string[];
  /** The first argument of `topk`, `bottomk`, `quantile` and `count_values`. */
  readonly parameter: Expr | undefined;
  readonly operand: Expr;
};

export type BinaryExpr = {
  readonly kind: 'binary';
  readonly at: number;
  readonly op: ArithmeticOp | ComparisonOp | SetOp;
  readonly returnBool: boolean;
  readonly matching: VectorMatching | undefined;
  readonly left: Expr;
  readonly right: Expr;
};

export type CallExpr = {
  readonly kind: 'call';
  readonly at: number;
  readonly name: string;
  readonly args: readonly Expr[];
};

export type Expr =
  | { readonly kind: 'number'; readonly at: number; readonly value: number }
  | { readonly kind: 'string'; readonly at: number; readonly value: string }
  | VectorSelector
  | MatrixSelector
  | SubqueryExpr
  | { readonly kind: 'negate'; readonly at: number; readonly operand: Expr }
  | CallExpr
  | AggregateExpr
  | BinaryExpr;

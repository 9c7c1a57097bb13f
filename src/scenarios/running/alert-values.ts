/** Says how near the expression of a silent alert came to firing, from the series that Prometheus has kept. */
import { formatLabels, labelKey, type Sample } from '../../platform/alerts/labels.ts';
import type { BinaryExpr, Expr, VectorSelector } from '../../platform/alerts/promql/ast.ts';
import { isComparison, isSetOp } from '../../platform/alerts/promql/binary.ts';
import { parsePromql } from '../../platform/alerts/promql/parse.ts';
import type { AlertRule } from '../../platform/alerts/rule.ts';
import { SCRAPE_INTERVAL_US } from '../../platform/alerts/scrape.ts';
import { SECOND } from '../../sim/time.ts';

/** The results of an expression at each evaluation since the incident began. */
export type History = (expr: Expr) => (readonly Sample[])[];

const numberText = (value: number): string => String(Number(value.toPrecision(4)));

export function valueText({ exprText, forUs }: AlertRule, history: History): string {
  const expr = parsePromql(exprText);
  const heldUs = (longestRun(history(expr)) - 1) * SCRAPE_INTERVAL_US;
  const values = partsOf(expr, history);
  if (heldUs < 0) return values.join('; ');
  const span = heldUs === 0 ? 'at a single evaluation' : `for ${heldUs / SECOND} s`;
  const needed = heldUs < forUs ? `, and the rule waits for ${forUs / SECOND} s` : '';
  return [`the expression held ${span}${needed}`, ...values].join('; ');
}

/** The most evaluations in a row that had one and the same series. */
function longestRun(results: readonly (readonly Sample[])[]): number {
  let runs = new Map<string, number>();
  let longest = 0;
  for (const samples of results) {
    const before = runs;
    runs = new Map(samples.map(({ labels }) => [labelKey(labels), (before.get(labelKey(labels)) ?? 0) + 1]));
    longest = Math.max(longest, ...runs.values());
  }
  return longest;
}

function partsOf(expr: Expr, history: History): string[] {
  if (expr.kind === 'binary' && isSetOp(expr.op))
    return [expr.left, expr.right].flatMap((each) => partsOf(each, history));
  if (expr.kind === 'binary' && isComparison(expr.op)) return [comparisonText(expr, history)];
  if (expr.kind === 'call' && expr.name.startsWith('absent'))
    return history(expr).flat().length === 0 ? [`the series in ${expr.name}() existed all the time`] : [];
  return [`the expression ${rangeText(expr, history)}`];
}

function comparisonText(expr: BinaryExpr, history: History): string {
  const { op, left, right } = expr;
  if (right.kind === 'number') return `the left side of "${op} ${right.value}" ${rangeText(left, history)}`;
  if (left.kind === 'number') return `the right side of "${left.value} ${op}" ${rangeText(right, history)}`;
  return `the left side of "${op}" ${rangeText(left, history)}, and the right side ${rangeText(right, history)}`;
}

function rangeText(expr: Expr, history: History): string {
  const samples = history(expr).flat();
  if (samples.length === 0) return `had no value${emptyReason(expr, history)}`;
  const values = samples.map(({ value }) => value).filter((value) => !Number.isNaN(value));
  if (values.length === 0) return 'was NaN';
  const [least, most] = [Math.min, Math.max].map((pick) => numberText(values.reduce((one, other) => pick(one, other))));
  return least === most ? `was ${least}` : `was between ${least} and ${most}`;
}

function emptyReason(expr: Expr, history: History): string {
  const isEmpty = (each: Expr): boolean => history(each).flat().length === 0;
  const selector = selectorsIn(expr).find(isEmpty);
  if (selector === undefined) {
    const isUnpaired = expr.kind === 'binary' && !isComparison(expr.op) && !isEmpty(expr.left) && !isEmpty(expr.right);
    return isUnpaired ? `, because the labels on the two sides of "${expr.op}" do not match` : '';
  }
  const { metric, matchers } = selector;
  const wanted = matchers.map(({ name, op, value }) => `${name}${op}"${value}"`).join(', ');
  const other =
    metric === ''
      ? undefined
      : history({ ...selector, matchers: [] })
          .flat()
          .at(-1);
  const hint = other === undefined ? '' : ` (there is ${metric}${formatLabels(other.labels)})`;
  return `, because no series matches ${metric}${wanted && `{${wanted}}`}${hint}`;
}

function selectorsIn(expr: Expr): VectorSelector[] {
  if (expr.kind === 'selector') return [expr];
  if (expr.kind === 'matrix') return [expr.selector];
  if (expr.kind === 'binary') return [expr.left, expr.right].flatMap(selectorsIn);
  if (expr.kind === 'call') return expr.args.flatMap(selectorsIn);
  return 'operand' in expr ? selectorsIn(expr.operand) : [];
}

import type { Us } from '../../../sim/time.ts';
import { type Labels, labelKey, type Sample } from '../labels.ts';
import { SCRAPE_INTERVAL_US } from '../scrape.ts';
import type { Series } from '../series.ts';
import type { MatrixSelector, SubqueryExpr } from './ast.ts';
import { compileFind, type EvalContext, type PrometheusMajor, shiftedUs } from './selectors.ts';

/**
 * The samples of one series inside a range, oldest first; the arrays are reused from series to series. `endUs` is included,
 * `startUs` only by the rules of Prometheus 2.
 */
export interface Window {
  readonly timesUs: number[];
  readonly values: number[];
  count: number;
  startUs: Us;
  endUs: Us;
  /** The instant of the evaluation, without the selector's offset. */
  evalUs: Us;
  prometheus: PrometheusMajor;
}

/** Computes one value from a window, or undefined when the function has no answer for so few samples. */
export type WindowFn = (window: Window, context: EvalContext) => number | undefined;

function emptyWindow(): Window {
  return { timesUs: [], values: [], count: 0, startUs: 0, endUs: 0, evalUs: 0, prometheus: 3 };
}

function place(window: Window, context: EvalContext, expr: MatrixSelector | SubqueryExpr): void {
  window.evalUs = context.timeUs;
  window.prometheus = context.prometheus ?? 3;
  window.endUs = shiftedUs(context, expr.kind === 'matrix' ? expr.selector.shift : expr.shift);
  window.startUs = window.endUs - expr.rangeUs;
}

/** Compiles a function over a range selector; the result carries a metric name only if `keepsName`. */
export function compileOverRange(
  matrix: MatrixSelector,
  fn: WindowFn,
  keepsName: boolean,
): (context: EvalContext) => Sample[] {
  const find = compileFind(matrix.selector);
  const window = emptyWindow();
  return (context) => {
    place(window, context, matrix);
    const out: Sample[] = [];
    for (const series of find(context.store)) {
      fillWindow(window, series);
      if (window.count === 0) continue;
      const value = fn(window, context);
      if (value !== undefined) out.push({ name: keepsName ? series.name : '', labels: series.labels, value });
    }
    return out;
  };
}

function fillWindow(window: Window, series: Series): void {
  const last = series.lastIndexAtOrBefore(window.endUs);
  const first = series.lastIndexAtOrBefore(window.startUs - (window.prometheus === 2 ? 1 : 0)) + 1;
  let count = 0;
  for (let i = first; i <= last; i++) {
    if (series.isStale(i)) continue;
    window.timesUs[count] = series.timeUsAt(i);
    window.values[count] = series.valueAt(i);
    count++;
  }
  window.count = count;
}

interface Row {
  readonly name: string;
  readonly labels: Labels;
  readonly timesUs: number[];
  readonly values: number[];
}

/**
 * Compiles a function over a subquery: its operand is evaluated at each multiple of the step (counted from 1970, not from the
 * query) inside the range.
 */
export function compileOverSubquery(
  subquery: SubqueryExpr,
  operand: (context: EvalContext) => readonly Sample[],
  fn: WindowFn,
  keepsName: boolean,
): (context: EvalContext) => Sample[] {
  const stepUs = subquery.stepUs === 0 ? SCRAPE_INTERVAL_US : subquery.stepUs;
  return (context) => {
    const window = emptyWindow();
    place(window, context, subquery);
    const { store, epochUs } = context;
    const queryUs = context.queryUs ?? context.timeUs;
    const rows = new Map<string, Row>();
    const startUs = epochUs + window.startUs;
    let atUs = Math.floor(startUs / stepUs) * stepUs;
    if (atUs < startUs || (atUs === startUs && window.prometheus !== 2)) atUs += stepUs;
    for (let timeUs = atUs - epochUs; timeUs <= window.endUs; timeUs += stepUs) {
      const step: EvalContext = { store, epochUs, timeUs, prometheus: window.prometheus, queryUs };
      for (const { name, labels, value } of operand(step)) {
        const key = `${name}\u0000${labelKey(labels)}`;
        let row = rows.get(key);
        if (row === undefined) rows.set(key, (row = { name, labels, timesUs: [], values: [] }));
        row.timesUs.push(timeUs);
        row.values.push(value);
      }
    }
    const out: Sample[] = [];
    for (const { name, labels, timesUs, values } of rows.values()) {
      const value = fn({ ...window, timesUs, values, count: values.length }, context);
      if (value !== undefined) out.push({ name: keepsName ? name : '', labels, value });
    }
    return out;
  };
}

import type { Us } from '../../../sim/time.ts';
import { SCRAPE_INTERVAL_US } from '../scrape.ts';
import { LOOKBACK_US } from '../series.ts';
import type { Expr, TimeShift } from './ast.ts';

export interface Needs {
  readonly reachUs: Us;
  readonly isPinned: boolean;
  readonly metrics: readonly string[];
}

/** How far back an expression looks, whether it looks at a fixed time, and the metrics it reads ('' for a selector without a name). */
export function needsOf(root: Expr): Needs {
  const metrics: string[] = [];
  let reachUs = LOOKBACK_US;
  let isPinned = false;
  const shifted = ({ offsetUs, pin }: TimeShift, rangeUs: Us): Us => {
    if (typeof pin === 'number') isPinned = true;
    return Math.max(0, offsetUs) + rangeUs;
  };
  const visit = (expr: Expr, behindUs: Us): void => {
    switch (expr.kind) {
      case 'number':
      case 'string':
        return;
      case 'selector':
        if (!metrics.includes(expr.metric)) metrics.push(expr.metric);
        reachUs = Math.max(reachUs, behindUs + shifted(expr.shift, 0) + LOOKBACK_US);
        return;
      case 'matrix':
        visit(expr.selector, behindUs + expr.rangeUs);
        return;
      case 'subquery':
        visit(expr.operand, behindUs + shifted(expr.shift, expr.rangeUs) + (expr.stepUs || SCRAPE_INTERVAL_US));
        return;
      case 'aggregate':
        if (expr.parameter !== undefined) visit(expr.parameter, behindUs);
        visit(expr.operand, behindUs);
        return;
      case 'negate':
        visit(expr.operand, behindUs);
        return;
      case 'call':
        for (const arg of expr.args) visit(arg, behindUs);
        return;
      case 'binary':
        visit(expr.left, behindUs);
        visit(expr.right, behindUs);
    }
  };
  visit(root, 0);
  return { reachUs, isPinned, metrics };
}

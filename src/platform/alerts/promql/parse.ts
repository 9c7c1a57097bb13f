import {
  AGGREGATES,
  type AggregateOp,
  type BinaryExpr,
  type Expr,
  PromqlError,
  type TimeShift,
  UnsupportedPromql,
  type VectorMatching,
} from './ast.ts';
import { parseNumber } from './literals.ts';
import { NO_SHIFT, SelectorReader } from './parse-selector.ts';

/** Binary operators with how tightly they bind; all but `^` group to the left. */
const PRECEDENCE: ReadonlyMap<string, number> = new Map([
  ['or', 1],
  ['and', 2],
  ['unless', 2],
  ['==', 3],
  ['!=', 3],
  ['<', 3],
  ['<=', 3],
  ['>', 3],
  ['>=', 3],
  ['+', 4],
  ['-', 4],
  ['*', 5],
  ['/', 5],
  ['%', 5],
  ['atan2', 5],
  ['^', 6],
]);
const POWER = 6;
const WITH_PARAMETER: ReadonlySet<AggregateOp> = new Set(['topk', 'bottomk', 'quantile', 'count_values']);
const EXPERIMENTAL_AGGREGATES = ['limitk', 'limit_ratio'];
/** Nobody nests so deep by hand; a file that does would end the stack instead. */
const DEPTH_MAX = 200;

/**
 * Parses one PromQL expression. Throws `PromqlError` with the place of what is wrong, `UnsupportedPromql` for what is right and
 * not supported. Written by hand, because the published grammar (`@prometheus-io/lezer-promql`) serves editors: it binds `offset`
 * and ranges to everything on their left, so that `a - b offset 10m >= 1` gets another meaning than in Prometheus.
 */
export function parsePromql(text: string): Expr {
  const reader = new Reader(text);
  const expr = reader.expr(1);
  if (reader.next.kind !== 'end') reader.unexpected();
  return expr;
}

class Reader extends SelectorReader {
  private depth = 0;

  expr(precedence: number): Expr {
    if (++this.depth > DEPTH_MAX) {
      throw new PromqlError(`the expression nests deeper than ${DEPTH_MAX} levels`, this.next.at);
    }
    let left = this.unary();
    for (;;) {
      const { text, at, kind } = this.next;
      const op = kind === 'word' ? text.toLowerCase() : text;
      const binds = kind === 'string' ? undefined : PRECEDENCE.get(op);
      if (binds === undefined || binds < precedence) break;
      this.step();
      const returnBool = this.takeWord('bool');
      const matching = this.matching();
      const right = this.expr(op === '^' ? binds : binds + 1);
      left = { kind: 'binary', at, op: op as BinaryExpr['op'], returnBool, matching, left, right };
    }
    this.depth--;
    return left;
  }

  /** A sign binds weaker than `^`: `-2 ^ 2` is -4. */
  private unary(): Expr {
    const { at } = this.next;
    if (this.takeSign('-')) {
      const operand = this.expr(POWER);
      return operand.kind === 'number' ? { ...operand, at, value: -operand.value } : { kind: 'negate', at, operand };
    }
    if (this.takeSign('+')) return this.expr(POWER);
    const isBare = this.next.text !== '(';
    return this.postfix(this.primary(), isBare);
  }

  private primary(): Expr {
    const { kind, text, at } = this.next;
    if (kind === 'number') {
      this.step();
      return { kind: 'number', at, value: this.numberOf(text, at) };
    }
    if (kind === 'string') return { kind: 'string', at, value: this.stringToken() };
    if (this.takeSign('(')) {
      const inner = this.expr(1);
      this.expectSign(')');
      return inner;
    }
    if (text === '{') return this.selector(at, '');
    if (kind !== 'word') return this.unexpected();
    this.step();
    if (/^(?:inf|nan)$/i.test(text)) return { kind: 'number', at, value: parseNumber(text)! };
    const aggregate = text.toLowerCase();
    const opensHere = this.next.text === '(' || /^(?:by|without)$/i.test(this.next.text);
    if (opensHere && EXPERIMENTAL_AGGREGATES.includes(aggregate)) {
      throw new UnsupportedPromql(`aggregation ${aggregate}() is not supported: it is experimental in Prometheus`, at);
    }
    const op = AGGREGATES.find((candidate) => candidate === aggregate);
    if (op !== undefined && opensHere) return this.aggregate(op, at);
    if (this.next.text === '(') return { kind: 'call', at, name: text, args: this.args() };
    return this.selector(at, text);
  }

  private args(): Expr[] {
    return this.listOf(() => this.expr(1));
  }

  private aggregate(op: AggregateOp, at: number): Expr {
    let clause = this.grouping();
    const args = this.args();
    clause ??= this.grouping();
    const wanted = WITH_PARAMETER.has(op) ? 2 : 1;
    if (args.length !== wanted) {
      throw new PromqlError(`aggregation ${op}() takes ${wanted} argument(s), not ${args.length}`, at);
    }
    const { grouping, labels } = clause ?? { grouping: 'by', labels: [] };
    const parameter = wanted === 2 ? args[0] : undefined;
    return { kind: 'aggregate', at, op, grouping, labels, parameter, operand: args.at(-1)! };
  }

  private grouping(): { grouping: 'by' | 'without'; labels: string[] } | undefined {
    if (this.takeWord('by')) return { grouping: 'by', labels: this.labelNames() };
    return this.takeWord('without') ? { grouping: 'without', labels: this.labelNames() } : undefined;
  }

  private matching(): VectorMatching | undefined {
    const { at } = this.next;
    const on = this.takeWord('on');
    if (!on && !this.takeWord('ignoring')) return this.refuseFill();
    const labels = this.labelNames();
    const group = this.takeWord('group_left') ? 'left' : this.takeWord('group_right') ? 'right' : 'none';
    const include = group !== 'none' && this.next.text === '(' ? this.labelNames() : [];
    const both = on ? include.find((name) => labels.includes(name)) : undefined;
    if (both !== undefined) throw new PromqlError(`label ${both} stands both in on() and in group_${group}()`, at);
    this.refuseFill();
    return { on, labels, group, include };
  }

  private refuseFill(): undefined {
    const { text, at } = this.next;
    if (!/^fill(?:_left|_right)?$/i.test(text) || this.afterNext.text !== '(') return undefined;
    throw new UnsupportedPromql(`modifier ${text}() is not supported: it is experimental in Prometheus`, at);
  }

  /** Ranges, subqueries, `offset` and `@` after what they belong to; all but a subquery want it without parentheses. */
  private postfix(inner: Expr, isBare: boolean): Expr {
    let expr = inner;
    let offset: number | undefined;
    let pin: TimeShift['pin'];
    for (;;) {
      const { at, text } = this.next;
      if (text === '[') {
        // A subquery may stand on anything, with the modifiers of what is inside already read.
        expr = this.range(shifted(expr, offset, pin), isBare);
        isBare = true;
        offset = undefined;
        pin = undefined;
      } else if (this.takeWord('offset')) {
        if (offset !== undefined) throw new PromqlError('offset stands twice', at);
        wantSelector(expr, isBare, 'offset', at);
        offset = this.offsetUs();
      } else if (this.takeSign('@')) {
        if (pin !== undefined) throw new PromqlError('@ stands twice', at);
        wantSelector(expr, isBare, '@', at);
        pin = this.pinned();
      } else {
        const extended = /^(?:anchored|smoothed)$/i.test(text) && (expr.kind === 'matrix' || expr.kind === 'selector');
        if (!extended) return shifted(expr, offset, pin);
        throw new UnsupportedPromql(`modifier ${text} is not supported: it is experimental in Prometheus`, at);
      }
    }
  }

  private range(inner: Expr, isBare: boolean): Expr {
    const { at } = this.next;
    this.expectSign('[');
    const rangeUs = this.durationUs();
    if (rangeUs <= 0) throw new PromqlError('a range must be longer than 0', at + 1);
    if (this.takeSign(':')) {
      const stepUs = this.next.text === ']' ? 0 : this.durationUs();
      this.expectSign(']');
      return { kind: 'subquery', at: inner.at, operand: inner, rangeUs, stepUs, shift: NO_SHIFT };
    }
    this.expectSign(']');
    if (!isBare || inner.kind !== 'selector' || inner.shift !== NO_SHIFT) {
      throw new PromqlError('a range without a step stands only directly after a selector', at);
    }
    return { kind: 'matrix', at: inner.at, selector: inner, rangeUs };
  }
}

function wantSelector({ kind }: Expr, isBare: boolean, word: string, at: number): void {
  if (isBare && (kind === 'selector' || kind === 'matrix' || kind === 'subquery')) return;
  throw new PromqlError(`${word} stands only directly after a selector, a range or a subquery`, at);
}

function shifted(expr: Expr, offset: number | undefined, pin: TimeShift['pin']): Expr {
  if (offset === undefined && pin === undefined) return expr;
  const shift: TimeShift = { offsetUs: offset ?? 0, pin };
  if (expr.kind === 'matrix') return { ...expr, selector: { ...expr.selector, shift } };
  return { ...expr, shift } as Expr;
}

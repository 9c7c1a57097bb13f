import { SECOND, type Us } from '../../../sim/time.ts';
import { type LabelMatcher, type MatchOp, PromqlError, type TimeShift, type VectorSelector } from './ast.ts';
import { durationSeconds } from './duration-expression.ts';
import { parseNumber, parseString } from './literals.ts';
import { TokenReader } from './token-reader.ts';

export const NO_SHIFT: TimeShift = { offsetUs: 0, pin: undefined };
/** Words that no metric's name may be, unless it stands quoted or as `__name__`. */
const RESERVED = /^(?:bool|on|ignoring|group_left|group_right|offset|by|without|and|or|unless|atan2)$/i;
const MATCH_OPS: readonly string[] = ['=', '!=', '=~', '!~'];

/** The part of the parser that reads selectors, label lists and times. */
export class SelectorReader extends TokenReader {
  /** Reads what follows a metric's name at `at`, or the matchers alone where there is none. */
  selector(at: number, word: string): VectorSelector {
    if (RESERVED.test(word)) throw new PromqlError(`not valid PromQL: unexpected ${JSON.stringify(word)}`, at);
    let metric = word;
    const matchers: LabelMatcher[] = [];
    if (this.takeSign('{')) {
      while (!this.takeSign('}')) {
        const quoted = this.next.kind === 'string';
        const name = this.labelName();
        if (quoted && (this.next.text === ',' || this.next.text === '}')) metric = this.nameOnce(metric, name, at);
        else matchers.push(this.matcher(name));
        if (this.next.text !== '}') this.expectSign(',');
      }
    }
    const named = matchers.findIndex(({ name, op }) => name === '__name__' && op === '=');
    if (named >= 0) metric = this.nameOnce(metric, matchers.splice(named, 1)[0]!.value, at);
    return { kind: 'selector', at, metric, matchers, shift: NO_SHIFT };
  }

  private nameOnce(metric: string, name: string, at: number): string {
    if (metric === '') return name;
    throw new PromqlError(`the metric name is set twice: ${metric} and ${name}`, at);
  }

  private matcher(name: string): LabelMatcher {
    const { text } = this.next;
    if (!MATCH_OPS.includes(text)) this.unexpected();
    this.step();
    return { name, op: text as MatchOp, value: this.stringToken() };
  }

  /** `(a, "b c")` after `by`, `on`, `group_left` and their kin. */
  labelNames(): string[] {
    return this.listOf(() => this.labelName());
  }

  protected listOf<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    this.expectSign('(');
    while (!this.takeSign(')')) {
      items.push(read());
      if (this.next.text !== ')') this.expectSign(',');
    }
    return items;
  }

  private labelName(): string {
    const { kind, text } = this.next;
    if (kind === 'string') return this.stringToken();
    if (kind !== 'word' || text.includes(':')) this.unexpected();
    this.step();
    return text;
  }

  stringToken(): string {
    const { kind, text, at } = this.next;
    if (kind !== 'string') this.unexpected();
    const value = parseString(text);
    if (value === undefined) throw new PromqlError(`string ${text} has an escape that Go does not know`, at);
    this.step();
    return value;
  }

  /** A duration in brackets; Prometheus 3 reckons there. */
  durationUs(): Us {
    return Math.trunc(durationSeconds(this, 1) * SECOND);
  }

  offsetUs(): Us {
    const sign = this.takeSign('-') ? -1 : 1;
    if (sign === 1) this.takeSign('+');
    return Math.trunc(sign * durationSeconds(this, undefined) * SECOND);
  }

  /** What stands after `@`: seconds since 1970, or the query's own start or end, which are one for a rule. */
  pinned(): number | 'query' {
    if (this.takeWord('start') || this.takeWord('end')) {
      this.expectSign('(');
      this.expectSign(')');
      return 'query';
    }
    const sign = this.takeSign('-') ? -1 : 1;
    const { kind, text, at } = this.next;
    const value = kind === 'number' ? this.numberOf(text, at) : Number.NaN;
    if (!Number.isFinite(value)) throw new PromqlError('@ needs a time in seconds since 1970, start() or end()', at);
    this.step();
    return sign * value;
  }

  numberOf(text: string, at: number): number {
    const value = parseNumber(text);
    if (value === undefined) throw new PromqlError(`number ${text} cannot be read`, at);
    return value;
  }
}

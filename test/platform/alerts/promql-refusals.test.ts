import { describe, expect, it } from 'vitest';
import { PromqlError, UnsupportedPromql } from '../../../src/platform/alerts/promql/ast.ts';
import { compilePromql } from '../../../src/platform/alerts/promql/compile.ts';
import { MINUTE, SECOND } from '../../../src/sim/time.ts';

function refusalOf(expr: string): PromqlError {
  try {
    compilePromql(expr);
  } catch (error) {
    if (error instanceof PromqlError) return error;
    throw error;
  }
  throw new Error(`${expr} is accepted`);
}

/** Expression, what the message names, and the offset it points at. */
const MISTAKES: readonly (readonly [string, string, number])[] = [
  ['foo(a) > 1', 'unknown function foo()', 0],
  ['sum(rate(a[5m])) + foo(b)', 'unknown function foo()', 19],
  ['a{x=~"(?=b)"}', 'regular expression', 0],
  ['{job=~".*"}', 'a selector needs a metric name', 0],
  ['{x="1", y!="2"} and {}', 'a selector needs a metric name', 20],
  ['a{__name__="b"}', 'set twice', 0],
  ['sum(a) offset 5m', 'offset stands only directly after', 7],
  ['(a) offset 5m', 'offset stands only directly after', 4],
  ['a offset 5m offset 1m', 'offset stands twice', 12],
  ['a @ x', '@ needs a time', 4],
  ['sum(a)[5m]', 'only directly after a selector', 6],
  ['a[0s]', 'longer than 0', 2],
  ['a[5m', 'ends too early', 4],
  ['rate(a)', 'rate() needs a range selector', 5],
  ['rate(a[5m], 2)', 'rate() takes 1 argument(s), not 2', 0],
  ['round()', 'round() takes 1 to 2 argument(s), not 0', 0],
  ['a[5m] > 1', 'a range selector stands outside', 0],
  ['sum(1)', 'needs an instant vector', 4],
  ['topk(a)', 'takes 2 argument(s), not 1', 0],
  ['count_values(1, a)', 'needs a quoted text', 13],
  ['label_replace(a, "x y", "", "b", "")', 'cannot be the name of a label', 17],
  ['clamp_min(a, b)', 'needs a scalar', 13],
  ['"text"', 'a string stands where', 0],
  ['1 > 2', 'needs bool', 2],
  ['a + bool 1', 'bool stands only with a comparison', 2],
  ['a and 1', 'and stands only between two vectors', 2],
  ['a + on(x) 1', 'on() and ignoring() stand only between two vectors', 2],
  ['a and on(x) group_left b', 'group_left does not go with and', 2],
  ['a + on(x) group_left(x) b', 'label x stands both', 4],
  ['a{x="1"', 'ends too early', 7],
  ['a >', 'ends too early', 3],
  ['', 'ends too early', 0],
  ['a b', 'unexpected "b"', 2],
  ['010 + a', 'number 010 cannot be read', 0],
  ['1.5h + a', 'number 1.5h cannot be read', 0],
  ['a == "x', 'the string is not closed', 5],
  [`${'('.repeat(300)}a${')'.repeat(300)}`, 'nests deeper than 200 levels', 200],
];

/** What is right in Prometheus 3 and not offered here, named as it is written. */
const UNSUPPORTED: readonly (readonly [string, string, number])[] = [
  ['a and mad_over_time(b[5m])', 'function mad_over_time() is not supported: it is experimental in Prometheus', 6],
  ['holt_winters(a[5m], 0.5, 0.5)', 'double_exponential_smoothing', 0],
  ['histogram_sum(a)', 'native histograms', 0],
  ['limitk(2, a)', 'aggregation limitk()', 0],
  ['a + on(x) fill(0) b', 'modifier fill()', 10],
  ['rate(a[5m] anchored)', 'modifier anchored', 11],
];

describe('what is wrong', () => {
  it.each(MISTAKES)('%s', (expr, message, offset) => {
    const refusal = refusalOf(expr);
    expect(refusal.message).toContain(message);
    expect([refusal.offset, refusal instanceof UnsupportedPromql]).toEqual([offset, false]);
  });
});

describe('what is right and not supported', () => {
  it.each(UNSUPPORTED)('%s', (expr, message, offset) => {
    const refusal = refusalOf(expr);
    expect(refusal.message).toContain(message);
    expect([refusal.offset, refusal instanceof UnsupportedPromql]).toEqual([offset, true]);
  });
});

describe('what an expression needs', () => {
  it('names the metrics and how far back it looks', () => {
    const { metrics, reachUs, isPinned } = compilePromql('rate(a[15m] offset 2m) > on() b and absent(a)');
    expect(metrics).toEqual(['a', 'b']);
    expect([reachUs, isPinned]).toEqual([22 * MINUTE, false]);
  });

  it('adds what a subquery looks back to what its operand does', () => {
    expect(compilePromql('max_over_time(rate(a[10m])[1h:1m])').reachUs).toBe(76 * MINUTE);
    expect(compilePromql('min_over_time({x="1"}[1h:] offset 5m)')).toMatchObject({
      reachUs: 70 * MINUTE + 15 * SECOND,
      metrics: [''],
    });
    expect(compilePromql('a @ 1700000000').isPinned).toBe(true);
  });
});

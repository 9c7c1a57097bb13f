import { describe, expect, it } from 'vitest';
import { query, storeOf } from './kit.ts';

// One sample a minute, from second 0 on; all are looked at after 10 minutes.
const store = storeOf({
  'a{i="1"}': [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10],
  'a{i="2"}': [5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5],
  'b{i="1"}': [0, 2, 4, 0, 2, 4, 0, 2, 4, 0, 3],
  'b_bucket{le="1"}': [0, 2, 4, 6, 8, 10, 12, 14, 16, 18, 20],
  'b_bucket{le="3"}': [0, 3, 6, 9, 12, 15, 18, 21, 24, 27, 30],
  'b_bucket{le="+Inf"}': [0, 4, 8, 12, 16, 20, 24, 28, 32, 36, 40],
});
const at = (expr: string): Record<string, number> => query(store, expr, 600);

describe('where offset, @ and ranges belong', () => {
  it('gives an offset to the selector before it alone', () => {
    expect(at('a - a offset 4m >= 1')).toEqual({ '{i="1"}': 4 });
    expect(at('a + a offset 4m * 2')).toEqual({ '{i="1"}': 22, '{i="2"}': 15 });
    expect(at('a{i="1"} offset -4m')).toEqual({ 'a{i="1"}': 10 });
  });

  it('looks at a fixed time, and from there at an offset', () => {
    expect(at('a{i="1"} @ 180')).toEqual({ 'a{i="1"}': 3 });
    expect(at('a{i="1"} offset 1m @ 180')).toEqual({ 'a{i="1"}': 2 });
    expect(at('sum_over_time(a{i="1"}[3m] @ end())')).toEqual({ '{i="1"}': 27 });
  });

  it('evaluates a subquery at the multiples of its step', () => {
    // (300 s, 600 s] holds the multiples 360, 480 and 600 of two minutes: 6 + 8 + 10.
    expect(at('sum_over_time(a{i="1"}[5m:2m])')).toEqual({ '{i="1"}': 24 });
    expect(at('max_over_time(delta(a{i="1"}[2m])[4m:1m])')).toEqual({ '{i="1"}': 2 });
    expect(at('count_over_time(a{i="1"}[1m:])')).toEqual({ '{i="1"}': 4 });
    // At 600 s itself @ start() is that of the query, not of the step.
    expect(at('min_over_time((a{i="1"} @ start())[3m:1m])')).toEqual({ '{i="1"}': 10 });
  });

  it('reckons with durations', () => {
    expect(at('sum_over_time(a{i="1"}[1m * 2 + 1m])')).toEqual({ '{i="1"}': 27 });
    expect(at('a{i="1"} offset (1h / 30)')).toEqual({ 'a{i="1"}': 8 });
  });
});

describe('operators and their order', () => {
  it('binds a sign weaker than a power, and groups powers to the right', () => {
    expect(at('-2 ^ 2')).toEqual({ '{}': -4 });
    expect(at('2 ^ 3 ^ 2')).toEqual({ '{}': 512 });
    expect(at('a{i="1"} % 4 ^ 2 / 5')).toEqual({ '{i="1"}': 2 });
  });

  it('finds series by patterns of their names, and loses names that parted them', () => {
    expect(at('{__name__=~"a|b", i="1"}')).toEqual({ 'a{i="1"}': 10, 'b{i="1"}': 3 });
    expect(at('sum by (__name__) ({i!=""})')).toEqual({ a: 15, b: 3 });
    expect(() => at('rate({i="1"}[5m])')).toThrow('two elements of the result have the same labels {i="1"}');
    expect(at('{i="1"} == on(i, __name__) {i="1"}')).toEqual({ 'a{i="1"}': 10, 'b{i="1"}': 3 });
  });
});

describe('aggregations and functions', () => {
  it.each([
    ['topk(1, a)', { 'a{i="1"}': 10 }],
    ['bottomk by (i) (1, a)', { 'a{i="1"}': 10, 'a{i="2"}': 5 }],
    ['quantile(0.25, a)', { '{}': 6.25 }],
    ['stddev(a)', { '{}': 2.5 }],
    ['stdvar(a)', { '{}': 6.25 }],
    ['group by (i) (a)', { '{i="1"}': 1, '{i="2"}': 1 }],
    ['count_values("v", a > bool 7)', { '{v="0"}': 1, '{v="1"}': 1 }],
    ['label_replace(a{i="1"}, "j", "\\x24{n}-$1$2", "i", "(?P<n>.)")', { 'a{i="1", j="1-1"}': 10 }],
    ['label_replace(a{i="1"}, "j", "x", "i", "2")', { 'a{i="1"}': 10 }],
    ['label_join(a{i="1"}, "j", "+", "i", "none", "i")', { 'a{i="1", j="1++1"}': 10 }],
    ['irate(a{i="1"}[5m])', { '{i="1"}': 1 / 60 }],
    ['irate(b[2m])', { '{i="1"}': 3 / 60 }],
    ['idelta(b[2m])', { '{i="1"}': 3 }],
    ['last_over_time(b[5m]) + on() vector(1)', { '{}': 4 }],
    ['first_over_time(a{i="1"}[5m])', { 'a{i="1"}': 6 }],
    ['present_over_time(b[5m])', { '{i="1"}': 1 }],
    ['quantile_over_time(0.5, a{i="1"}[4m])', { '{i="1"}': 8.5 }],
    ['stddev_over_time(a{i="1"}[2m])', { '{i="1"}': 0.5 }],
    ['absent_over_time(c{x="1", y=~"z"}[5m])', { '{x="1"}': 1 }],
    ['absent_over_time(a[5m])', {}],
    ['round(a{i="1"} / 4, 0.2)', { '{i="1"}': 2.6 }],
    ['clamp(a, 6, 8)', { '{i="1"}': 8, '{i="2"}': 6 }],
    ['clamp(a, 8, 6)', {}],
    ['sgn(a - 7)', { '{i="1"}': 1, '{i="2"}': -1 }],
    ['timestamp(a{i="1"} offset 1m)', { '{i="1"}': 540 }],
    ['minute()', { '{}': 10 }],
    ['day_of_year(vector(951782400)) + days_in_month(vector(951782400))', { '{}': 89 }],
    ['histogram_quantile(0.6, b_bucket)', { '{}': 1.8 }],
    ['histogram_fraction(0, 2, b_bucket)', { '{}': 0.625 }],
    ['log2(vector(8)) + log10(vector(1000)) + sqrt(vector(9))', { '{}': 9 }],
  ])('%s', (expr, wanted) => {
    const found = at(expr);
    expect(Object.keys(found)).toEqual(Object.keys(wanted));
    for (const [key, value] of Object.entries(wanted)) expect(found[key]).toBeCloseTo(value, 10);
  });
});

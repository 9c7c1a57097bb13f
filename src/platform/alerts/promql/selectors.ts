import { RE2JS, RE2JSException } from 're2js';
import { SECOND, type Us } from '../../../sim/time.ts';
import { labelValue, type Sample } from '../labels.ts';
import { LOOKBACK_US, type Series, type SeriesStore } from '../series.ts';
import { type LabelMatcher, PromqlError, type TimeShift, type VectorSelector } from './ast.ts';

/**
 * What an expression is evaluated against: a store, the instant of the evaluation, and the wall-clock instant (microseconds since 1970)
 * of virtual time 0, which only `time()`, `@` and the steps of subqueries read.
 */
export interface EvalContext {
  readonly store: SeriesStore;
  readonly epochUs: Us;
  readonly timeUs: Us;
  /** Whose rules count where they differ; 3 unless said otherwise. */
  readonly prometheus?: PrometheusMajor;
  /** The instant of the whole query inside a subquery, where `timeUs` is that of the step. */
  readonly queryUs?: Us;
}

/**
 * Major version of Prometheus. Up to 2 a range and the look-back include their oldest instant, from 3 on they do not; and a
 * counter that was near zero is extrapolated otherwise. It matters where samples lie exactly on that instant.
 */
export type PrometheusMajor = 2 | 3;

type Predicate = (series: Series) => boolean;

/** The instant that a selector looks at. */
export function shiftedUs(context: EvalContext, { offsetUs, pin }: TimeShift): Us {
  if (pin === undefined) return context.timeUs - offsetUs;
  if (pin === 'query') return (context.queryUs ?? context.timeUs) - offsetUs;
  return Math.trunc(pin * SECOND) - context.epochUs - offsetUs;
}

/**
 * Compiles an instant selector: per series the newest sample of the last five minutes, unless it is a stale marker; with
 * `readsTimes` its time in seconds since 1970 in place of its value, as `timestamp()` needs.
 */
export function compileInstant(selector: VectorSelector, readsTimes = false): (context: EvalContext) => Sample[] {
  const find = compileFind(selector);
  const { shift } = selector;
  return (context) => {
    const { store, epochUs, prometheus } = context;
    const endUs = shiftedUs(context, shift);
    const goneUs = endUs - LOOKBACK_US - (prometheus === 2 ? 1 : 0);
    const out: Sample[] = [];
    for (const series of find(store)) {
      const index = series.lastIndexAtOrBefore(endUs);
      if (index < 0 || series.isStale(index) || series.timeUsAt(index) <= goneUs) continue;
      const value = readsTimes ? (epochUs + series.timeUsAt(index)) / SECOND : series.valueAt(index);
      out.push({ name: series.name, labels: series.labels, value });
    }
    return out;
  };
}

/** The series that a selector names, looked up again only when the store has gained or lost a series. */
export function compileFind(selector: VectorSelector): (store: SeriesStore) => readonly Series[] {
  const { metric, at } = selector;
  const tests = selector.matchers.map((matcher) => compileMatcher(matcher, at));
  const predicates = selector.matchers.map(({ name }, index): Predicate => {
    const test = tests[index]!;
    return name === '__name__' ? (series) => test(series.name) : (series) => test(labelValue(series.labels, name));
  });
  if (metric === '' && tests.every((test) => test(''))) {
    throw new PromqlError('a selector needs a metric name or a matcher that does not match the empty text', at);
  }
  let cachedStore: SeriesStore | undefined;
  let cachedGeneration = -1;
  let cached: readonly Series[] = [];
  return (store) => {
    if (cachedStore === store && cachedGeneration === store.generation) return cached;
    cachedStore = store;
    cachedGeneration = store.generation;
    const candidates = metric === '' ? store.all() : store.named(metric);
    cached = candidates.filter((series) => predicates.every((matches) => matches(series)));
    return cached;
  };
}

function compileMatcher({ op, value }: LabelMatcher, at: number): (text: string) => boolean {
  switch (op) {
    case '=':
      return (text) => text === value;
    case '!=':
      return (text) => text !== value;
    case '=~': {
      const regex = compileRegex(value, at);
      return (text) => regex.testExact(text);
    }
    case '!~': {
      const regex = compileRegex(value, at);
      return (text) => !regex.testExact(text);
    }
  }
}

/** A pattern of Prometheus, which is one of RE2: the same syntax, and time linear in the text. A dot matches a line break, too. */
export function compileRegex(source: string, at: number): RE2JS {
  try {
    return RE2JS.compile(source, RE2JS.DOTALL);
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    throw new PromqlError(`regular expression ${JSON.stringify(source)} is not valid: ${error.message}`, at);
  }
}

import { SECOND } from '../../../sim/time.ts';
import { type Labels, labelsOf, NO_LABELS, type Sample } from '../labels.ts';
import type { Expr } from './ast.ts';
import { CALENDAR } from './calendar.ts';
import { type Args, type CompileCall, mapValues, nameless } from './compiled.ts';
import { histogramFraction, histogramQuantile } from './histogram.ts';
import { compileLabelJoin, compileLabelReplace } from './label-functions.ts';
import { acos, acosh, asin, asinh, atan, atanh, cos, cosh, exp, ln, log2, log10, sin, sinh, tanh } from './math.ts';
import { RANGE_CALLS } from './range-functions.ts';
import { compileInstant } from './selectors.ts';

const EXPERIMENTAL = 'it is experimental in Prometheus';
const NATIVE = 'it reads native histograms, which no simulated exporter writes';

/** Functions of Prometheus that are not offered, with the reason. */
export const REFUSED_FUNCTIONS: ReadonlyMap<string, string> = new Map([
  ['holt_winters', 'Prometheus 3 calls it double_exponential_smoothing, and experimental'],
  ...[
    'double_exponential_smoothing',
    'end',
    'histogram_quantiles',
    'info',
    'mad_over_time',
    'max_of',
    'min_of',
    'range',
    'sort_by_label',
    'sort_by_label_desc',
    'start',
    'start_timestamp',
    'step',
    'ts_of_first_over_time',
    'ts_of_last_over_time',
    'ts_of_max_over_time',
    'ts_of_min_over_time',
  ].map((name): [string, string] => [name, EXPERIMENTAL]),
  ...['histogram_avg', 'histogram_count', 'histogram_stddev', 'histogram_stdvar', 'histogram_sum'].map(
    (name): [string, string] => [name, NATIVE],
  ),
]);

/** Functions of one number, applied to each element. */
const ELEMENTWISE: ReadonlyMap<string, (value: number) => number> = new Map([
  ['abs', Math.abs],
  ['ceil', (value) => -Math.floor(-value)],
  ['floor', Math.floor],
  ['sgn', (value) => (value > 0 ? 1 : value < 0 ? -1 : value)],
  ['sqrt', Math.sqrt],
  ['exp', exp],
  ['ln', ln],
  ['log2', log2],
  ['log10', log10],
  ['sin', sin],
  ['cos', cos],
  ['tan', (value) => sin(value) / cos(value)],
  ['asin', asin],
  ['acos', acos],
  ['atan', atan],
  ['sinh', sinh],
  ['cosh', cosh],
  ['tanh', tanh],
  ['asinh', asinh],
  ['acosh', acosh],
  ['atanh', atanh],
  ['deg', (value) => (value * 180) / Math.PI],
  ['rad', (value) => (value * Math.PI) / 180],
]);

/** Every function that is offered, by its PromQL name. */
export const FUNCTIONS: ReadonlyMap<string, CompileCall> = new Map<string, CompileCall>([
  ...[...ELEMENTWISE].map(([name, fn]): [string, CompileCall] => [name, (args) => elementwise(args, fn)]),
  ...[...CALENDAR].map(([name, fn]): [string, CompileCall] => [name, (args) => calendar(args, fn)]),
  ...RANGE_CALLS,
  ['clamp', compileClamp],
  ['clamp_min', (args) => clampOneSide(args, Math.max)],
  ['clamp_max', (args) => clampOneSide(args, Math.min)],
  ['round', compileRound],
  ['histogram_quantile', compileHistogramQuantile],
  ['histogram_fraction', compileHistogramFraction],
  ['label_replace', compileLabelReplace],
  ['label_join', compileLabelJoin],
  ['absent', compileAbsent],
  ['absent_over_time', compileAbsentOverTime],
  ['scalar', compileScalar],
  ['vector', compileVector],
  ['time', compileTime],
  ['pi', compilePi],
  ['timestamp', compileTimestamp],
  ['sort', (args) => compileSort(args, 1)],
  ['sort_desc', (args) => compileSort(args, -1)],
]);

function elementwise(args: Args, fn: (value: number) => number): ReturnType<CompileCall> {
  args.count(1);
  return mapValues(args.vector(0), fn);
}

function calendar(args: Args, fn: (seconds: number) => number): ReturnType<CompileCall> {
  args.count(0, 1);
  if (args.expr.args.length === 1) return mapValues(args.vector(0), fn);
  const run = (context: { epochUs: number; timeUs: number }): Sample[] => [
    { name: '', labels: NO_LABELS, value: fn((context.epochUs + context.timeUs) / SECOND) },
  ];
  return { kind: 'vector', run, isDistinct: true };
}

function compileClamp(args: Args): ReturnType<CompileCall> {
  args.count(3);
  const vector = args.vector(0);
  const least = args.scalar(1);
  const most = args.scalar(2);
  const clamped = mapValues(vector, (value, context) => Math.max(least(context), Math.min(most(context), value)));
  return { ...clamped, run: (context) => (least(context) > most(context) ? [] : clamped.run(context)) };
}

function clampOneSide(args: Args, pick: (a: number, b: number) => number): ReturnType<CompileCall> {
  args.count(2);
  const limit = args.scalar(1);
  return mapValues(args.vector(0), (value, context) => pick(value, limit(context)));
}

/** Ties go up. The inverse comes first, as in Prometheus, so that the last digits are the same. */
function compileRound(args: Args): ReturnType<CompileCall> {
  args.count(1, 2);
  const nearest = args.expr.args.length === 2 ? args.scalar(1) : () => 1;
  return mapValues(args.vector(0), (value, context) => {
    const inverse = 1 / nearest(context);
    return Math.floor(value * inverse + 0.5) / inverse;
  });
}

function compileHistogramQuantile(args: Args): ReturnType<CompileCall> {
  args.count(2);
  const quantile = args.scalar(0);
  const { run, isDistinct } = args.vector(1);
  return nameless(isDistinct, args.expr.at, (context) => histogramQuantile(quantile(context), run(context)));
}

function compileHistogramFraction(args: Args): ReturnType<CompileCall> {
  args.count(3);
  const lower = args.scalar(0);
  const upper = args.scalar(1);
  const { run, isDistinct } = args.vector(2);
  return nameless(isDistinct, args.expr.at, (context) =>
    histogramFraction(lower(context), upper(context), run(context)),
  );
}

function compileAbsent(args: Args): ReturnType<CompileCall> {
  args.count(1);
  const { run } = args.vector(0);
  const found: Sample[] = [{ name: '', labels: absentLabels(args.expr.args[0]!), value: 1 }];
  return nameless(true, 0, (context) => (run(context).length === 0 ? found : []));
}

function compileAbsentOverTime(args: Args): ReturnType<CompileCall> {
  args.count(1);
  const { run } = args.overRange(0, () => 1, true);
  const found: Sample[] = [{ name: '', labels: absentLabels(args.expr.args[0]!), value: 1 }];
  return nameless(true, 0, (context) => (run(context).length === 0 ? found : []));
}

/** The result's labels come from the selector's equality matchers; a later matcher on the same label takes it out again. */
function absentLabels(arg: Expr): Labels {
  const selector = arg.kind === 'matrix' ? arg.selector : arg;
  if (selector.kind !== 'selector') return NO_LABELS;
  const found = new Map<string, string>();
  const equalled = new Set<string>();
  for (const { name, op, value } of selector.matchers) {
    if (name === '__name__') continue;
    if (op === '=' && !equalled.has(name)) {
      found.set(name, value);
      equalled.add(name);
    } else found.delete(name);
  }
  return labelsOf(found);
}

function compileScalar(args: Args): ReturnType<CompileCall> {
  args.count(1);
  const { run } = args.vector(0);
  return {
    kind: 'scalar',
    run: (context) => {
      const samples = run(context);
      return samples.length === 1 ? samples[0]!.value : Number.NaN;
    },
  };
}

function compileVector(args: Args): ReturnType<CompileCall> {
  args.count(1);
  const scalar = args.scalar(0);
  return nameless(true, 0, (context) => [{ name: '', labels: NO_LABELS, value: scalar(context) }]);
}

function compileTime(args: Args): ReturnType<CompileCall> {
  args.count(0);
  return { kind: 'scalar', run: (context) => (context.epochUs + context.timeUs) / SECOND };
}

function compilePi(args: Args): ReturnType<CompileCall> {
  args.count(0);
  return { kind: 'scalar', run: () => Math.PI };
}

/** Of a selector's elements the time at which each was scraped; of anything else the time of the evaluation. */
function compileTimestamp(args: Args): ReturnType<CompileCall> {
  args.count(1);
  const arg = args.expr.args[0]!;
  if (arg.kind !== 'selector') {
    return mapValues(args.vector(0), (_value, context) => (context.epochUs + context.timeUs) / SECOND);
  }
  const times = { ...args.vector(0), run: compileInstant(arg, true) };
  return mapValues(times, (value) => value);
}

/** What is no number comes last either way. */
function compileSort(args: Args, sign: 1 | -1): ReturnType<CompileCall> {
  args.count(1);
  const vector = args.vector(0);
  const run: typeof vector.run = (context) =>
    [...vector.run(context)].sort((one, other) => {
      if (Number.isNaN(one.value) || Number.isNaN(other.value)) {
        return Number(Number.isNaN(one.value)) - Number(Number.isNaN(other.value));
      }
      return one.value < other.value ? -sign : one.value > other.value ? sign : 0;
    });
  return { ...vector, run };
}

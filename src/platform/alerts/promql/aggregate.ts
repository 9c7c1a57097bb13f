import { dropLabels, keepLabels, type Labels, labelKey, overlayLabels, type Sample } from '../labels.ts';
import { decimalText } from '../number-text.ts';
import { type AggregateExpr, type AggregateOp, PromqlError } from './ast.ts';
import type { CompiledVector, ScalarFn } from './compiled.ts';
import { Deviation, quantileOf } from './statistics.ts';
import { CompensatedSum } from './sums.ts';

interface Group {
  readonly name: string;
  readonly labels: Labels;
  readonly sum: CompensatedSum;
  count: number;
  least: number;
  greatest: number;
  /** Only the aggregations that need every element keep them. */
  readonly samples: Sample[];
}

const KEEPS_SAMPLES: ReadonlySet<AggregateOp> = new Set([
  'stddev',
  'stdvar',
  'topk',
  'bottomk',
  'quantile',
  'count_values',
]);

/**
 * Compiles an aggregation with `by` or `without`; no samples in, no samples out. Groups keep the order of their first sample.
 * `parameter` is the number that `topk`, `bottomk` and `quantile` take, `label` the name that `count_values` takes.
 */
export function compileAggregate(
  expr: AggregateExpr,
  operand: CompiledVector,
  parameter: ScalarFn | undefined,
  label: string,
): CompiledVector {
  const { op, grouping, labels: names, at } = expr;
  const labelsOfGroup = (labels: Labels): Labels =>
    grouping === 'by' ? keepLabels(labels, names) : dropLabels(labels, names);
  const byName = grouping === 'by' && names.includes('__name__');
  const keepsSamples = KEEPS_SAMPLES.has(op);
  const { run } = operand;
  const selects = op === 'topk' || op === 'bottomk';
  return {
    kind: 'vector',
    isDistinct: selects ? operand.isDistinct : !byName,
    run: (context) => {
      const groups = new Map<string, Group>();
      for (const sample of run(context)) {
        const labels = labelsOfGroup(sample.labels);
        const name = byName ? sample.name : '';
        const key = byName ? `${name}\u0000${labelKey(labels)}` : labelKey(labels);
        let group = groups.get(key);
        if (group === undefined) {
          group = {
            name,
            labels,
            sum: new CompensatedSum(),
            count: 0,
            least: Number.NaN,
            greatest: Number.NaN,
            samples: [],
          };
          groups.set(key, group);
        }
        addTo(group, sample.value);
        if (keepsSamples) group.samples.push(sample);
      }
      const number = parameter === undefined ? 0 : parameter(context);
      if (selects && Number.isNaN(number)) throw new PromqlError(`${op}() needs a number of elements, not NaN`, at);
      if (op === 'count_values') return countValues(groups.values(), label);
      const out: Sample[] = [];
      for (const group of groups.values()) {
        if (selects) out.push(...extremes(group.samples, number, op === 'topk' ? 1 : -1));
        else out.push({ name: group.name, labels: group.labels, value: resultOf(group, op, number) });
      }
      return out;
    },
  };
}

function addTo(group: Group, value: number): void {
  group.sum.add(value);
  group.count++;
  // A NaN yields to any number, as in Prometheus: only a group of nothing but NaN has NaN for its extremes.
  if (value < group.least || Number.isNaN(group.least)) group.least = value;
  if (value > group.greatest || Number.isNaN(group.greatest)) group.greatest = value;
}

function resultOf(group: Group, op: Exclude<AggregateOp, 'topk' | 'bottomk' | 'count_values'>, number: number): number {
  switch (op) {
    case 'sum':
      return group.sum.total();
    case 'avg':
      return group.sum.total() / group.count;
    case 'min':
      return group.least;
    case 'max':
      return group.greatest;
    case 'count':
      return group.count;
    case 'group':
      return 1;
    case 'stdvar':
      return deviationOf(group).variance();
    case 'stddev':
      return Math.sqrt(deviationOf(group).variance());
    case 'quantile':
      return quantileOf(
        number,
        group.samples.map(({ value }) => value),
      );
  }
}

function deviationOf({ samples }: Group): Deviation {
  const deviation = new Deviation();
  for (const { value } of samples) deviation.add(value);
  return deviation;
}

/** The `count` greatest (sign 1) or smallest elements, the first of equal ones first; what is no number comes last. */
function extremes(samples: readonly Sample[], count: number, sign: 1 | -1): Sample[] {
  const rank = ({ value }: Sample): number => (Number.isNaN(value) ? Number.NEGATIVE_INFINITY : sign * value);
  const sorted = [...samples].sort((one, other) => {
    if (Number.isNaN(one.value) !== Number.isNaN(other.value)) return Number.isNaN(one.value) ? 1 : -1;
    return rank(one) > rank(other) ? -1 : rank(one) < rank(other) ? 1 : 0;
  });
  return sorted.slice(0, Math.max(0, Math.trunc(count)));
}

/** The label may replace one that parted the groups, so equal results of several groups are one. */
function countValues(groups: Iterable<Group>, label: string): Sample[] {
  const found = new Map<string, { name: string; labels: Labels; value: number }>();
  for (const { name, labels, samples } of groups) {
    for (const { value } of samples) {
      const counted = overlayLabels(labels, [[label, decimalText(value)]]);
      const key = `${name}\u0000${labelKey(counted)}`;
      const sample = found.get(key);
      if (sample === undefined) found.set(key, { name, labels: counted, value: 1 });
      else sample.value++;
    }
  }
  return [...found.values()];
}

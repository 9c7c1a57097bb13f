import {
  dropLabels,
  formatLabels,
  keepLabels,
  type Labels,
  labelKey,
  labelValue,
  overlayLabels,
  type Sample,
} from '../labels.ts';
import {
  type ArithmeticOp,
  type BinaryExpr,
  type ComparisonOp,
  PromqlError,
  type SetOp,
  type VectorMatching,
} from './ast.ts';
import { atan2, power } from './math.ts';
import type { PrometheusMajor } from './selectors.ts';

const DEFAULT_MATCHING: VectorMatching = { on: false, labels: [], group: 'none', include: [] };

type Combine = (left: readonly Sample[], right: readonly Sample[], prometheus?: PrometheusMajor) => Sample[];

export function isSetOp(op: BinaryExpr['op']): op is SetOp {
  return op === 'and' || op === 'or' || op === 'unless';
}

export function isComparison(op: BinaryExpr['op']): op is ComparisonOp {
  return op === '==' || op === '!=' || op === '<' || op === '<=' || op === '>' || op === '>=';
}

export function arithmetic(op: ArithmeticOp): (left: number, right: number) => number {
  switch (op) {
    case '+':
      return (left, right) => left + right;
    case '-':
      return (left, right) => left - right;
    case '*':
      return (left, right) => left * right;
    case '/':
      return (left, right) => left / right;
    case '%':
      return (left, right) => left % right;
    case '^':
      return power;
    case 'atan2':
      return atan2;
  }
}

export function comparison(op: ComparisonOp): (left: number, right: number) => boolean {
  switch (op) {
    case '==':
      return (left, right) => left === right;
    case '!=':
      return (left, right) => left !== right;
    case '<':
      return (left, right) => left < right;
    case '<=':
      return (left, right) => left <= right;
    case '>':
      return (left, right) => left > right;
    case '>=':
      return (left, right) => left >= right;
  }
}

/** What one pair of elements gives: `undefined` if a filtering comparison drops it. */
type Element = { readonly apply: (left: number, right: number) => number | undefined; readonly keepsName: boolean };

function elementOf(expr: BinaryExpr): Element {
  const { op, returnBool } = expr;
  if (isSetOp(op)) throw new PromqlError(`set operator ${op} has no element form`, expr.at);
  if (!isComparison(op)) return { apply: arithmetic(op), keepsName: false };
  const compare = comparison(op);
  if (returnBool) return { apply: (left, right) => (compare(left, right) ? 1 : 0), keepsName: false };
  return { apply: (left, right) => (compare(left, right) ? left : undefined), keepsName: true };
}

/** One vector and one scalar. A filtering comparison keeps the vector element's value on whichever side it stands. */
export function compileWithScalar(
  expr: BinaryExpr,
  scalarOnLeft: boolean,
): (vector: readonly Sample[], scalar: number) => Sample[] {
  const { apply, keepsName } = elementOf(expr);
  return (vector, scalar) => {
    const out: Sample[] = [];
    for (const sample of vector) {
      const value = scalarOnLeft ? apply(scalar, sample.value) : apply(sample.value, scalar);
      if (value === undefined) continue;
      if (keepsName) out.push(sample);
      else out.push({ name: '', labels: sample.labels, value });
    }
    return out;
  };
}

/** The text by which elements of both sides find each other; the metric name counts only where `on(__name__)` says so. */
function signatureOf(matching: VectorMatching): (sample: Sample) => string {
  const { labels: names } = matching;
  if (!matching.on) return ({ labels }) => labelKey(dropLabels(labels, names));
  if (!names.includes('__name__')) return ({ labels }) => labelKey(keepLabels(labels, names));
  return ({ name, labels }) => `${name}\u0000${labelKey(keepLabels(labels, names))}`;
}

export function compileSetOp(op: SetOp, matching: VectorMatching = DEFAULT_MATCHING): Combine {
  const signature = signatureOf(matching);
  return (left, right) => {
    if (op === 'or') {
      const seen = new Set(left.map((sample) => signature(sample)));
      return [...left, ...right.filter((sample) => !seen.has(signature(sample)))];
    }
    const wanted = new Set(right.map((sample) => signature(sample)));
    return left.filter((sample) => wanted.has(signature(sample)) === (op === 'and'));
  };
}

/**
 * Two vectors: one-to-one, or many-to-one with `group_left`/`group_right`. Throws `PromqlError` while evaluating if the "one" side has
 * two elements for a match group, or if the results would not be unique.
 */
export function compileVectors(expr: BinaryExpr): Combine {
  const matching = expr.matching ?? DEFAULT_MATCHING;
  const signature = signatureOf(matching);
  const { apply, keepsName } = elementOf(expr);
  const oneIsLeft = matching.group === 'right';
  const takesName = matching.include.includes('__name__');
  // on() keeps only the labels it lists, so the name goes with the others.
  const keptName = keepsName && (!matching.on || matching.group !== 'none' || matching.labels.includes('__name__'));
  return (left, right, prometheus = 3) => {
    // As Prometheus: where a side is empty nothing can match, and duplicates on the other are no error.
    if (left.length === 0 || right.length === 0) return [];
    const one = indexOneSide(oneIsLeft ? left : right, signature, expr.at);
    const seen = new Set<string>();
    const out: Sample[] = [];
    for (const many of oneIsLeft ? right : left) {
      const key = signature(many);
      const other = one.get(key);
      if (other === undefined) continue;
      const value = oneIsLeft ? apply(other.value, many.value) : apply(many.value, other.value);
      // Prometheus 3 finds a second match also where the comparison drops one of the two, 2 did not.
      if (value === undefined && (prometheus === 2 || matching.group !== 'none')) continue;
      const labels = resultLabels(many.labels, other.labels, matching);
      const unique = matching.group === 'none' ? key : labelKey(labels);
      if (seen.has(unique)) refuseDuplicate(many.labels, matching, expr.at);
      seen.add(unique);
      if (value === undefined) continue;
      const name = takesName ? other.name : keptName ? many.name : '';
      out.push({ name, labels, value });
    }
    return out;
  };
}

function indexOneSide(side: readonly Sample[], signature: (sample: Sample) => string, at: number): Map<string, Sample> {
  const index = new Map<string, Sample>();
  for (const sample of side) {
    const key = signature(sample);
    const other = index.get(key);
    if (other !== undefined) {
      throw new PromqlError(
        `many-to-many matching: ${formatLabels(other.labels)} and ${formatLabels(sample.labels)} fall into one match group`,
        at,
      );
    }
    index.set(key, sample);
  }
  return index;
}

function refuseDuplicate(labels: Labels, matching: VectorMatching, at: number): never {
  const remedy =
    matching.group === 'none' ? 'say group_left or group_right' : 'let the grouping labels tell the results apart';
  throw new PromqlError(`several elements match where one may: ${formatLabels(labels)}; ${remedy}`, at);
}

function resultLabels(many: Labels, one: Labels, matching: VectorMatching): Labels {
  if (matching.group === 'none') {
    return matching.on ? keepLabels(many, matching.labels) : dropLabels(many, matching.labels);
  }
  return overlayLabels(
    many,
    matching.include.filter((name) => name !== '__name__').map((name) => [name, labelValue(one, name)] as const),
  );
}

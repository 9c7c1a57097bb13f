import { formatLabels, labelKey, type Sample } from '../labels.ts';
import { type CallExpr, type Expr, PromqlError } from './ast.ts';
import type { EvalContext } from './selectors.ts';
import type { WindowFn } from './windows.ts';

export type ScalarFn = (context: EvalContext) => number;
export type VectorFn = (context: EvalContext) => readonly Sample[];

interface CompiledScalar {
  readonly kind: 'scalar';
  readonly run: ScalarFn;
}

export interface CompiledVector {
  readonly kind: 'vector';
  readonly run: VectorFn;
  /** True if no two elements can have the same labels once their metric names are gone. */
  readonly isDistinct: boolean;
}

export type Compiled = CompiledScalar | CompiledVector;

/** The arguments of one call, compiled as the function asks for them; each getter throws `PromqlError` for a wrong type. */
export interface Args {
  readonly expr: CallExpr;
  /** Throws unless there are `least` to `most` arguments. */
  readonly count: (least: number, most?: number) => void;
  readonly vector: (index: number) => CompiledVector;
  readonly scalar: (index: number) => ScalarFn;
  readonly text: (index: number) => string;
  /** Applies `fn` to each window of a range argument. */
  readonly overRange: (index: number, fn: WindowFn, keepsName?: boolean) => CompiledVector;
}

export type CompileCall = (args: Args) => Compiled;

/** Applies `fn` to each value; the metric name goes, for the values are no longer the metric's. */
export function mapValues(vector: CompiledVector, fn: (value: number, context: EvalContext) => number): CompiledVector {
  const { run } = vector;
  return nameless(vector.isDistinct, 0, (context) =>
    run(context).map((sample) => ({ name: '', labels: sample.labels, value: fn(sample.value, context) })),
  );
}

/** A vector whose elements have lost their names: where those told them apart, evaluation fails as in Prometheus. */
export function nameless(wasDistinct: boolean, at: number, run: VectorFn): CompiledVector {
  if (wasDistinct) return { kind: 'vector', run, isDistinct: true };
  return { kind: 'vector', run: (context) => refuseTwins(run(context), at), isDistinct: true };
}

export function refuseTwins(samples: readonly Sample[], at: number): readonly Sample[] {
  const seen = new Set<string>();
  for (const { name, labels } of samples) {
    const key = `${name}\u0000${labelKey(labels)}`;
    if (seen.has(key)) {
      throw new PromqlError(`two elements of the result have the same labels ${name}${formatLabels(labels)}`, at);
    }
    seen.add(key);
  }
  return samples;
}

/** The text of an argument that must be written out. */
export function textOf(expr: Expr, name: string): string {
  if (expr.kind !== 'string') throw new PromqlError(`${name} needs a quoted text here`, expr.at);
  return expr.value;
}

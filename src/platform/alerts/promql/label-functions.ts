import { labelValue, overlayLabels, type Sample } from '../labels.ts';
import { PromqlError } from './ast.ts';
import { type Args, type CompiledVector, refuseTwins } from './compiled.ts';
import { expandPattern } from './expand-pattern.ts';
import { compileRegex } from './selectors.ts';

/** `label_replace(v, target, replacement, source, regex)`: the regex must match the whole source label. */
export function compileLabelReplace(args: Args): CompiledVector {
  args.count(5);
  const vector = args.vector(0);
  const target = targetOf(args, 1);
  const replacement = args.text(2);
  const source = args.text(3);
  const regex = compileRegex(args.text(4), args.expr.args[4]!.at);
  return relabelled(vector, args, (sample) => {
    const match = regex.matcher(labelOf(sample, source));
    return match.matches() ? withLabel(sample, target, expandPattern(replacement, match)) : sample;
  });
}

/** `label_join(v, target, separator, source...)`. */
export function compileLabelJoin(args: Args): CompiledVector {
  args.count(3, Number.POSITIVE_INFINITY);
  const vector = args.vector(0);
  const target = targetOf(args, 1);
  const separator = args.text(2);
  const sources = args.expr.args.slice(3).map((_arg, index) => args.text(index + 3));
  return relabelled(vector, args, (sample) =>
    withLabel(sample, target, sources.map((source) => labelOf(sample, source)).join(separator)),
  );
}

function targetOf(args: Args, index: number): string {
  const target = args.text(index);
  if (/^[A-Za-z_][A-Za-z0-9_]*$/.test(target)) return target;
  throw new PromqlError(`${JSON.stringify(target)} cannot be the name of a label`, args.expr.args[index]!.at);
}

function relabelled(vector: CompiledVector, { expr }: Args, change: (sample: Sample) => Sample): CompiledVector {
  const run: CompiledVector['run'] = (context) => refuseTwins(vector.run(context).map(change), expr.at);
  return { kind: 'vector', run, isDistinct: false };
}

function labelOf(sample: Sample, label: string): string {
  return label === '__name__' ? sample.name : labelValue(sample.labels, label);
}

function withLabel({ name, labels, value }: Sample, label: string, text: string): Sample {
  if (label === '__name__') return { name: text, labels, value };
  return { name, labels: overlayLabels(labels, [[label, text]]), value };
}

import type { Json } from './json.ts';
import { getKey } from './paths.ts';
import type { Evaluator, Scope } from './scope.ts';
import type { Filter, Pattern } from './syntax.ts';

interface Part {
  readonly key: Filter;
  readonly name: string | null;
  readonly pattern: Pattern | null;
}

function partsOf(pattern: Exclude<Pattern, { readonly kind: 'name' }>): readonly Part[] {
  if (pattern.kind === 'fields') return pattern.fields;
  return pattern.items.map((item, index) => ({ key: { kind: 'literal', value: index }, name: null, pattern: item }));
}

/** `as $x`, `as [$a, $b]` and `as {a: $x}`: scopes in which the names are known. */
export function* bindPattern(
  evaluator: Evaluator,
  pattern: Pattern,
  value: Json,
  scope: Scope | null,
  input: Json,
): Generator<Scope | null> {
  if (pattern.kind === 'name') yield evaluator.withValue(pattern.name, value, scope);
  else yield* bindParts(evaluator, partsOf(pattern), value, scope, input);
}

function* bindParts(
  evaluator: Evaluator,
  [part, ...rest]: readonly Part[],
  value: Json,
  scope: Scope | null,
  input: Json,
): Generator<Scope | null> {
  if (part === undefined) {
    yield scope;
    return;
  }
  for (const key of evaluator.values(part.key, scope, input)) {
    const inner = getKey(value, key);
    const named = part.name === null ? scope : evaluator.withValue(part.name, inner, scope);
    const bound = part.pattern === null ? [named] : bindPattern(evaluator, part.pattern, inner, named, input);
    for (const each of bound) yield* bindParts(evaluator, rest, value, each, input);
  }
}

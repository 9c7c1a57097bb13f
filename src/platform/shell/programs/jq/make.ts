import { JqError, type Json, type JsonObject } from './json.ts';
import type { Evaluator, Scope } from './scope.ts';
import type { Filter } from './syntax.ts';
import { formatted, textOf } from './text.ts';

type Entries = readonly { readonly key: Filter; readonly value: Filter }[];

/** `{...}`: one object for each combination of what its keys and values give. */
export function* makeObject(
  evaluator: Evaluator,
  [entry, ...rest]: Entries,
  made: JsonObject,
  scope: Scope | null,
  input: Json,
): Generator<Json> {
  if (entry === undefined) {
    yield made;
    return;
  }
  for (const key of evaluator.values(entry.key, scope, input)) {
    if (typeof key !== 'string') throw new JqError('Object keys must be strings');
    for (const value of evaluator.values(entry.value, scope, input)) {
      yield* makeObject(evaluator, rest, new Map(made).set(key, value), scope, input);
    }
  }
}

/** `"...\\(...)..."`, with a format such as `@sh` applied to what is inserted. */
export function* makeText(
  evaluator: Evaluator,
  parts: readonly (string | Filter)[],
  behind: string,
  format: string | null,
  scope: Scope | null,
  input: Json,
): Generator<Json> {
  // The last part changes slowest.
  const [part, rest] = [parts.at(-1), parts.slice(0, -1)];
  if (part === undefined) yield behind;
  else if (typeof part === 'string') yield* makeText(evaluator, rest, part + behind, format, scope, input);
  else {
    for (const value of evaluator.values(part, scope, input)) {
      const text = format === null ? textOf(value) : formatted(format, value);
      yield* makeText(evaluator, rest, text + behind, format, scope, input);
    }
  }
}

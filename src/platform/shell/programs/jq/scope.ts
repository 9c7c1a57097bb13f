import type { Json, JsonObject } from './json.ts';
import type { Path } from './paths.ts';
import type { Place } from './place.ts';
import type { Filter } from './syntax.ts';

/** A name that is known, and behind it all the others. */
export interface Scope {
  /** `name/arity` of a filter, `$name` of a value. */
  readonly name: string;
  readonly value: Json;
  readonly filter: Filter | null;
  readonly parameters: readonly string[];
  /** Where the filter was written; null: here, so that it can call itself. */
  readonly scope: Scope | null;
  readonly next: Scope | null;
}

/** What a program may ask of its surroundings. */
export interface JqIo {
  /** The next input; undefined when there is none. */
  input(): Json | undefined;
  debug(value: Json): void;
  /** Told of each step, so that a program without an end is ended. */
  works(): void;
  /** Told of what the real jq may do otherwise. */
  differs(what: string): void;
  readonly position: Position;
  readonly nowMs: number;
  readonly environment: JsonObject;
}

/** What patterns and native functions ask of evaluate.ts. */
export interface Evaluator {
  readonly surroundings: JqIo;
  withValue(name: string, value: Json, next: Scope | null): Scope;
  values(filter: Filter, scope: Scope | null, input: Json): Generator<Json>;
  run(filter: Filter, scope: Scope | null, input: Place): Generator<Place>;
  paths(filter: Filter, scope: Scope | null, input: Json): Path[];
}

/** A function of values alone: it is called for each combination of its arguments. */
export type Pure = (input: Json, ...args: readonly Json[]) => Json;

/** How far the input has been read. */
export interface Position {
  path: string | null;
  line: () => number;
}

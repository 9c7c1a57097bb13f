import type { Json } from './json.ts';
import type { Path } from './paths.ts';

/** A value with the way to it, when that is asked for: on the left of an assignment, in `path(...)`. */
export interface Place {
  readonly value: Json;
  readonly path: Path | null;
}

export const plain = (value: Json): Place => ({ value, path: null });

export const isTruth = (value: Json): boolean => value !== null && value !== false;

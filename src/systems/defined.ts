import type { System } from '../engine/system.ts';

/** The key under which a user's definition keeps what makes a system of it. */
const PREPARE = Symbol.for('firedrill.prepare');

export interface Defined {
  readonly name: string;
}

export function isDefined(value: unknown): value is Defined {
  return PREPARE in Object(value);
}

/** Defining costs nothing: programs are read and bundled when they are first needed, and once. */
export function defined(name: string, prepare: () => Promise<System>): Defined {
  let system: Promise<System> | undefined;
  return Object.assign({ name }, { [PREPARE]: () => (system ??= prepare()) });
}

/** Undefined for anything that {@link defined} has not made. */
export function prepared(value: unknown): Promise<System> | undefined {
  return Object(value)[PREPARE]?.();
}

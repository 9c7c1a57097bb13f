import type { DefinedSystem } from '../definition.ts';
import type { SystemDefinition } from '../programs/definition.ts';

/** A config may have loaded another copy of firedrill than the command did. */
const DEFINITION = Symbol.for('firedrill.definition');

export function withDefinition(system: DefinedSystem, definition: SystemDefinition): DefinedSystem {
  return Object.assign(system, { [DEFINITION]: definition });
}

/** What `defineSystem` was given, so that a command can play other journeys on it. Undefined for any other system. */
export function definitionOf(system: DefinedSystem): SystemDefinition | undefined {
  return Reflect.get(system, DEFINITION);
}

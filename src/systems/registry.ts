import type { PlantedBug } from '../engine/planted-bug.ts';
import type { System } from '../engine/system.ts';

/** Every system that can be simulated: a line each. */
export const SYSTEMS: readonly [System, ...System[]] = [
  // The first is meant where none is named.
  (await import('../cluster/kimberlite/system.ts')).KIMBERLITE,
];

export const FIRST_SYSTEM: System = SYSTEMS[0];

const SHIPPED = SYSTEMS.length;

/** Adds a user's system, in the place of an earlier one of its id. False when the id is that of one of ours. */
export function register(system: System): boolean {
  const at = SYSTEMS.findIndex(({ id }) => id === system.id);
  return (at < 0 || at >= SHIPPED) && Reflect.set(SYSTEMS, at < 0 ? SYSTEMS.length : at, system);
}

/** The user's system, if one was added. */
export function addedSystem(): System | undefined {
  return SYSTEMS[SHIPPED];
}

/** The system that a command means where it names none. */
export function usualSystem(): System {
  return addedSystem() ?? FIRST_SYSTEM;
}

export function systemOf(id: string): System {
  const found = SYSTEMS.find((system) => system.id === id);
  if (found === undefined) throw new Error(`no system ${id}; src/systems/registry.ts lists all`);
  return found;
}

/** The bugs that can be planted in any of them; no two share an id. */
export const PLANTED_BUGS: readonly (PlantedBug & { readonly system: string })[] = SYSTEMS.flatMap(({ id, mutants }) =>
  mutants.map((mutant) => ({ ...mutant, system: id })),
);

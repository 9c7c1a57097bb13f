import type { PlantedBug } from '../engine/planted-bug.ts';
import type { System } from '../engine/system.ts';

/** Every system that can be simulated: a line each. */
export const SYSTEMS: readonly [System, ...System[]] = [
  // The first is meant where none is named.
  (await import('../cluster/kimberlite/system.ts')).KIMBERLITE,
  (await import('../cluster/raftkv/system.ts')).RAFTKV,
  (await import('../cluster/offload/system.ts')).OFFLOAD,
  (await import('../cluster/aitbc/system.ts')).AITBC,
];

export const FIRST_SYSTEM: System = SYSTEMS[0];

const SHIPPED = SYSTEMS.length;

const lent = new Map<string, System>();

/** Lets plans of a user's system run, without any command knowing of it. False when the id is taken. */
export function lend(system: System): boolean {
  lent.set(system.id, system);
  return SYSTEMS.every(({ id }) => id !== system.id);
}

/** Adds the system of `--config` for all commands. */
export function register(system: System): void {
  Reflect.set(SYSTEMS, SHIPPED, system);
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
  const found = SYSTEMS.find((system) => system.id === id) ?? lent.get(id);
  if (found === undefined) throw new Error(`no system ${id}; src/systems/registry.ts lists all`);
  return found;
}

/** The bugs that can be planted in any of them; no two share an id. */
export const PLANTED_BUGS: readonly (PlantedBug & { readonly system: string })[] = SYSTEMS.flatMap(({ id, mutants }) =>
  mutants.map((mutant) => ({ ...mutant, system: id })),
);

import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { PlantedBug } from '../../engine/planted-bug.ts';
import type { System } from '../../engine/system.ts';
import { addedSystem, allSystems, offer, systemOf } from '../../engine/systems/known.ts';

// biome-ignore lint/performance/noBarrelFile: whoever imports these from here has the built-in systems on offer.
export {
  addedSystem,
  addedSystems,
  allSystems,
  findSystem,
  register,
  systemIds,
  systemOf,
} from '../../engine/systems/known.ts';

/** Every built-in system, a line each: its id, its module and the name that the module exports it by. */
const BUILT_IN: readonly (readonly [id: string, module: URL, name: string])[] = [
  ['kimberlite', new URL('../kimberlite/system.ts', import.meta.url), 'KIMBERLITE'],
  ['raftkv', new URL('../raftkv/system.ts', import.meta.url), 'RAFTKV'],
  ['offload', new URL('../offload/system.ts', import.meta.url), 'OFFLOAD'],
  ['aitbc', new URL('../aitbc/system.ts', import.meta.url), 'AITBC'],
];

/** The system that is meant where none is named and the user has no config. */
export const FIRST_SYSTEM_ID = 'kimberlite';

// `require` loads an ES module at once, so that whoever needs a system can ask for it without a promise.
const require = createRequire(import.meta.url);
const EXTENSION = import.meta.url.slice(import.meta.url.lastIndexOf('.'));
for (const [id, module, name] of BUILT_IN) {
  offer(id, () => require(fileURLToPath(module).replace(/\.ts$/, EXTENSION))[name]);
}

/** The id of the system that a command means where it names none. */
export function usualSystemId(): string {
  return addedSystem()?.id ?? FIRST_SYSTEM_ID;
}

/** The bugs that can be planted in one system, or in any, which loads them all. No two share an id. */
export function plantedBugs(system?: string): readonly (PlantedBug & { readonly system: string })[] {
  const systems: readonly System[] = system === undefined ? allSystems() : [systemOf(system)];
  return systems.flatMap(({ id, mutants }) => mutants.map((mutant) => ({ ...mutant, system: id })));
}

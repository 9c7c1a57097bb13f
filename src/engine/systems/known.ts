/** The systems that this process can find by their id. This file names none: the registry offers the built-in ones. */

import type { FaultKind } from '../../faults/kind.ts';
import { faultKind } from '../../faults/kinds.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { System } from '../system.ts';

const offered = new Map<string, () => System>();
const loaded = new Map<string, System>();
const lent = new Map<string, System>();
let added: readonly System[] = [];

/** Makes a built-in system known. It is loaded when somebody first asks for it. The first one offered is the default. */
export function offer(id: string, load: () => System): void {
  offered.set(id, load);
}

export function isBuiltIn(id: string): boolean {
  return offered.has(id);
}

/** Lets the shrinker and the reports find a user's system, without any command listing it. */
export function lend(system: System): void {
  lent.set(system.id, system);
}

/** Sets the systems of the user's config for all commands. */
export function register(...systems: readonly System[]): void {
  added = systems;
}

export function addedSystems(): readonly System[] {
  return added;
}

/** The first system of the user's config, if there is one. */
export function addedSystem(): System | undefined {
  return added[0];
}

/** The ids of the built-in systems, then those of the user's config. Loads nothing. */
export function systemIds(): string[] {
  return [...offered.keys(), ...added.map(({ id }) => id)];
}

/** A built-in system, which is loaded if need be, or one of the user's config. */
export function findSystem(id: string): System | undefined {
  const load = offered.get(id);
  if (load === undefined) return added.find((system) => system.id === id);
  if (!loaded.has(id)) loaded.set(id, load());
  return loaded.get(id);
}

/** Also finds the system that a test has defined without a config. */
export function findAnySystem(id: string): System | undefined {
  return findSystem(id) ?? lent.get(id);
}

export function systemOf(id: string): System {
  const found = findAnySystem(id);
  if (found === undefined) throw new Error(`no system ${id}; src/cluster/registry/registry.ts lists all`);
  return found;
}

/** Loads every system. */
export function allSystems(): System[] {
  return systemIds().map(systemOf);
}

/** The first answer that any system gives. A system is loaded only if those that are loaded already have none. */
export function askSystems<Answer>(ask: (system: System) => Answer | undefined): Answer | undefined {
  for (const id of new Set([...loaded.keys(), ...systemIds().reverse()])) {
    const answer = ask(systemOf(id));
    if (answer !== undefined) return answer;
  }
  return undefined;
}

/** The kind of fault with this name, in the system of a plan. */
export const kindIn = ({ system }: Pick<RunPlan, 'system'>, name: string): FaultKind | null =>
  faultKind(name, systemOf(system).faults);

/** The systems that this process can find by their id. This file names none: the registry offers the built-in ones. */

import type { FaultKind } from '../../faults/kind.ts';
import { faultKind } from '../../faults/kinds.ts';
import type { Naming } from '../../plan/chosen-values.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { System } from '../system.ts';
import { inClusterOf } from './of-plan.ts';

/** The id of a system, or a plan. A plan finds the system of its own cluster, where the config has several. */
type Wanted = string | (Pick<RunPlan, 'system'> & Naming);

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
export function findSystem(wanted: Wanted): System | undefined {
  return lookUp(wanted, registered);
}

function lookUp(wanted: Wanted, find: (id: string) => System | undefined): System | undefined {
  if (typeof wanted === 'string') return find(wanted);
  const system = find(wanted.system);
  return system && inClusterOf(system, wanted);
}

function registered(id: string): System | undefined {
  const load = offered.get(id);
  if (load === undefined) return added.find((system) => system.id === id);
  if (!loaded.has(id)) loaded.set(id, load());
  return loaded.get(id);
}

/** Also finds the system that a test has defined without a config. */
export function findAnySystem(wanted: Wanted): System | undefined {
  return lookUp(wanted, (id) => registered(id) ?? lent.get(id));
}

/** The user's system that has made this plan. Undefined for a built-in one. */
export function addedSystemOf(wanted: Wanted): System | undefined {
  return lookUp(wanted, (id) => added.find((system) => system.id === id));
}

export function systemOf(wanted: Wanted): System {
  const found = findAnySystem(wanted);
  const id = typeof wanted === 'string' ? wanted : wanted.system;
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
export const kindIn = (plan: Exclude<Wanted, string>, name: string): FaultKind | null =>
  faultKind(name, systemOf(plan).faults);

import type { System } from '../engine/system.ts';
import { FIRST_SYSTEM, SYSTEMS } from './registry.ts';

/** The scenario id under which a system's drawn plans run. They have no file. */
export function drawnId(system: string): string {
  return system === FIRST_SYSTEM.id ? 'swarm' : `${system}-swarm`;
}

/** The system whose drawn plans a scenario id stands for, if it does. */
export function systemDrawnAs(scenario: string): System | undefined {
  return SYSTEMS.find(({ id }) => drawnId(id) === scenario);
}

import type { System } from '../../engine/system.ts';
import { FIRST_SYSTEM_ID, systemIds, systemOf } from './registry.ts';

/** The scenario id under which a system's drawn plans run. They have no file. */
export function drawnId(system: string): string {
  return system === FIRST_SYSTEM_ID ? 'swarm' : `${system}-swarm`;
}

/** The system whose drawn plans a scenario id stands for, if it does. */
export function systemDrawnAs(scenario: string): System | undefined {
  const id = systemIds().find((each) => drawnId(each) === scenario);
  return id === undefined ? undefined : systemOf(id);
}

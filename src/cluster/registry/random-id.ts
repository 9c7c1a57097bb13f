import type { System } from '../../engine/system.ts';
import { FIRST_SYSTEM_ID, systemIds, systemOf } from './registry.ts';

/** The scenario id under which a system's random plans run. They have no file. */
export function randomId(system: string): string {
  return system === FIRST_SYSTEM_ID ? 'swarm' : `${system}-swarm`;
}

/** The system whose random plans a scenario id stands for, if it does. */
export function systemOfRandomId(scenario: string): System | undefined {
  const id = systemIds().find((each) => randomId(each) === scenario);
  return id === undefined ? undefined : systemOf(id);
}

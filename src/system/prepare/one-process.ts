/**
 * `atEnd` is the only code of a config that runs during a run. In a further job, whatever it does
 * to the config's variables would be lost. So jobs are used unasked only if its text shows that it does nothing of the kind.
 */
import type { System } from '../../engine/system.ts';

/** A property of the system, so that it survives when the system is wrapped. */
const NEEDS_ONE_PROCESS = Symbol('needs one process');

export const inOneProcess = (system: System, isNeeded: () => boolean): System =>
  Object.assign({ ...system }, { [NEEDS_ONE_PROCESS]: isNeeded });

export const needsOneProcess = (system: System): boolean => Reflect.get(system, NEEDS_ONE_PROCESS)?.() === true;

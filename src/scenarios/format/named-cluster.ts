/** A scenario runs on the first cluster of its config, unless its `settings` name another, as in `chosen.voters: 5`. */

import type { System } from '../../engine/system.ts';
import { addedSystemOf } from '../../engine/systems/known.ts';
import type { Scenario } from './schema.ts';

/** The settings that have one fixed text, as the values of a config's own settings do. */
export const fixedSettingsOf = ({ settings = {} }: Scenario): Record<string, string> =>
  Object.fromEntries(
    Object.entries(settings).flatMap(([name, value]) => (typeof value === 'string' ? [[name, value]] : [])),
  );

/** Undefined for a built-in system. */
export const systemOfScenario = (scenario: Scenario): System | undefined =>
  addedSystemOf({ system: scenario.system, settings: fixedSettingsOf(scenario) });

import { SCENARIO_ROOT } from '../../src/scenarios/format/files.ts';
import { scenarioFiles } from '../../src/scenarios/format/load.ts';
import type { Scenario } from '../../src/scenarios/format/schema.ts';
import { shippedLoader } from '../../src/scenarios/selection/prebuilt.ts';

let read: Scenario[] | undefined;

/** Read once in a process; each caller gets a copy. */
export function kimberliteScenarios(): Scenario[] {
  read ??= scenarioFiles(`${SCENARIO_ROOT}kimberlite`).map(shippedLoader());
  return structuredClone(read);
}

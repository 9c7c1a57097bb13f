import { knownNames } from '../../src/cli/scenarios/known-names.ts';
import { SCENARIO_ROOT } from '../../src/scenarios/format/files.ts';
import { loadScenarios } from '../../src/scenarios/format/load.ts';
import type { Scenario } from '../../src/scenarios/format/schema.ts';

let read: Scenario[] | undefined;

/** Read once in a process, which takes seconds; each caller gets a copy. */
export function kimberliteScenarios(): Scenario[] {
  read ??= loadScenarios(`${SCENARIO_ROOT}kimberlite`, knownNames());
  return structuredClone(read);
}

/** Our own scenarios as the build has read and checked them: doing so again would cost every command seconds. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { systemIds } from '../../cluster/registry/registry.ts';
import { collecting } from '../../plan/input/diagnostics.ts';
import { readText } from '../../plan/input/text.ts';
import { readAlertRules, SCENARIO_ROOT } from '../format/files.ts';
import { loadScenarioFile, scenarioFiles } from '../format/load.ts';
import type { Scenario } from '../format/schema.ts';
import { knownNames } from './known-names.ts';

/** Beside the built code, so that it goes with the build. The sources have none, unless the tests lend them one. */
const PREBUILT = process.env['FIREDRILL_PREBUILT'] ?? new URL('prebuilt.json', import.meta.url);

/** A key changes with all that a scenario's check reads: its name, its text and the alert rules. */
function keys(): (file: string) => string {
  const rules = hash('sha256', JSON.stringify(systemIds().flatMap((id) => readAlertRules(id))));
  return (file) => hash('sha256', [rules, basename(file), readText(file, 'scenario')].join('\0'));
}

/** Leaves out a file with mistakes: the command that needs it tells them. */
export function prebuild(files = scenarioFiles(SCENARIO_ROOT), to: URL | string = PREBUILT): void {
  const known = knownNames();
  const keyOf = keys();
  const entries = files.flatMap((file) => collecting([], () => [[keyOf(file), loadScenarioFile(file, known)]]) ?? []);
  writeFileSync(to, JSON.stringify(Object.fromEntries(entries)));
}

/** Reads a scenario file anew only where it is not as the build saw it. */
export function shippedLoader(from: URL | string = PREBUILT): (file: string) => Scenario {
  const known = knownNames();
  const keyOf = keys();
  const built: Record<string, Scenario> = existsSync(from) ? JSON.parse(readFileSync(from, 'utf8')) : {};
  return (file) => built[keyOf(file)] ?? loadScenarioFile(file, known);
}

import { readdirSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { collecting, type Diagnostic, InputError, wholeFile } from '../../plan/input/diagnostics.ts';
import { readText } from '../../plan/input/text.ts';
import { isRuleFileName, STANDARD } from './files.ts';
import { readScenario } from './read.ts';
import type { Known } from './relations.ts';
import type { Scenario } from './schema.ts';

/** Reads a scenario file that is named by its id. @throws InputError with all mistakes and their places */
export function loadScenarioFile(path: string, known: Known): Scenario {
  const reading = readScenario(readText(path, 'scenario'), path, known);
  if (!reading.ok) throw new InputError(reading.diagnostics);
  const { id } = reading.scenario;
  if (id !== basename(path, '.yaml'))
    throw wholeFile(path, `its id is ${id}`, `name the file ${id}.yaml, or correct the id`);
  return reading.scenario;
}

/** The paths `<folder>/<system>/<id>.yaml`, from the working directory. */
export function scenarioFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.yaml') && !isRuleFileName(basename(path)) && dirname(path) !== STANDARD)
    .map((path) => relative('.', join(folder, path)));
}

/** All scenarios below a folder, sorted by id. @throws InputError with the mistakes of all files */
export function loadScenarios(folder: string, known: Known): Scenario[] {
  const mistakes: Diagnostic[] = [];
  const scenarios = scenarioFiles(folder).flatMap(
    (path) => collecting(mistakes, () => loadScenarioFile(path, known)) ?? [],
  );
  if (mistakes.length > 0) throw new InputError(mistakes);
  return scenarios.sort((one, other) => (one.id < other.id ? -1 : one.id > other.id ? 1 : 0));
}

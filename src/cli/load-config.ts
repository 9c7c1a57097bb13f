/** Decides which systems of the user's config a command gets. */

import { existsSync } from 'node:fs';
import { type ActiveConfig, activeConfig, setActiveConfig } from '../campaign/active-config.ts';
import { addSystems, findConfig, readConfig } from '../campaign/config.ts';
import { configFilesOf } from '../campaign/config-files.ts';
import { randomId } from '../cluster/registry/random-id.ts';
import { addedSystems, register, systemIds } from '../cluster/registry/registry.ts';
import { type BaselineUse, isOfOtherCopy } from '../engine/systems/defined.ts';
import { INCIDENTS } from '../plan/incident-names.ts';
import { OutOfTime } from '../plan/out-of-time.ts';
import { notKnown } from '../plan/unknown-name.ts';
import { isUserError, UserError } from '../plan/user-error.ts';
import type { ScenarioPlaces } from '../scenarios/selection/scenario-source.ts';

/** Without the user's system these would run a built-in one in its place. Other commands can do without a broken config. */
const NEEDING: readonly string[] = ['run', 'fuzz', 'explore', 'boot'];

/** These go on with many runs after the one without faults, so they say at once if that has failed. */
const SEARCHING: readonly string[] = ['run', 'fuzz', 'explore', 'gate', 'drill'];

const OTHER_COPY =
  'imports another copy of firedrill than the one that runs this command, so results may be incomplete; run `npx firedrill` in the project';

const CI_BINARIES = 'reports/binaries.tar.gz';

/** A gate vouches for a build, so it makes the run without faults and its saved disks itself. A worker may serve a gate. */
const BASELINE_USE: Readonly<Record<string, BaselineUse>> = {
  list: 'none',
  lint: 'none',
  explain: 'none',
  report: 'none',
  gate: 'fresh',
  worker: 'fresh',
};

/** Loads the config that is named or found. `tell` hears which one was found, and `add` prepares its systems. */
export async function loadConfig(
  command: string,
  places: ScenarioPlaces,
  tell: (text: string) => void,
  add: typeof addSystems = addSystems,
): Promise<void> {
  register();
  setActiveConfig(undefined);
  // Each commit loads its own config, after its programs have been built.
  if (command === 'bisect') return;
  const isFound = places.config === undefined;
  if (places.noConfig === true || (isFound && namesOnlyBuiltIn(places))) return;
  const file = places.config ?? findConfig();
  if (file === undefined) return;
  const config: ActiveConfig = { file, isFound, files: configFilesOf(file) };
  let canDoWithout = isFound;
  try {
    const systems = await readConfig(file);
    // Printed commands name the config, and a report is often made where its programs were never built.
    canDoWithout ||= command === 'report';
    const names = systems.map(({ name }) => name);
    if (isFound) tell(`using ${file} (${names.join(', ')}); --no-config turns this off`);
    if (systems.some(isOfOtherCopy)) tell(`warning: ${file} ${OTHER_COPY}`);
    const named = systems.filter(({ name }) => name === places.system || places.named?.includes(randomId(name)));
    // `boot` is for systems that cannot be prepared yet.
    if (command !== 'boot')
      await add(
        named.length > 0 && (places.named?.length ?? 0) <= named.length ? named : systems,
        BASELINE_USE[command],
      ).catch((error: unknown) => {
        // `explore` prepares its systems itself, and gives each a verdict.
        if (command !== 'explore' || !(error instanceof OutOfTime)) throw error;
      });
    setActiveConfig(config);
    if (SEARCHING.includes(command)) await tellFailedFirstRuns(tell);
  } catch (error) {
    if (!canDoWithout || !isUserError(error)) throw error;
    const culprit = /^(.+?\.(?:http|rest|sql|env\.json)):\d/.exec(error.message)?.[1];
    const hint = culprit ? `${culprit} has an error` : `${file} cannot be used; --no-config leaves it out`;
    if (NEEDING.includes(command) || places.named?.some((name) => INCIDENTS.has(name))) {
      if (culprit === undefined) tell(hint);
      throw error;
    }
    tell(`warning: ${hint}:\n${error.message}`);
    if (existsSync(CI_BINARIES)) tell(`if a program is missing, tar -xzf ${CI_BINARIES} unpacks those of the CI job`);
    register();
    setActiveConfig({ ...config, problem: error });
  }
}

/** Throws the error of a command again. If it misses a system, the remedy is to correct the broken config, and not to name one. */
export function blameConfig(error: unknown): never {
  const config = activeConfig();
  const [missing] = isUserError(error)
    ? (new RegExp(`^.*${notKnown('system', '\\S+')}`).exec(error.message) ?? [])
    : [];
  if (missing === undefined || config?.problem === undefined) throw error;
  throw new UserError(`${missing}, and ${config.file} cannot be used`, 'correct the error of that config above');
}

async function tellFailedFirstRuns(tell: (text: string) => void): Promise<void> {
  for (const system of addedSystems().filter(({ firstRun }) => firstRun?.hasFailed)) {
    const text = (await import('../commands/runner/found-failure.ts')).failedFirstRunText(system);
    if (text !== undefined) tell(text);
  }
}

/** Such a command works as it does without a config, whatever state the config is in. */
function namesOnlyBuiltIn({ system, named = [], folder }: ScenarioPlaces): boolean {
  const ids = systemIds();
  if (folder !== undefined) return false;
  if (system !== undefined) return ids.includes(system);
  const isOurs = (name: string) =>
    ids.some((id) => randomId(id) === name || existsSync(`${import.meta.dirname}/../../scenarios/${id}/${name}.yaml`));
  return named.length > 0 && named.every(isOurs);
}

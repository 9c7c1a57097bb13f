/** Finds and reads the scenarios of one command: those that come with firedrill, and the user's own with their rule files. */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, parse, resolve } from 'node:path';
import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { addedSystems, findSystem, systemIds } from '../../cluster/registry/registry.ts';
import { IN_MAINTENANCE, INCIDENTS, MAJORITY_LOSS, STORE_INCIDENTS, scenarioNamed } from '../../plan/incident-names.ts';
import { InputError, wholeFile } from '../../plan/input/diagnostics.ts';
import { kindOfText } from '../../plan/input/file-kind.ts';
import { readText } from '../../plan/input/text.ts';
import { parseYaml } from '../../plan/input/yaml.ts';
import { learnFrom } from '../../plan/publishing/data.ts';
import { declareNames } from '../../plan/publishing/knowledge.ts';
import { isUserError, systemReason, UserError } from '../../plan/user-error.ts';
import type { RuleSet } from '../../platform/alerts/rule.ts';
import { loadRuleSet, type RuleFileText } from '../../platform/alerts/rule-file.ts';
import { isRuleFileName, SCENARIO_ROOT, STANDARD } from '../format/files.ts';
import { scenarioFiles } from '../format/load.ts';
import { replicatedSystem } from '../format/own-defaults.ts';
import { readScenario } from '../format/read.ts';
import type { Known } from '../format/relations.ts';
import type { Scenario } from '../format/schema.ts';
import { alertIds, knownNames } from './known-names.ts';
import { holdsPlan } from './plan-files.ts';
import { shippedLoader } from './prebuilt.ts';
import type { ScenarioPlaces } from './scenario-source.ts';
import { isScenarioPath } from './select.ts';

const NAME_RECOVERY =
  "add operations: { recovery: { recover: 'RUNBOOK.md#HEADING' } } with your steps for a lost majority (docs/reference/lost-machines.md)";

export interface Shelved {
  readonly scenario: Scenario;
  /** Of one of the user's own: its path, and the rule files that it needs. */
  readonly own?: { readonly file: string; readonly rules: readonly RuleFileText[] };
  /** Why it cannot apply to its system. A gate may leave it out by itself, so only making its plan throws this. */
  readonly refusal?: UserError;
}

export interface Shelf {
  /** Sorted by id. One of the user's own takes the place of ours with its id. */
  readonly scenarios: readonly Shelved[];
  /** Scenario files that are left out. */
  readonly broken: readonly string[];
}

/** `tell` hears of each file that is left out. Throws errors of the user for a broken one that is named. */
export function readShelf(places: ScenarioPlaces, tell: (text: string) => void): Shelf {
  const { folder, named = [] } = places;
  const found = new Map<string, Shelved>();
  const broken: string[] = [];
  const reader = new OwnReader(tell);
  const take = (file: string, read: () => Shelved | undefined): void => {
    try {
      const shelved = read();
      if (shelved === undefined) return;
      const other = found.get(shelved.scenario.id)?.own?.file;
      if (other === undefined) found.set(shelved.scenario.id, shelved);
      else if (named.includes(file) || !named.includes(other)) {
        throw wholeFile(
          file,
          `its id ${shelved.scenario.id} is that of ${other}`,
          'give each scenario an id of its own',
        );
      }
    } catch (error) {
      if (!isUserError(error) || named.includes(file) || named.includes(parse(file).name)) throw error;
      tell(`${file} is left out:\n${error.message}`);
      broken.push(file);
    }
  };
  for (const file of new Set(named.filter(isScenarioPath)))
    take(file, () => (holdsPlan(file) ? undefined : reader.read(file)));
  for (const each of folder === undefined ? projectFolders() : [folder]) {
    for (const file of yamlFiles(each, true)) {
      if (!named.includes(file)) take(file, () => (isStory(file) ? reader.read(file) : undefined));
    }
  }
  if (folder !== undefined && found.size + broken.length === 0) {
    throw new UserError(
      `--scenarios ${folder}: there is no scenario in it`,
      'name a folder with scenario files (docs/reference/scenarios.md)',
    );
  }
  addIncidents(places, reader, found);
  refuseStandIn(places, found);
  const load = shippedLoader();
  for (const file of shippedFiles(places, found)) take(file, () => ({ scenario: load(file) }));
  return { scenarios: [...found].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, each]) => each), broken };
}

/** Adds the standard incidents that fit the user's log. One that is named although it cannot apply is refused. */
function addIncidents(
  { named = [], system: name }: ScenarioPlaces,
  reader: OwnReader,
  found: Map<string, Shelved>,
): void {
  const system = replicatedSystem(name);
  if (system === undefined) return;
  const { hasActions, unfit, recovery } = system.own!.replicated!;
  // Without actions a system may do no maintenance, and a run of all its scenarios would end inconclusive.
  const ids = [...INCIDENTS.keys(), ...STORE_INCIDENTS].filter(
    (id) => id !== IN_MAINTENANCE || hasActions || named.includes(id),
  );
  const fitting = ids.filter((id) => unfit[id] === undefined);
  const read = (id: string): Shelved => ({
    scenario: reader.read(join(SCENARIO_ROOT, STANDARD, `${id}.yaml`), system.id).scenario,
  });
  for (const id of ids.filter((each) => !found.has(each))) {
    if (fitting.includes(id)) found.set(id, read(id));
    else if (named.includes(id)) {
      const problem = `${id} cannot apply to ${system.id}, because ${unfit[id]}`;
      if (id === MAJORITY_LOSS && Object.keys(recovery.steps).length === 0) throw new UserError(problem, NAME_RECOVERY);
      const refusal = new UserError(problem, `use those that fit it: ${fitting.join(', ')}`);
      // The incidents of a store have faults that other systems do not know.
      if (STORE_INCIDENTS.includes(id)) throw refusal;
      found.set(id, { ...read(id), refusal });
    }
  }
}

/** A pass of an incident on the built-in log would look like a pass of the user's own. */
function refuseStandIn({ named = [], system }: ScenarioPlaces, found: ReadonlyMap<string, Shelved>): void {
  const incident = named.find((name) => INCIDENTS.has(name) && !found.has(name));
  const meant = addedSystems().find(({ id }) => system === undefined || id === system);
  if (incident === undefined || meant === undefined) return;
  throw new UserError(
    `${incident} cannot run on ${meant.id}, because incidents need a defineSystem with a workload`,
    `test ${meant.id} with firedrill explore, or pass --no-config to run the incident on the built-in log`,
  );
}

/** Those of our files that a command needs: reading all of them takes longer than most runs. */
function shippedFiles(
  { named: names = [], only = false, system }: ScenarioPlaces,
  own: ReadonlyMap<string, Shelved>,
): string[] {
  const files = scenarioFiles(SCENARIO_ROOT).filter((file) => !own.has(parse(file).name));
  const ids = files.map((file) => parse(file).name);
  const named = names.map((name) => scenarioNamed(name, [...own.keys()]));
  const exists = (name: string): boolean =>
    isScenarioPath(name) || own.has(name) || ids.includes(name) || systemOfRandomId(name) !== undefined;
  // A name that nobody has needs all of them: for the nearest one.
  if (!named.every(exists)) return files;
  if (only && named.length > 0) return files.filter((file) => named.includes(parse(file).name));
  if (system === undefined || named.length > 0) return files;
  return files.filter((file) => basename(dirname(resolve(file))) === system);
}

interface Beside {
  readonly files: readonly (RuleFileText & { readonly rules: RuleSet })[];
  readonly known: Known;
}

/** Reads scenarios of the user, and once for each folder the rule files in it. */
export class OwnReader {
  private readonly tell: (text: string) => void;
  private readonly folders = new Map<string, Beside>();

  constructor(tell: (text: string) => void) {
    this.tell = tell;
  }

  /** `systemId` is for a file that names no system. */
  read(file: string, systemId?: string): Shelved {
    const text = readText(file, 'scenario') + (systemId === undefined ? '' : `\nsystem: '${systemId}'`);
    const { files, known } = this.beside(dirname(file));
    // A valid file needs only its own system. The others are loaded for the suggestions of an error.
    const system = findSystem(/^system:\s*["']?([\w-]+)/m.exec(text)?.[1] ?? '');
    const quick =
      system &&
      readScenario(
        text,
        file,
        knownNames(
          files.map(({ rules }) => rules),
          () => [system],
        ),
      );
    const reading = quick?.ok ? quick : readScenario(text, file, known);
    if (!reading.ok) throw new InputError(reading.diagnostics);
    const { scenario } = reading;
    learnFrom(scenario);
    declareNames(scenario.id, scenario.title, scenario.variants.literal?.title ?? '');
    const ids = [scenario, scenario.variants.safe, scenario.variants.literal].flatMap(
      (part) => part?.signals?.rules ?? [],
    );
    const readsAlerts = files.some(({ rules }) => rules.readsAlerts);
    const records = ({ groups }: RuleSet) =>
      groups.some(({ sequence }) => sequence.some(({ kind }) => kind === 'record'));
    const needed = files.filter(
      ({ rules }) => readsAlerts || records(rules) || alertIds(rules).some((id) => ids.includes(id)),
    );
    return { scenario, own: { file, rules: needed.map((each) => ({ file: basename(each.file), text: each.text })) } };
  }

  private beside(folder: string): Beside {
    let beside = this.folders.get(folder);
    if (beside === undefined) {
      const files = (isShipped(folder) ? [] : yamlFiles(folder, false)).flatMap((file) => this.ruleFile(file));
      beside = { files, known: knownNames(files.map(({ rules }) => rules)) };
      this.folders.set(folder, beside);
    }
    return beside;
  }

  private ruleFile(file: string): Beside['files'] {
    let isRules = isRuleFileName(basename(file));
    try {
      const text = readText(file, 'rule');
      isRules = kindOfText(text) === 'rules';
      return isRules ? [{ file, text, rules: loadRuleSet([{ file, text }]) }] : [];
    } catch (error) {
      if (!isUserError(error)) throw error;
      if (isRules) this.tell(`${file} is left out:\n${error.message}`);
      return [];
    }
  }
}

export function isStory(file: string): boolean {
  return kindOfText(readText(file, 'scenario')) === 'scenario' && !holdsPlan(file);
}

/** The ids of the scenarios that the project has for a system. */
export function projectScenarioIds(system: string): string[] {
  const folder = join('scenarios', system);
  const files = existsSync(folder) && !isShipped(folder) ? yamlFiles(folder, true).filter(isStory) : [];
  return files.map((file) => String(Object(parseYaml(readText(file, 'scenario'), file).value).id));
}

/** `scenarios/<system>` of the working directory, as firedrill's own project has it. */
function projectFolders(): string[] {
  return systemIds()
    .map((id) => join('scenarios', id))
    .filter((folder) => existsSync(folder) && !isShipped(folder));
}

function isShipped(folder: string): boolean {
  return dirname(realpathSync(folder)) === realpathSync(SCENARIO_ROOT);
}

function yamlFiles(folder: string, below: boolean): string[] {
  try {
    const entries = readdirSync(folder, { withFileTypes: true }).filter(
      ({ name }) => name[0] !== '.' && name !== 'node_modules',
    );
    return entries
      .sort((one, other) => (one.name < other.name ? -1 : 1))
      .flatMap((entry) => {
        const path = join(folder, entry.name);
        if (entry.isDirectory()) return below ? yamlFiles(path, true) : [];
        return isScenarioPath(path) ? [path] : [];
      });
  } catch (error) {
    if (isUserError(error)) throw error;
    throw new UserError(
      `cannot read the folder ${folder}: ${systemReason(error)}`,
      'name a readable folder with scenario files',
    );
  }
}

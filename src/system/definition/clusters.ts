/** Turns a definition with the key `cluster` into an ordinary one for each combination of the settings that this function reads. */

import { z } from 'zod';
import { unlistedCluster } from '../../engine/systems/of-plan.ts';
import { type ChosenValues, type Naming, valuesIn, valuesText } from '../../plan/chosen-values.ts';
import { listText } from '../../plan/count-text.ts';
import { declareNames } from '../../plan/publishing/knowledge.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { firstItem } from '../../sim/invariant.ts';
import { type GivenDefinition, givenDefinitionOf } from './defined.ts';
import type { DefinedSystem } from './definition.ts';
import { checkForm } from './form.ts';
import type { SystemDefinition, VaryingDefinition } from './programs.ts';
import { asOneOf, type Lists, plannedValue, SETTINGS, type Value } from './settings.ts';

/** Each cluster costs a run without faults, and gets only its share of a search. */
const CLUSTERS_MAX = 24;
const OF_ALL_CLUSTERS = ['name', 'settings', 'cluster'];

const FORM = z.looseObject({
  settings: SETTINGS,
  cluster: z.custom((value) => typeof value === 'function', 'expected a function of the settings'),
});

type Combination = Readonly<Record<string, Value>>;

export interface ClusterDefinition {
  /** As plans have them. */
  readonly values: ChosenValues;
  readonly definition: SystemDefinition;
}

export const isVarying = (given: GivenDefinition): given is VaryingDefinition => Object(given).cluster !== undefined;

function combinationsOf(lists: Lists, names: readonly string[]): Combination[] {
  const count = names.reduce((product, name) => product * (lists[name]?.length ?? 1), 1);
  if (count > CLUSTERS_MAX)
    throw new UserError(
      `defineSystem: cluster: it reads ${listText(names)}, which give ${count} clusters, and the limit is ${CLUSTERS_MAX}`,
      'list fewer values, or pass the options that change no host as {{name}} in a command',
    );
  let combinations: Combination[] = [{}];
  for (const name of names)
    combinations = combinations.flatMap((others) => (lists[name] ?? []).map((value) => ({ ...others, [name]: value })));
  return combinations;
}

/** Each next one has most values that no earlier one has, so a short search meets every value. */
function newValuesFirst(combinations: readonly Combination[]): Combination[] {
  const left = [...combinations];
  const ordered: Combination[] = [];
  const newValues = (combination: Combination): number =>
    Object.entries(combination).filter(([name, value]) => ordered.every((each) => each[name] !== value)).length;
  while (left.length > 0) {
    const counts = left.map(newValues);
    ordered.push(...left.splice(counts.indexOf(Math.max(...counts)), 1));
  }
  return ordered;
}

/** The same error, which also says in which cluster it has happened. */
export function inCluster(error: unknown, values: ChosenValues): unknown {
  if (!(error instanceof UserError) || Object.keys(values).length === 0) return error;
  const within = `with ${valuesText(values)}: `;
  return Object.assign(error, { message: within + error.message, problem: within + error.problem });
}

/** `read` gains the names of the settings that the user's function asks for. */
function keysOf(given: VaryingDefinition, combination: Combination, read: Set<string>): object {
  const { settings } = given;
  const firsts = Object.fromEntries(Object.entries(settings).map(([name, values]) => [name, firstItem(values)]));
  const get = (values: Combination, name: string | symbol): Value | undefined => {
    if (typeof name === 'symbol') return undefined;
    if (!Object.hasOwn(values, name))
      throw new UserError(
        `defineSystem: cluster: it reads ${name}, which is not a setting`,
        `list its values under \`settings\`, or use one of ${Object.keys(settings).join(', ')}`,
      );
    read.add(name);
    return values[name];
  };
  try {
    return given.cluster(new Proxy({ ...firsts, ...combination }, { get }));
  } catch (error) {
    if (isUserError(error)) throw error;
    throw new UserError(`defineSystem: cluster: ${error}`, 'fix that function in the config');
  }
}

function merged({ cluster: _, ...common }: VaryingDefinition, keys: object): SystemDefinition {
  const whole = { ...common, ...keys };
  if (Object(whole).services === undefined || Object(whole).workload === undefined)
    throw new UserError(
      'defineSystem: cluster: the system has no `services` or no `workload`',
      'return them at once, as in `cluster: ({ voters }) => ({ services, workload })`, or write them beside `cluster`',
    );
  const twice = Object.keys(keys ?? {}).find((key) => OF_ALL_CLUSTERS.includes(key) || Object.hasOwn(common, key));
  if (twice !== undefined)
    throw new UserError(
      `defineSystem: cluster: it returns \`${twice}\`, which all clusters share`,
      OF_ALL_CLUSTERS.includes(twice) ? 'write it beside `cluster`' : 'write that key in only one of the two places',
    );
  return whole as SystemDefinition;
}

/** The function may read one setting only for some values of another, so it is called until it reads no further one. */
function namesReadBy(given: VaryingDefinition): string[] {
  const read = new Set<string>();
  const names = (): string[] => Object.keys(given.settings).filter((name) => read.has(name));
  for (let known = -1; known < read.size;) {
    known = read.size;
    for (const combination of combinationsOf(given.settings, names())) keysOf(given, combination, read);
  }
  return names();
}

const expanded = new WeakMap<VaryingDefinition, readonly ClusterDefinition[]>();

/** In the order of their turns. The first has the first values, and a value that is listed twice gives two entries. */
export function clusterDefinitionsOf(given: VaryingDefinition): readonly ClusterDefinition[] {
  return expanded.getOrInsertComputed(given, () => {
    checkForm('defineSystem', FORM, given);
    const { settings } = given;
    const combinations = newValuesFirst(combinationsOf(settings, namesReadBy(given)));
    const planned = (combination: Combination): ChosenValues =>
      Object.fromEntries(
        Object.entries(combination).map(([name, value]) => [name, plannedValue(settings[name], value)]),
      );
    const names = [...new Set(combinations.map((combination) => valuesText(planned(combination))))];
    declareNames(...names);
    return combinations.map((combination) => {
      const values = planned(combination);
      const narrowed = Object.entries(combination).map(([name, value]) => [name, [value]]);
      const whole = merged(given, keysOf(given, combination, new Set()));
      const definition = { ...whole, settings: { ...settings, ...Object.fromEntries(narrowed) } };
      return { values, definition: asOneOf(definition, { values, names }) };
    });
  });
}

/** A setting that is not named has its first value. */
export function clusterWith<Each extends Pick<ClusterDefinition, 'values'>>(
  clusters: readonly Each[],
  named: ChosenValues,
): Each | undefined {
  const wanted = Object.entries(firstItem(clusters).values).map(
    ([name, first]) => [name, named[name] ?? first] as const,
  );
  // A reference to a secret value has its place in the list, which may have changed.
  const withoutPlace = (value = ''): string => value.replace(/^<value \d+, /, '<');
  return clusters.find(({ values }) =>
    wanted.every(([name, value]) => withoutPlace(values[name]) === withoutPlace(value)),
  );
}

/** The definition of the plan's cluster, or else of the first. Undefined for a system that `defineSystem` has not made. */
export function definitionOf(system: DefinedSystem, plan: Naming = {}): SystemDefinition | undefined {
  const given = givenDefinitionOf(system);
  if (given === undefined || !isVarying(given)) return given;
  const found = clusterWith(clusterDefinitionsOf(given), valuesIn(plan));
  if (found === undefined) throw unlistedCluster(system.name, plan.cluster?.chosen ?? valuesIn(plan));
  return found.definition;
}

/** The same for values that somebody has typed. Each must belong to a setting that shapes the cluster. */
export function definitionNamed(system: DefinedSystem, named: ChosenValues): SystemDefinition | undefined {
  if (Object.keys(named).length === 0) return definitionOf(system);
  const given = givenDefinitionOf(system);
  const all = given !== undefined && isVarying(given) ? clusterDefinitionsOf(given) : [];
  const found = all.length > 0 ? clusterWith(all, named) : undefined;
  if (found && Object.keys(named).every((name) => Object.hasOwn(found.values, name))) return found.definition;
  const names = [...new Set(all.map(({ values }) => valuesText(values)))];
  throw new UserError(
    `--setting: ${system.name} has no cluster with ${valuesText(named)}`,
    names.length > 0 ? `use one of ${names.join(', ')}` : 'leave it out, because the config has no key `cluster`',
  );
}

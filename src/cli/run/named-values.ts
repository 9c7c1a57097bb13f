/** `run --setting` names values of the config's `settings`, in place of those that a seed or a scenario would have. */

import type { System } from '../../engine/system.ts';
import { addedSystems } from '../../engine/systems/known.ts';
import { preparedFor, prepareSeeds } from '../../engine/systems/of-plan.ts';
import { asSettings, type ChosenValues } from '../../plan/chosen-values.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { type Selection, selectEntries } from '../../scenarios/selection/select.ts';

function listsOf({ listedValues = {}, clusters }: System): Record<string, readonly string[]> {
  const ofClusters = (clusters?.all ?? []).flatMap(({ values }) => Object.entries(values));
  const lists = [...Map.groupBy(ofClusters, ([name]) => name)].map(([name, entries]) => [
    name,
    [...new Set(entries.map(([, value]) => value))],
  ]);
  return { ...Object.fromEntries(lists), ...listedValues };
}

function requireListed(id: string, system: System | undefined, values: ChosenValues): void {
  const lists = system === undefined ? {} : listsOf(system);
  const names = Object.keys(lists);
  for (const [name, value] of Object.entries(values)) {
    const listed = Object.hasOwn(lists, name) ? lists[name] : undefined;
    if (listed === undefined)
      throw new UserError(
        `--setting: ${id} has no setting ${name}`,
        names.length > 0 ? `use one of ${names.join(', ')}` : 'list its values under `settings` in the config',
      );
    if (!listed.includes(value))
      throw new UserError(
        `--setting: the config does not list ${value} for ${name}`,
        `use one of ${listed.join(', ')}, or add it under \`settings\``,
      );
  }
}

/** The source whose plans have these values. It also prepares the clusters that the selected runs need. */
export async function withValues(
  source: ScenarioSource,
  selection: Selection & { readonly values?: ChosenValues },
  seeds: { readonly from: number; readonly to: number },
): Promise<ScenarioSource> {
  const { values } = selection;
  for (const entry of selectEntries(selection, source.list())) {
    const system = addedSystems().find(({ id }) => id === entry.system);
    if (values !== undefined) requireListed(entry.system, system, values);
    if (system === undefined) continue;
    if (values !== undefined) await preparedFor(system, { settings: { ...entry.settings, ...asSettings(values) } });
    else if (entry.variants.includes('swarm')) await prepareSeeds(system, seeds.from, seeds.to);
  }
  return { ...source, plan: (id, variant, seed) => source.plan(id, variant, seed, values) };
}

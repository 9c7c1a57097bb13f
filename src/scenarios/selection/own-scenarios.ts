import { randomId, systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { addedSystem, FIRST_SYSTEM_ID, systemIds, systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { planOfSeed } from '../../engine/systems/generators.ts';
import { inClusterOf, prepareCluster } from '../../engine/systems/of-plan.ts';
import { asSettings, type ChosenValues, valuesText } from '../../plan/chosen-values.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { instructionOf, procedureOf } from '../controls/procedure.ts';
import { expectedIn, toPlan } from '../format/expand.ts';
import { fixedSettingsOf, systemOfScenario } from '../format/named-cluster.ts';
import { replicatedSystem } from '../format/own-defaults.ts';
import type { Scenario } from '../format/schema.ts';
import { RANDOM, type ScenarioEntry, type ScenarioSource } from './scenario-source.ts';
import { readShelf, type Shelf, type Shelved } from './shelf.ts';

/** The scenarios of a shelf, and random plans. `aside`: ours run only when they are named. */
export function ownScenarios({ scenarios, broken }: Shelf = readShelf({}, () => {}), aside = false): ScenarioSource {
  const entries = scenarios.map(({ scenario, own }) => ({
    ...entryOf(scenario),
    ...(own === undefined ? { aside } : { file: own.file }),
  }));
  return {
    broken,
    list: () => [
      ...entries,
      ...systemIds().map((id) => ({
        id: randomId(id),
        system: id,
        ...RANDOM,
        ...(id === addedSystem()?.id && { usual: true }),
      })),
    ],
    expectedIn: (id, variant, profile) => {
      const shelved = scenarios.find(({ scenario }) => scenario.id === id);
      return shelved && expectedIn(shelved.scenario, variant, profile);
    },
    plan: (id, variant, seed, values) => {
      if (variant === 'swarm') return randomPlan(systemOfRandomId(id) ?? systemOf(FIRST_SYSTEM_ID), seed, values);
      const shelved = scenarios.find(({ scenario }) => scenario.id === id);
      if (shelved?.scenario.variants[variant] !== undefined)
        return planOfShelved(withValues(shelved, values), variant, seed);
      throw new UserError(
        `there is no scenario ${id} with a variant ${variant}`,
        'name the folder of its file with --scenarios',
      );
    },
  };
}

function randomPlan(system: System, seed: number, values: ChosenValues | undefined): RunPlan {
  if (values === undefined) return planOfSeed(system, seed);
  const plan = planOfSeed(inClusterOf(system, { settings: asSettings(values) }), seed);
  const others = Object.entries(values).filter(([name]) => plan.cluster.chosen?.[name] === undefined);
  return { ...plan, settings: { ...plan.settings, ...asSettings(Object.fromEntries(others)) } };
}

/** A standard incident that fits the first cluster need not fit another. */
function withValues(shelved: Shelved, values: ChosenValues | undefined): Shelved {
  if (values === undefined) return shelved;
  const scenario = { ...shelved.scenario, settings: { ...shelved.scenario.settings, ...asSettings(values) } };
  const why = shelved.own ? undefined : systemOfScenario(scenario)?.own?.replicated?.unfit[scenario.id];
  if (why === undefined) return { ...shelved, scenario };
  throw new UserError(`${scenario.id} cannot apply with ${valuesText(values)}, because ${why}`, 'name other values');
}

function planOfShelved({ scenario, own, refusal }: Shelved, variant: Variant, seed: number): RunPlan {
  if (refusal !== undefined) throw refusal;
  const plan = toPlan(scenario, variant, seed);
  if (own === undefined || own.rules.length === 0 || plan.alerts === null) return plan;
  return { ...plan, alerts: { ...plan.alerts, files: own.rules } };
}

function entryOf(scenario: Scenario): ScenarioEntry {
  const { id, system, title, severity, covers, recovered, must_reach: mustReach, heals_alone: healsAlone } = scenario;
  const { safe, literal } = scenario.variants;
  const hasSteps = [scenario, safe].some((part) => part?.diagnose?.length || part?.resolve?.length);
  const hasProcedure = hasSteps || replicatedSystem(system) === undefined;
  const variants = (['safe', 'literal'] as const).filter(
    (each): each is Variant => scenario.variants[each] !== undefined,
  );
  return {
    id,
    system,
    title,
    severity,
    variants,
    covers,
    mttrUs: recovered.within,
    mustReach,
    healsAlone: healsAlone !== undefined,
    ...(systemOfScenario(scenario)?.clusters && { settings: fixedSettingsOf(scenario) }),
    ...(safe && hasProcedure && { procedure: procedureOf(scenario) }),
    ...(literal && {
      literal: { title: literal.title ?? title, instruction: instructionOf(scenario), grounds: literal.grounds ?? {} },
    }),
  };
}

/** A plan takes facts from the run without faults, so the clusters that the named scenarios ask for must have made that. */
export async function prepareClustersOf({ scenarios }: Shelf, named: readonly string[] = []): Promise<void> {
  for (const { scenario, own } of scenarios) {
    const isWanted = own && (named.length === 0 || named.includes(scenario.id) || named.includes(own.file));
    const system = isWanted ? systemOfScenario(scenario) : undefined;
    const cluster = system?.clusters?.of({ settings: fixedSettingsOf(scenario) });
    if (cluster !== undefined) await prepareCluster(cluster);
  }
}

/** The work that a policy demands for a commit. Every shard, and their merge, comes to the same. */

import type { AcceptedFailure } from '../../campaign/known-failures/failure-key.ts';
import { hasStrategy, refuseMissingStrategy } from '../../campaign/strategy.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import { refusePlanted } from '../../plan/planted.ts';
import { wipesMemory } from './durability.ts';
import type { GateInputs } from './inputs.ts';
import type { RequiredGroup } from './rules/evidence.ts';
import { gateSeed, requiredGroups, scenarioPlans, searchedSystems, upgradeGroups, withUpgrade } from './runs.ts';

/** Seeds that a gate's number of seeds may reach; the first one leaves room for them. */
const SEEDS_ROOM = 1_000_000;

export interface GateWork extends GateInputs {
  readonly commit: string;
  /** The first seed. */
  readonly from: number;
  readonly required: readonly RequiredGroup[];
  /** The scenarios of the policy that only a store with durability could pass. */
  readonly leftOut: readonly string[];
  /** The plans that need no results: scenarios, upgrades, and runs without faults that have failed. */
  readonly plans: readonly RunPlan[];
  /** The scenarios on the last release, which are only compared. */
  readonly twins: readonly RunPlan[];
  /** The systems that get random faults, and the strategies that they really have. */
  readonly searched: readonly System[];
  readonly strategies: readonly string[];
  /** The ids of all systems that run. */
  readonly systems: ReadonlySet<string>;
  /** Those of the policy, and those of `firedrill.accepted.yaml`. */
  readonly acceptedFailures: readonly AcceptedFailure[];
}

/** Where a policy searches several built-in models, one of them must have the strategy. The others get their default. */
function strategiesOf({ policy, config }: GateInputs, systems: readonly System[]): string[] {
  if (config !== null) return ['swarm'];
  const names = [...new Set(policy.random?.strategies)];
  for (const name of names) {
    const isSearched = systems.some((system) => hasStrategy(name, system));
    for (const system of systems) if (!isSearched || !isBuiltIn(system.id)) refuseMissingStrategy(name, system);
  }
  return names;
}

/** From such a seed on, as many seeds as a config has clusters give each of them one. */
function atStartOfTurns(seed: number): number {
  const cycle = addedSystems().reduce((product, { clusters }) => product * (clusters?.turns.length ?? 1), 1);
  return seed + ((cycle + 1 - (seed % cycle)) % cycle);
}

export function workOf(inputs: GateInputs, commit: string): GateWork {
  const { policy, source, upgrade, config } = inputs;
  const from = atStartOfTurns(gateSeed(commit, SEEDS_ROOM));
  const isLeftOut = ({ scenario, variant }: RequiredGroup): boolean =>
    policy.durability === 'none' && wipesMemory(source.plan(scenario, variant as Variant, from));
  const named = requiredGroups(policy, source);
  const groups = named.filter((group) => !isLeftOut(group));
  const required = scenarioPlans(groups, from, policy.scenarios?.seeds ?? 0, source);
  const { judged, twins } = withUpgrade(required, upgrade, from);
  for (const plan of judged) refusePlanted(plan, `the scenario ${plan.scenario}`);
  const searched =
    policy.random === undefined ? [] : searchedSystems(policy).filter((each) => !each.firstRun?.isFutile);
  const systems = new Set([...judged.map(({ system }) => system), ...searched.map(({ id }) => id)]);
  const withoutFaults = addedSystems()
    .filter(({ id }) => systems.has(id))
    // The run without faults is that of the first release, which need not be the candidate.
    .filter((each) => each !== upgrade?.system || upgrade.to === each.own!.replicated!.release)
    .flatMap(({ firstRun }) => firstRun?.failedPlans ?? []);
  return {
    ...inputs,
    commit,
    from,
    required: [...groups, ...upgradeGroups(upgrade), ...(config?.required ?? [])],
    leftOut: [...new Set(named.filter(isLeftOut).map(({ scenario }) => scenario))],
    plans: [...judged, ...withoutFaults],
    twins,
    searched,
    strategies: strategiesOf(inputs, searched),
    systems,
    acceptedFailures: [...policy.waivers, ...inputs.acceptedFile.entries],
  };
}

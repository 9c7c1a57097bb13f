/** From the system of a config to that of one cluster. Any other system stands for itself. */

import { type ChosenValues, type Naming, valuesIn, valuesText } from '../../plan/chosen-values.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Cluster } from '../clusters.ts';
import type { System } from '../system.ts';

/** Enough to describe a run. To make one, use {@link preparedFor}. */
export const inClusterOf = (system: System, plan: Naming): System => system.clusters?.of(plan)?.system ?? system;

/** Every cluster is one. The deterministic layer, which has the type of a system, knows no promises. */
export interface PreparableCluster extends Cluster<System> {
  prepare(): Promise<void>;
}

/** Makes the cluster's run without faults, once. */
export const prepareCluster = (cluster: Cluster<System>): Promise<void> => (cluster as PreparableCluster).prepare();

export function unlistedCluster(id: string, values: ChosenValues): UserError {
  return new UserError(
    `the plan was made for ${valuesText(values)}, and the config of ${id} no longer lists that`,
    'list those values under `settings` again',
  );
}

export async function preparedFor(system: System, plan: Naming): Promise<System> {
  if (system.clusters === undefined) return system;
  const cluster = system.clusters.of(plan);
  if (cluster === undefined) throw unlistedCluster(system.id, plan.cluster?.chosen ?? valuesIn(plan));
  await prepareCluster(cluster);
  return cluster.system;
}

/** To be awaited before the plans of these seeds are generated. `to` is included. */
export async function prepareSeeds({ clusters }: System, from: number, to = from): Promise<void> {
  if (clusters === undefined) return;
  for (let seed = from; seed <= to && clusters.all.some(({ isPrepared }) => !isPrepared); seed++)
    await prepareCluster(clusters.ofSeed(seed));
}

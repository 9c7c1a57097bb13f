/** A config whose key `cluster` reads some of its settings describes one cluster for each combination of their values. */

import type { ChosenValues, Naming } from '../plan/chosen-values.ts';

export interface Cluster<Each> {
  /** As in `voters=5`. */
  readonly name: string;
  readonly values: ChosenValues;
  /** Until `prepareCluster` has ended, it only describes its hosts and programs, and generates no plans. */
  readonly system: Each;
  readonly isPrepared: boolean;
}

export interface Clusters<Each> {
  /** The first has the first value of each setting. */
  readonly all: readonly Cluster<Each>[];
  /** The order in which a search takes them. A value that is listed twice has two turns. */
  readonly turns: readonly Cluster<Each>[];
  ofSeed(seed: number): Cluster<Each>;
  /** Undefined if the config no longer lists the plan's values. */
  of(plan: Naming): Cluster<Each> | undefined;
}

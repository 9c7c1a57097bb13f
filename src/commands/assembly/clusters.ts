/**
 * The system of a config with several clusters. Each cluster is a system of its own, and this one passes each seed and each
 * plan on to it. For anything else it is the first cluster.
 */

import { hash } from 'node:crypto';
import type { Clusters } from '../../engine/clusters.ts';
import type { FilesRead, Generator, System } from '../../engine/system.ts';
import { planOfSeed, strategyOfSeed } from '../../engine/systems/generators.ts';
import { lend } from '../../engine/systems/known.ts';
import { inClusterOf, type PreparableCluster } from '../../engine/systems/of-plan.ts';
import { type ChosenValues, type Naming, valuesIn, valuesText } from '../../plan/chosen-values.ts';
import { broken, firstItem, itemAt } from '../../sim/invariant.ts';
import { stream } from '../../sim/random.ts';
import { type ClusterDefinition, clusterWith, inCluster } from '../../system/definition/clusters.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';

export interface Preparation {
  /** Checks a definition and finds its programs, without any run. */
  outline(definition: SystemDefinition): Promise<System>;
  /** Absent where no command will generate a plan, so that the outline is enough. */
  whole?(definition: SystemDefinition): Promise<System>;
  /** Whether to prepare all clusters at once, and not each when a run needs it. */
  readonly isEager: boolean;
}

class LazyCluster implements PreparableCluster {
  readonly name: string;
  readonly values: ChosenValues;
  isPrepared = false;
  private current: System | undefined;
  private preparing: Promise<void> | undefined;
  private readonly definition: SystemDefinition;
  private readonly how: Preparation;
  private readonly clusters: () => Clusters<System>;

  constructor({ values, definition }: ClusterDefinition, how: Preparation, clusters: () => Clusters<System>) {
    this.name = valuesText(values);
    this.values = values;
    this.definition = definition;
    this.how = how;
    this.clusters = clusters;
  }

  get system(): System {
    return this.current ?? broken('a cluster is used before it has an outline');
  }

  outline(): Promise<void> {
    return this.how.whole === undefined ? this.prepare() : this.become(this.how.outline);
  }

  prepare(): Promise<void> {
    this.preparing ??= this.become(this.how.whole ?? this.how.outline).then(() => void (this.isPrepared = true));
    return this.preparing;
  }

  private async become(make: Preparation['outline']): Promise<void> {
    try {
      this.current = { ...(await make(this.definition)), clusters: this.clusters() };
    } catch (error) {
      throw inCluster(error, this.values);
    } finally {
      // The preparation has lent a system that knows no other cluster.
      if (this.current !== undefined) lend(this.current);
    }
  }
}

/**
 * Seeds take turns, from seed 1 on. Later cycles are shuffled, because strategies and shards take turns over the seeds too,
 * and a cluster must meet all of them.
 */
function turnOf<Each>(turns: readonly Each[], seed: number): Each {
  const place = seed + turns.length - 1;
  const cycle = Math.floor(place / turns.length);
  return itemAt(cycle === 1 ? turns : stream(cycle, 'clusters').shuffle(turns), place % turns.length);
}

function plannerOfSeed(clusters: Clusters<System>, seed: number): System {
  const { isPrepared, system } = clusters.ofSeed(seed);
  return isPrepared ? system : broken('a seed gets a plan before its cluster is prepared');
}

/** A cluster that lacks a strategy gives its seeds the default one, and their rows say so. */
function generatorsOf(first: System, clusters: Clusters<System>): Generator[] {
  return (first.generators ?? []).map(({ name, ...generator }) => ({
    ...generator,
    name,
    draw(seed) {
      const system = plannerOfSeed(clusters, seed);
      return system.generators?.find((each) => each.name === name)?.draw(seed) ?? planOfSeed(system, seed);
    },
    strategyOf: (seed) => strategyOfSeed(clusters.ofSeed(seed).system, name, seed),
  }));
}

/** An attestation must notice a change in any cluster. */
function ownOf(own: NonNullable<System['own']>, { all }: Clusters<System>): NonNullable<System['own']> {
  const owns = (): (typeof own)[] => all.flatMap(({ system }) => system.own ?? []);
  return {
    ...own,
    digests(release) {
      const entries = owns().flatMap((each) => Object.entries(each.digests(release)));
      const byKey = [...Map.groupBy(entries, ([key]) => key)].map(([key, found]) => {
        const digests = [...new Set(found.map(([, digest]) => digest))];
        return [key, digests.length === 1 ? digests[0] : `sha256:${hash('sha256', digests.join())}`];
      });
      return Object.fromEntries(byKey);
    },
    filesRead(release, also) {
      const files: FilesRead = {};
      for (const each of owns())
        for (const [host, read] of Object.entries(each.filesRead(release, also)))
          files[host] = { ...read, ...files[host] };
      return files;
    },
  };
}

function dispatching(clusters: Clusters<System>): System {
  const { system: first } = firstItem(clusters.all);
  const { own } = first;
  const of = (plan: Naming): System => inClusterOf(first, plan);
  return {
    ...first,
    ...(own && { own: ownOf(own, clusters) }),
    draw: (seed) => plannerOfSeed(clusters, seed).draw(seed),
    generators: generatorsOf(first, clusters),
    hosts: (plan) => of(plan).hosts(plan),
    build: (engine, options) => of(engine.plan).build(engine, options),
    launches: (plan) => of(plan).launches?.(plan) ?? [],
    invariants: (plan) => of(plan).invariants?.(plan) ?? {},
    scripts: () => clusters.all.flatMap(({ system }) => system.scripts?.() ?? []),
  };
}

export async function systemOfClusters(definitions: readonly ClusterDefinition[], how: Preparation): Promise<System> {
  const byName = new Map<string, LazyCluster>();
  const turns = definitions.map((each) =>
    byName.getOrInsertComputed(valuesText(each.values), () => new LazyCluster(each, how, () => clusters)),
  );
  const all = [...byName.values()];
  const clusters: Clusters<System> = {
    all,
    turns,
    ofSeed: (seed) => turnOf(turns, seed),
    of: (plan) => clusterWith(all, valuesIn(plan)),
  };
  // An error in the config of any cluster is reported before the first run.
  for (const cluster of all.slice(1)) await cluster.outline();
  for (const cluster of how.isEager ? all : all.slice(0, 1)) await cluster.prepare();
  const system = dispatching(clusters);
  lend(system);
  return system;
}

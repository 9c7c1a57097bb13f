/** A search has one lane for each cluster of its system. Each lane has its own seeds, sources and targets. */

import type { Deriver } from '../../engine/deriver.ts';
import type { System } from '../../engine/system.ts';
import { prepareCluster } from '../../engine/systems/of-plan.ts';
import { Targets } from '../../faults/search/targets.ts';
import { OF_FAILED_BASELINES } from '../../faults/search/weights.ts';
import { UserError } from '../../plan/user-error.ts';
import type { CampaignOrder, Slot } from '../order.ts';
import { Scheduler } from './scheduler.ts';

export interface ClusterSources {
  /** As in `voters=5`. It is '' for the only lane of a system. */
  readonly name: string;
  hasSeed(seed: number): boolean;
  /** Undefined until `prepare` has ended. */
  derivers(): readonly Deriver[] | undefined;
  prepare(): Promise<void>;
}

/** The derivers of a system with one cluster, or those of each cluster in the order of their turns. */
export type Sources = readonly Deriver[] | { readonly turns: readonly ClusterSources[] };

export const onlySources = (derivers: readonly Deriver[]): ClusterSources => ({
  name: '',
  hasSeed: () => true,
  derivers: () => derivers,
  prepare: async () => {},
});

/** Commands repeat the failed run without faults of the first cluster. For any other, it is a run of the search. */
function failedBaselines({ firstRun }: System): Deriver[] {
  const left = [...(firstRun?.failedPlans ?? [])];
  const derive = (): ReturnType<Deriver['derive']> => left.shift() ?? null;
  return left.length === 0 ? [] : [{ kind: 'baseline', share: OF_FAILED_BASELINES, needsNoResults: true, derive }];
}

/** Each lane first tries its sources in their order. If the lanes begin at different ones, a short search has them all. */
function rotated(derivers: readonly Deriver[], share: number): Deriver[] {
  const start = Math.floor(share * derivers.length);
  return [...derivers.slice(start), ...derivers.slice(0, start)];
}

export function sourcesOf(system: System, deriversOf: (system: System) => readonly Deriver[]): Sources {
  const { clusters } = system;
  if (clusters === undefined) return deriversOf(system);
  const sources = clusters.all.map(
    (cluster, place): ClusterSources => ({
      name: cluster.name,
      hasSeed: (seed) => clusters.ofSeed(seed) === cluster,
      prepare: () => prepareCluster(cluster),
      derivers() {
        if (!cluster.isPrepared) return undefined;
        if (place === 0) return deriversOf(cluster.system);
        const { isFutile, noWork = '', remedy = '' } = cluster.system.firstRun ?? {};
        if (isFutile) throw new UserError(`with ${cluster.name}: ${noWork}`, remedy);
        return [
          ...failedBaselines(cluster.system),
          ...rotated(deriversOf(cluster.system), place / clusters.all.length),
        ];
      },
    }),
  );
  return { turns: clusters.turns.flatMap((cluster) => sources.filter(({ name }) => name === cluster.name)) };
}

export class Lane {
  readonly sources: ClusterSources;
  readonly targets: Targets;
  readonly reached = new Set<string>();
  /** How many runs it has had, and how many of them belong to seeds. */
  count = 0;
  seeds = 0;
  /** The derivers that may still add runs before its next seed. */
  due: readonly Deriver[] = [];
  /** After the last seed, a deriver without a limit gives up only when it has learned from every run. */
  needsAll = false;
  hasOpened = false;
  private readonly order: CampaignOrder;
  /** Its seeds before this place of the order have been taken. */
  private place = 0;
  private begun: { readonly derivers: readonly Deriver[]; readonly scheduler: Scheduler } | undefined;

  constructor(sources: ClusterSources, order: CampaignOrder) {
    this.sources = sources;
    this.order = order;
    this.targets = new Targets(order.shard);
  }

  /** Undefined until its cluster is prepared. */
  get work(): typeof this.begun {
    const derivers = this.begun === undefined ? this.sources.derivers() : undefined;
    if (derivers !== undefined) this.begun = { derivers, scheduler: new Scheduler(derivers) };
    return this.begun;
  }

  /** The place of its next seed in the order, or the order's length if it has none. */
  get nextPlace(): number {
    const { order, sources } = this;
    while (this.place < order.total && !sources.hasSeed(order.slot(this.place).seed)) this.place++;
    return this.place;
  }

  get hasSeeds(): boolean {
    return this.nextPlace < this.order.total;
  }

  get isDone(): boolean {
    return !this.hasSeeds && this.due.length === 0;
  }

  takeSeed(): Slot {
    const slot = this.order.slot(this.nextPlace);
    this.place++;
    this.seeds++;
    return slot;
  }
}

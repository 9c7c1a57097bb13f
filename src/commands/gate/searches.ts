/** A gate's runs with random faults. Its searches recall no campaign, do not branch, and go around no failure. */

import { CampaignOrder, type Slot } from '../../campaign/order.ts';
import { deriversOfStrategy } from '../../campaign/search/derivers.ts';
import { sourcesOf } from '../../campaign/search/lanes.ts';
import { runSearch } from '../../campaign/search/loop.ts';
import { Search } from '../../campaign/search/search.ts';
import { windowFor } from '../../campaign/search/window.ts';
import { DEFAULT_STRATEGY, strategyOf } from '../../campaign/strategy.ts';
import { randomId } from '../../cluster/registry/random-id.ts';
import type { Deriver } from '../../engine/deriver.ts';
import type { System } from '../../engine/system.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { type Shard, shareOfShard } from '../../plan/shard.ts';
import { countsAsTried } from '../../plan/tried.ts';
import { SEED_MAX } from '../../scenarios/selection/select.ts';
import { runFurtherSeeds } from './further-seeds.ts';
import type { GatePolicy } from './policy/policy.ts';
import { FIRST_PLACE } from './records.ts';
import type { Ended, RunStream } from './stream.ts';
import type { GateWork } from './work.ts';

type RandomRuns = NonNullable<GatePolicy['random']>;

/** A search for a time runs so many seeds however long they take. By then each source of a cluster has begun. */
export const TIMED_SEEDS_MIN = 8;
/** A search begins with seeds, so a shard with fewer runs would hardly get to a crash point. */
const SHARD_RUNS_MIN = 12;
/** The strategy `crash-points` derives runs only after its last seed. Its seeds get this share of a number of runs. */
const CRASH_SEEDS_SHARE = 1 / 4;
/** Each seed brings derived runs with it. This is on the low side, so that the default window is too. */
const RUNS_PER_SEED = 2;

/** Canaries need plans that have passed. By default, three of four runs may end in an accepted failure instead. */
const RUNS_PER_PASS_MAX = 5;

function runsOfShard({ runs }: RandomRuns, shard: Shard): number | undefined {
  return runs && Math.max(shareOfShard(runs, shard), Math.min(runs, SHARD_RUNS_MIN));
}

/** The runs or seeds of one search in a shard. It is 0 for a search that ends with its time. */
export const sizeOfShard = (random: RandomRuns, shard: Shard): number =>
  runsOfShard(random, shard) ?? shareOfShard(random.seeds ?? 0, shard);

export function windowOf(random: RandomRuns, shards: number): number {
  return random.window ?? windowFor((random.runs ?? RUNS_PER_SEED * (random.seeds ?? 0)) / shards);
}

export interface SearchSetting {
  readonly work: Pick<GateWork, 'policy' | 'from' | 'searched' | 'config' | 'plans'>;
  readonly shard: Shard;
  readonly stream: RunStream;
  /** Whether the `time` of the policy is over. */
  isLate(): boolean;
  /** Hears of the runs that the size of the search counts. */
  onCounted(result: RunResult): void;
}

function plansOf({ config }: SearchSetting['work'], system: System, strategy: string): (seed: number) => RunPlan {
  return config?.planOf ?? strategyOf(strategy, { system });
}

export function searchOf(work: SearchSetting['work'], shard: Shard, system: System, strategy: string): Search {
  const random = work.policy.random!;
  const runsMax = runsOfShard(random, shard);
  const deriversOf = (each: System): Deriver[] =>
    strategy === DEFAULT_STRATEGY ? (each.derivers?.() ?? []) : deriversOfStrategy(each, strategy);
  const needsLastSeed = runsMax !== undefined && strategy === CRASH_POINTS && deriversOf(system).length > 0;
  const seeds = random.seeds ?? (needsLastSeed ? Math.ceil(runsMax * CRASH_SEEDS_SHARE) * shard.count : SEED_MAX);
  const order = new CampaignOrder(
    [{ scenario: randomId(system.id), variant: 'swarm' }],
    work.from,
    work.from + seeds - 1,
    shard,
  );
  return new Search(order, plansOf(work, system, strategy), sourcesOf(system, deriversOf), {
    window: windowOf(random, shard.count),
    runsMax,
    goesAround: false,
  });
}

/** One strategy on one system. */
export class GateSearch {
  readonly system: System;
  readonly search: Search;
  /** Seeds that ran because accepted failures had cut others short. */
  further = 0;
  private readonly setting: SearchSetting;
  private readonly planOf: (seed: number) => RunPlan;
  private readonly placeOf: (index: number) => number;
  /** The first runs by their indexes, for the canaries. Null stands for one that has not passed. */
  private readonly passes: (RunPlan | null)[] = [];
  private change = Promise.withResolvers<void>();
  private hasEnded = false;
  private cutShort = 0;
  /** The runs of any source, and those of them that have ended in a known failure. */
  private readonly counted = { runs: 0, known: 0 };

  constructor(setting: SearchSetting, system: System, strategy: string, placeOf: (index: number) => number) {
    this.setting = setting;
    this.system = system;
    this.placeOf = placeOf;
    this.planOf = plansOf(setting.work, system, strategy);
    this.search = searchOf(setting.work, setting.shard, system, strategy);
  }

  async run(): Promise<void> {
    const { stream, isLate, work } = this.setting;
    const isTimed = work.policy.random!.time !== undefined;
    await runSearch(this.search, {
      // A run that waits for a worker would still begin after the time is over.
      width: () => (isTimed ? 1 : 2) * stream.workers,
      run: ([slot]) => this.runSlot(slot!),
      runAhead: ({ seed }) => stream.runAhead(this.planOf(seed)),
      hasIdleWorker: () => stream.idleWorkers > 0,
      isOver: () => isLate() && this.search.seeds >= TIMED_SEEDS_MIN,
    });
    this.hasEnded = true;
    this.change.resolve();
    await this.replaceCutShort();
  }

  /** Waits for the run at an index. Null if it has not passed, and undefined if the search has ended before it. */
  async passedAt(index: number): Promise<RunPlan | null | undefined> {
    while (this.passes[index] === undefined && !this.hasEnded) await this.change.promise;
    return this.passes[index];
  }

  private async runSlot(slot: Slot): Promise<void> {
    const { stream, work, onCounted } = this.setting;
    const ended = await stream.settle(this.search.planOf(slot), work.plans.length + this.placeOf(slot.index));
    const { result, isAccepted } = ended;
    this.search.report(slot, { ...result, isAccepted });
    if (slot.derived === undefined && isCutShort(ended)) this.cutShort++;
    this.counted.runs++;
    if (ended.known !== undefined) this.counted.known++;
    if (slot.derived === undefined || work.policy.random!.runs !== undefined) onCounted(result);
    if (slot.index >= RUNS_PER_PASS_MAX * (work.policy.canaries?.seeds_max ?? 0)) return;
    this.passes[slot.index] = result.verdict === 'passed' ? result.plan : null;
    this.change.resolve();
    this.change = Promise.withResolvers();
  }

  /** Only a policy with a number of seeds or runs has such a number to keep up. */
  private async replaceCutShort(): Promise<void> {
    const { stream, work, shard } = this.setting;
    const { seeds, runs } = work.policy.random!;
    if ((seeds ?? runs) === undefined || isBuiltIn(this.system.id)) return;
    const isOfSeeds = seeds !== undefined;
    const isLacking = isOfSeeds ? isCutShort : ({ known }: Ended): boolean => known !== undefined;
    const settleSeed = (at: number): Promise<Ended> => {
      const seed = (work.from + at * shard.count + shard.index) % SEED_MAX;
      return stream.settle(this.planOf(seed), FIRST_PLACE.furtherSeeds + this.placeOf(at));
    };
    const tally = {
      seeds: isOfSeeds ? this.search.seeds : this.counted.runs,
      cutShort: isOfSeeds ? this.cutShort : this.counted.known,
      acceptedMax: work.policy.waived_max,
      isShard: shard.count > 1,
    };
    this.further = await runFurtherSeeds(
      tally,
      async (places) => (await Promise.all(places.map(settleSeed))).filter(isLacking).length,
    );
  }
}

/** Whether an accepted failure has ended the run before its data was read back, or is known only by a witness. */
const isCutShort = ({ result, isAccepted, known }: Ended): boolean =>
  isAccepted && !countsAsTried({ ...result, isAccepted, known });

export function searchesOf(setting: SearchSetting): GateSearch[] {
  const { work, shard } = setting;
  // A configuration is tried with plans of the plain generator: only that one draws for any number of replicas.
  const strategies = work.config === null ? (work.policy.random?.strategies ?? []) : ['swarm'];
  const pairs = strategies.flatMap((strategy) => work.searched.map((system) => ({ strategy, system })));
  return pairs.map(({ strategy, system }, at) => {
    const placeOf = (index: number): number => (index * shard.count + shard.index) * pairs.length + at;
    return new GateSearch(setting, system, strategy, placeOf);
  });
}

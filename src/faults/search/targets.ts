/** A target is something that a search wants its runs to get to: a crash point, levels of a round that meet, or a coverage point. */

import { pointsOf } from '../../plan/crash-points.ts';
import { nameOfFact } from '../../plan/facts/names.ts';
import { triedMessagesOf } from '../../plan/message-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { stepKey } from '../../plan/rare-steps.ts';
import { triedRequestsOf } from '../../plan/requests.ts';
import type { RunResult } from '../../plan/result.ts';
import { combinationsOf, roundsIn } from '../../plan/rounds.ts';
import { isInShard, type Shard, WHOLE } from '../../plan/shard.ts';
import { sleepsOf } from '../../plan/sleeps.ts';
import { countsAsTried, type JudgedFacts } from '../../plan/tried.ts';
import { stream } from '../../sim/random.ts';
import { FAULT_EPISODE, isCoveragePoint } from '../rare-points.ts';

/** A circumstance is a crash point together with what came before it, such as a kill. */
export const SORTS = [
  'crash point',
  'circumstance',
  'mark',
  'pair of marks',
  'levels',
  'sleep',
  'request',
  'message point',
  'rare step',
] as const;
export type Sort = (typeof SORTS)[number];

/** Plans and databases hold the table, so no sort may grow without end. */
const TARGETS_MAX = 20_000;
const RUNS_KEPT = 64;
/** A target that no run of so many campaigns has reached is no longer in the program. */
const CAMPAIGNS_KEPT = 7;
/** A run that passes a crash point so often can try most faults of its site. */
const USEFUL_PASSES = 8;

/** A run that can be repeated to get to its targets. */
export interface Run {
  plan(): RunPlan;
  readonly cost: number;
  /** How many branches lie between it and a seed. */
  readonly depth: number;
  /** How often it has passed each of its targets. */
  readonly passed: ReadonlyMap<string, number>;
}

export class Target {
  readonly key: string;
  /** Over all campaigns, and the number of campaigns since the last one that has reached it. */
  tries = 0;
  age = 0;
  /** In this search: the runs that have reached it, their passes, and the runs that were made for it in vain. */
  runs = 0;
  passes = 0;
  misses = 0;
  isTriedNow = false;
  run: Run | undefined;
  private leastCost = Infinity;

  constructor(key: string) {
    this.key = key;
  }

  /** A newer run has other data, so it takes the place of the cheapest one unless it costs twice as much. */
  reach(passes: number, run?: Run): this {
    this.runs++;
    this.passes += passes;
    this.age = 0;
    if (run === undefined) return this;
    const cost = run.cost / Math.min(passes, USEFUL_PASSES);
    if (this.misses > 0 || cost <= 2 * this.leastCost) this.run = run;
    this.leastCost = Math.min(cost, this.leastCost);
    return this;
  }

  try(count = 1): this {
    this.tries += count;
    this.isTriedNow = true;
    return this;
  }
}

/** What a campaign hands on to the next, for each sort and cluster. */
export type Memory = Partial<Record<string, SortMemory>>;

interface SortMemory {
  readonly targets: readonly (readonly [key: string, tries: number, age: number])[];
  readonly runs: readonly { plan: RunPlan; depth: number; passed: readonly (readonly [string, number])[] }[];
}

export const isKeyOfShard = (key: string, shard: Shard): boolean =>
  isInShard(stream(0, key).int(0, shard.count - 1), shard);

/** The one table of a search. Its sources enter what runs have reached, and go for what has been tried least. */
export class Targets {
  private readonly sorts = new Map(
    SORTS.map((sort) => [sort, { byKey: new Map<string, Target>(), all: [] as Target[] }]),
  );

  readonly shard: Shard;
  private readonly owned = new Map<string, boolean>();

  constructor(shard = WHOLE) {
    this.shard = shard;
  }

  /** Shards divide targets by their keys. One that has none left takes the rest, which the others may never have reached. */
  ownFirst(targets: readonly Target[]): readonly Target[] {
    if (this.shard.count === 1) return targets;
    const own = targets.filter(({ key }) => this.isOwn(key));
    return own.length > 0 ? own : targets;
  }

  isOwn(key: string): boolean {
    const { shard, owned } = this;
    if (shard.count === 1) return true;
    if (!owned.has(key)) owned.set(key, isKeyOfShard(key, shard));
    return owned.get(key)!;
  }

  find(sort: Sort, key: string): Target | undefined {
    return this.sorts.get(sort)!.byKey.get(key);
  }

  all(sort: Sort): readonly Target[] {
    return this.sorts.get(sort)!.all;
  }

  get(sort: Sort, key: string): Target {
    const { byKey, all } = this.sorts.get(sort)!;
    const target = byKey.get(key) ?? new Target(key);
    if (byKey.size < TARGETS_MAX && byKey.set(key, target).size > all.length) all.push(target);
    return target;
  }

  memory(sort: Sort): SortMemory {
    const kept = rarestFirst(this.all(sort).filter(({ age }) => age < CAMPAIGNS_KEPT));
    const byRun = [...Map.groupBy(kept, ({ run }) => run)].filter(([run]) => run !== undefined).slice(0, RUNS_KEPT);
    return {
      targets: kept.map(({ key, tries, age }) => [key, tries, age]),
      runs: byRun.map(([run, targets]) => ({
        plan: run!.plan(),
        depth: run!.depth,
        passed: targets.map(({ key }) => [key, run!.passed.get(key) ?? 1]),
      })),
    };
  }

  /** With a new build a kept plan may take another way, so any run of this search takes its place. */
  recall(sort: Sort, { targets, runs }: SortMemory): void {
    for (const [key, tries, age] of targets) Object.assign(this.get(sort, key), { tries, age: age + 1 });
    for (const { plan, depth, passed } of runs) {
      const run = { plan: () => plan, cost: Infinity, depth, passed: new Map(passed) };
      for (const [key] of passed) this.get(sort, key).run = run;
    }
  }
}

/** Those with the fewest tries come first, and among them those that runs seldom pass. */
export function rarestFirst(targets: readonly Target[]): Target[] {
  return targets.toSorted((one, other) => one.tries - other.tries || one.passes - other.passes);
}

/** The crash points that a run has tried, the overlaps and pairs of levels that it has had, and the coverage points that it has met. */
export function targetsOf(run: JudgedFacts & Pick<RunResult, 'reached'>): string[] {
  const { passed, tried } = pointsOf(run);
  const marks = run.reached.map(([mark]) => mark);
  const met = (run.facts?.stepFaults ?? []).filter(({ outcome }) => outcome === 'met');
  return [
    ...[...tried.keys()].filter((key) => passed.has(key)),
    ...(countsAsTried(run) ? (run.facts?.overlaps ?? []).map((each) => nameOfFact('overlaps', each)) : []),
    ...(countsAsTried(run) ? roundsIn(run, 'rounds').flatMap((keys) => combinationsOf(keys, 2)) : []),
    ...[...sleepsOf(run), ...triedMessagesOf(run), ...triedRequestsOf(run)].map(([key]) => key),
    ...(countsAsTried(run) ? met.map(({ reaction, place }) => stepKey(reaction, place)) : []),
    ...marks.filter((mark) => isCoveragePoint(mark) && mark !== FAULT_EPISODE),
  ];
}

import type { RunPlan } from '../plan/plan.ts';
import { type Shard, shareOfShard, WHOLE } from '../plan/shard.ts';

/** One kind of run of a campaign; each seed is run with each of them. */
export interface CampaignCase {
  readonly scenario: string;
  readonly variant: RunPlan['variant'];
}

/** The source of the runs that are not derived from others. */
export const SEED = 'seed';

/** The run that stands at one index of a campaign. */
export interface Slot extends CampaignCase {
  readonly index: number;
  readonly seed: number;
  /** Of a run that the search has derived from others. Its seed does not give its plan. */
  readonly derived?: { readonly kind: string; readonly strategy: string; readonly plan: RunPlan };
}

/** Seeds of one case that follow each other before the next case has its turn. */
const BLOCK_SEEDS = 16;

const SEEDS_OF_RANGE_MAX = 1_000_000_000;

/**
 * The order of a campaign's seeds. The cases take turns, so that a campaign that ends with its time has treated them alike.
 */
export class CampaignOrder {
  readonly total: number;
  readonly shard: Shard;
  /** It has so many seeds that a time or a number of runs must end it. */
  readonly isEndless: boolean;
  private readonly cases: readonly CampaignCase[];
  private readonly seedFrom: number;
  private readonly seedCount: number;

  /** `seedTo` is included. The shards take turns over the seeds. */
  constructor(cases: readonly CampaignCase[], seedFrom: number, seedTo: number, shard = WHOLE) {
    this.shard = shard;
    this.isEndless = seedTo - seedFrom >= SEEDS_OF_RANGE_MAX;
    this.cases = cases;
    this.seedFrom = seedFrom + shard.index;
    this.seedCount = shareOfShard(seedTo - seedFrom + 1, shard);
    this.total = this.seedCount * cases.length;
  }

  slot(index: number): Slot {
    const block = Math.floor(index / (BLOCK_SEEDS * this.cases.length));
    const before = block * BLOCK_SEEDS;
    const rest = index - before * this.cases.length;
    const width = Math.min(BLOCK_SEEDS, this.seedCount - before);
    const { scenario, variant } = this.cases[Math.floor(rest / width)]!;
    return { index, scenario, variant, seed: (this.seedFrom + (before + (rest % width)) * this.shard.count) >>> 0 };
  }
}

/** Slots in groups that one range can express: consecutive seeds of one case, or consecutive derived runs. */
export function rangesOf(slots: readonly Slot[]): Slot[][] {
  const ranges: Slot[][] = [];
  let open: Slot[] = [];
  for (const slot of slots) {
    const last = open.at(-1);
    const follows =
      last !== undefined &&
      slot.index === last.index + 1 &&
      slot.derived?.kind === last.derived?.kind &&
      (slot.derived !== undefined || slot.seed === last.seed + 1) &&
      slot.scenario === last.scenario &&
      slot.variant === last.variant;
    if (!follows) ranges.push((open = []));
    open.push(slot);
  }
  return ranges;
}

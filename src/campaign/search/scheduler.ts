import type { Deriver } from '../../engine/deriver.ts';
import { GAIN_MAX, REPEAT_FACTOR, SEED_WEIGHT } from '../../faults/search/weights.ts';
import { SEED } from '../order.ts';

/** What a run still counts for in the recent yield of its source, after each further run. */
const FADING = 3 / 4;
/** The first run of a search reaches hundreds of new targets, which says nothing about its source. */
const NEW_TARGETS_MAX = 16;
/** A run is charged at least this share of an average seed. Otherwise runs that end at once would have no end. */
const COST_MIN = 1 / 4;

interface Account {
  readonly weight: number;
  /** The sum of its runs' costs, each divided by the weight that the source had then. */
  used: number;
  runs: number;
  cost: number;
  /** The same, with the surcharges for repeated failures. */
  charged: number;
  underWay: number;
  recentTargets: number;
  recentCost: number;
  /** It has not begun, or had no plan when it was last asked. It saves nothing up meanwhile. */
  isResting: boolean;
}

const yieldOf = ({ recentTargets, recentCost }: Account): number => recentTargets / (recentCost || 1);

/** Says which source runs next: the one with the least cost for its weight. */
export class Scheduler {
  private readonly accounts = new Map<string, Account>();
  private readonly seeds: Account;

  constructor(derivers: readonly Deriver[]) {
    this.seeds = this.open(SEED, SEED_WEIGHT);
    for (const { kind, share } of derivers) this.open(kind, share.weight);
  }

  /** Undefined if the seeds come before all of these. */
  choose(derivers: readonly Deriver[]): Deriver | undefined {
    for (const deriver of derivers) this.wake(deriver);
    const ready = derivers.filter(({ needsNoResults }) => needsNoResults);
    // However small its weight, each of these finds bugs that no other source does, so a short search has them all.
    const unused = ready.find(({ kind }) => this.accounts.get(kind)!.runs + this.accounts.get(kind)!.underWay === 0);
    if (unused !== undefined) return unused;
    if (this.seeds.runs > 0) return this.leastUsed(derivers, (account) => this.usageOf(account));
    // No cost is known yet, so each run counts the same.
    return this.leastUsed(ready, ({ underWay, weight }) => underWay / weight);
  }

  begin(source: string): void {
    this.accounts.get(source)!.underWay++;
  }

  rest(source: string): void {
    this.accounts.get(source)!.isResting = true;
  }

  charge(source: string, runCost: number, newTargets: number, isRepeat: boolean): void {
    const account = this.accounts.get(source)!;
    const cost = Math.max(1, runCost, COST_MIN * this.seedCost);
    const charged = isRepeat ? REPEAT_FACTOR * cost : cost;
    account.used += charged / this.weightOf(account);
    account.charged += charged;
    account.underWay--;
    account.runs++;
    account.cost += cost;
    account.recentTargets = FADING * account.recentTargets + Math.min(newTargets, NEW_TARGETS_MAX);
    account.recentCost = FADING * account.recentCost + cost;
  }

  private leastUsed(derivers: readonly Deriver[], measure: (account: Account) => number): Deriver | undefined {
    const usageOf = ({ kind }: Deriver): number => measure(this.accounts.get(kind)!);
    const [least] = derivers.toSorted((one, other) => usageOf(one) - usageOf(other));
    return least && usageOf(least) < measure(this.seeds) ? least : undefined;
  }

  private open(source: string, weight: number): Account {
    const counts = { used: 0, runs: 0, cost: 0, charged: 0, underWay: 0, recentTargets: 0, recentCost: 0 };
    this.accounts.set(source, { weight, isResting: true, ...counts });
    return this.accounts.get(source)!;
  }

  /** A source that has rested has a claim only for the seeds since its last turn. */
  private wake({ kind, share }: Deriver): void {
    const { seeds } = this;
    const account = this.accounts.get(kind)!;
    if (!account.isResting || share.weight === Infinity) return;
    const claim = (share.every * this.usualChargeOf(seeds)) / this.weightOf(seeds);
    account.used += Math.max(0, this.usageOf(seeds) - claim - this.usageOf(account));
    account.isResting = false;
  }

  /** The runs that are under way count with the usual charge of their source. */
  private usageOf(account: Account): number {
    return account.used + (account.underWay * this.usualChargeOf(account)) / this.weightOf(account);
  }

  private usualChargeOf({ charged, runs }: Account): number {
    return runs > 0 ? charged / runs : this.seedCost;
  }

  private get seedCost(): number {
    return this.seeds.cost / (this.seeds.runs || 1);
  }

  private weightOf(account: Account): number {
    // The yields fade for ever, so one new target for a hundred seeds is the least that earns the whole gain.
    const best = Math.max(...Array.from(this.accounts.values(), yieldOf), 1 / (100 * this.seedCost || 1));
    return account.weight * (1 + ((GAIN_MAX - 1) * yieldOf(account)) / best);
  }
}

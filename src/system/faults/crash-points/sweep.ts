/** Chooses the crash points of one `host.crash-points` fault while its plan runs. */

import { keyDuring, type PointFault } from '../../../plan/crash-points.ts';
import type { CrashTablePlan } from '../../../plan/plan.ts';
import { mixString } from '../../../sim/mix.ts';
import type { Stream } from '../../../sim/random.ts';

/** A crash point that a host is passing. */
export interface Offer {
  readonly point: string;
  readonly fault: PointFault;
  readonly stretch: Stretch;
}

/** The time of a host since its last hit, or since an action began on it. */
export interface Stretch {
  /** The fault of that hit, the name of that action, or '' at first. */
  readonly circumstance: string;
  /** How often the host has passed each crash point in it. */
  readonly passes: Map<string, number>;
}

export interface SweepOptions {
  readonly hits: number;
  /** A hit comes before the host has passed about so many different crash points. */
  readonly within: number;
  /** The names of its faults begin so. */
  readonly only: string;
}

/** After these faults the page cache may hold what the disk lacks, which only a power loss shows. */
const LEAVES_CACHE = /^(kill|error|full)/;
const POWER_LOSS_WEIGHT = 3;
/** With a table, most hits are kept for the open points. */
const REVISITS_MAX = 8;
/** An open point is hit within this share of its usual passes, because the hits before it shorten the work. */
const EARLY_SHARE = 1 / 8;
const WEIGHT_MAX = 4;
/** Enough for a recovery and the first writes after it. */
const SYNCS_BETWEEN_MAX = 16;

const isBeforeSync = ({ fault }: Offer): boolean => fault === 'power-before';

export class Sweep {
  private readonly options: SweepOptions;
  readonly draw: Stream;
  private readonly table: CrashTablePlan | undefined;
  /** The hits of this run, by the keys of the table. */
  private readonly tried = new Map<string, number>();
  /** In how many stretches each point was passed. */
  private readonly stretches = new Map<string, number>();
  /** How much weight each stretch lets pass before its hit. */
  private readonly gaps = new WeakMap<Stretch, number>();
  /** By host: the syncs until the power loss that follows an unfinished sync. */
  private readonly syncsLeft = new Map<number, number>();
  private hits = 0;
  private revisits = 0;

  constructor(options: SweepOptions, draw: Stream, table: CrashTablePlan | undefined) {
    this.options = options;
    this.draw = draw;
    this.table = table;
  }

  /** Returns the offer that is to be hit now, if any. */
  choose(host: number, offers: readonly Offer[]): Offer | undefined {
    if (this.hits >= this.options.hits) return undefined;
    const chosen = this.syncsLeft.has(host) ? this.secondFault(host, offers) : this.firstFault(host, offers);
    if (chosen === undefined) return undefined;
    this.hits++;
    for (const key of [chosen.point, keyDuring(chosen.point, chosen.stretch.circumstance)])
      this.tried.set(key, (this.tried.get(key) ?? 0) + 1);
    return chosen;
  }

  private firstFault(host: number, offers: readonly Offer[]): Offer | undefined {
    const { table, draw } = this;
    const chosen =
      offers.find(({ point }) => point === table?.from && this.hits === 0) ??
      offers.find((offer) => this.takesOpen(offer)) ??
      offers.find((offer) => this.takesAny(offer));
    if (chosen === undefined || table === undefined || !offers.some(isBeforeSync)) return chosen;
    if (chosen.fault === 'error' || (chosen.fault === 'kill' && draw.chance(1, 2)))
      this.syncsLeft.set(host, draw.int(1, SYNCS_BETWEEN_MAX));
    return chosen;
  }

  /** The host is left alone until then, so that it can make promises on the data that only its cache has. */
  private secondFault(host: number, offers: readonly Offer[]): Offer | undefined {
    const powerLoss = offers.find(isBeforeSync);
    if (powerLoss === undefined) return undefined;
    const left = this.syncsLeft.get(host)! - 1;
    if (left > 0) this.syncsLeft.set(host, left);
    else this.syncsLeft.delete(host);
    return left > 0 ? undefined : powerLoss;
  }

  private triesOf(key: string): number {
    return (this.table?.tries[key] ?? 0) + (this.tried.get(key) ?? 0);
  }

  /** A rare point is hit at once. A common one waits, so that the system gets to its rare work. */
  private takesOpen({ point }: Offer): boolean {
    const { table } = this;
    if (table === undefined || this.tried.has(point)) return false;
    const usualPasses = table.open[point];
    // A point that is new to the table is new to the other runs that are under way too, so each takes half.
    if (usualPasses === undefined)
      return table.tries[point] === undefined && mixString(0, point + table.label) >>> 31 === 0;
    return this.draw.chance(1, Math.ceil(usualPasses * EARLY_SHARE));
  }

  private takesAny(offer: Offer): boolean {
    const { draw, options } = this;
    if (this.table !== undefined && this.revisits >= REVISITS_MAX) return false;
    const { stretch, fault } = offer;
    const isSecond = options.hits > 1 && LEAVES_CACHE.test(stretch.circumstance) && fault.startsWith('power');
    if (!fault.startsWith(options.only) && !isSecond) return false;
    // Short gaps give a second fault in the recovery from the first, and long ones let the system get on.
    const gap = this.gaps.get(stretch) ?? (options.within * draw.int(1, 1_000)) / draw.pick([1_000, 1_000, 4_000]);
    const left = gap - this.weightOf(offer) * (isSecond ? POWER_LOSS_WEIGHT : 1);
    this.gaps.set(stretch, left);
    if (left <= 0) this.revisits++;
    return left <= 0;
  }

  /** The thousand writes of a log together weigh about as much as seven steps of a snapshot. */
  private weightOf({ point, stretch }: Offer): number {
    const passes = stretch.passes.get(point)!;
    if (passes === 1) this.stretches.set(point, (this.stretches.get(point) ?? 0) + 1);
    const rarity = 1 / (passes * Math.sqrt(this.stretches.get(point) ?? 1));
    const tries = (this.triesOf(point) + 3 * this.triesOf(keyDuring(point, stretch.circumstance))) / 2;
    return rarity * Math.min(WEIGHT_MAX, (1 + (this.table?.usualTries ?? 0)) / (1 + tries));
  }
}

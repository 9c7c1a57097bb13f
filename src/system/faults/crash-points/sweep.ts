/** Chooses the crash points of one `host.crash-points` fault while its plan runs. */

import { keyDuring, type PointFault, pairOf, URGENT_FAULTS } from '../../../plan/crash-points.ts';
import type { CrashTablePlan } from '../../../plan/plan.ts';
import type { CallInProgress } from '../../../programs/kernel/call-watcher.ts';
import type { Stream } from '../../../sim/random.ts';
import { UNFINISHED_SYNC } from '../call-kinds.ts';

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
  /** About so many more pass first. */
  readonly skip?: number;
  /** The names of its faults begin so, unless it is `unfinished-sync`. */
  readonly only: string;
}

/** After these faults the page cache may hold what the disk lacks, which only a power loss shows. */
const LEAVES_CACHE = /^(kill|error|full)/;
const POWER_LOSS_WEIGHT = 3;
const WEIGHT_MAX = 4;
/** Enough for a recovery and the first writes after it. */
const SYNCS_BETWEEN_MAX = 16;

/** The power loss that follows an unfinished sync. */
interface Second {
  syncsLeft: number;
  /** It comes earlier if this file is about to be synced, which is the last moment at which its data can be lost. */
  readonly path: string | undefined;
}

const isBeforeSync = ({ fault }: Offer): boolean => fault === 'power-before';

export class Sweep {
  private readonly options: SweepOptions;
  readonly draw: Stream;
  private readonly table: CrashTablePlan | undefined;
  /** The hits of this run, by the keys of the table. */
  private readonly tried = new Map<string, number>();
  /** The pairs of a site and a kind of fault that this run or its table has tried. */
  private readonly triedPairs: Set<string>;
  /** In how many stretches each point was passed. */
  private readonly stretches = new Map<string, number>();
  /** How much weight each stretch lets pass before its hit. */
  private readonly gaps = new WeakMap<Stretch, number>();
  /** By host. */
  private readonly seconds = new Map<number, Second>();
  private hits = 0;
  private revisits = 0;

  constructor(options: SweepOptions, draw: Stream, table: CrashTablePlan | undefined) {
    this.options = options;
    this.draw = draw;
    this.table = table;
    const tries = Object.entries(table?.tries ?? {});
    this.triedPairs = new Set(tries.flatMap(([key, count]) => (count > 0 ? pairOf(key) : [])));
  }

  /** Returns the offer that is to be hit now, if any. */
  choose(call: CallInProgress, offers: readonly Offer[]): Offer | undefined {
    if (this.hits >= this.options.hits) return undefined;
    // A rare point may not come again, so it does not wait for a second fault.
    const chosen =
      this.openPoint(offers) ?? (this.seconds.has(call.host) ? this.secondFault(call, offers) : this.anyPoint(offers));
    if (chosen === undefined) return undefined;
    if (!LEAVES_CACHE.test(chosen.fault)) this.seconds.delete(call.host);
    else if (offers.some(isBeforeSync)) this.planSecond(call, chosen);
    this.hits++;
    this.triedPairs.add(pairOf(chosen.point));
    for (const key of [chosen.point, keyDuring(chosen.point, chosen.stretch.circumstance)])
      this.tried.set(key, (this.tried.get(key) ?? 0) + 1);
    return chosen;
  }

  private get isForSyncs(): boolean {
    return this.options.only === UNFINISHED_SYNC;
  }

  private planSecond({ host, path }: CallInProgress, { fault }: Offer): void {
    const { table, draw, isForSyncs } = this;
    if (table === undefined && !isForSyncs) return;
    // After an error a further sync of the file succeeds, and need not store anything.
    if (fault === 'error') this.seconds.set(host, { syncsLeft: draw.int(1, SYNCS_BETWEEN_MAX), path: undefined });
    else if (isForSyncs || draw.chance(1, 2)) this.seconds.set(host, { syncsLeft: 2 * SYNCS_BETWEEN_MAX, path });
  }

  private openPoint(offers: readonly Offer[]): Offer | undefined {
    if (this.isForSyncs) return undefined;
    return (
      offers.find(({ point }) => point === this.table?.from && this.hits === 0) ??
      offers.find((offer) => URGENT_FAULTS.includes(offer.fault) && this.takesOpen(offer)) ??
      offers.find((offer) => this.takesOpen(offer))
    );
  }

  private anyPoint(offers: readonly Offer[]): Offer | undefined {
    return this.isForSyncs ? this.routineSync(offers) : offers.find((offer) => this.takesAny(offer));
  }

  /** The syncs that a host makes again and again are those on which its answers rest. */
  private routineSync(offers: readonly Offer[]): Offer | undefined {
    const sync = offers.find(isBeforeSync);
    if (sync === undefined || sync.stretch.passes.get(sync.point) === 1) return undefined;
    const faults = offers.filter(({ fault }) => fault === 'kill' || fault === 'error');
    return faults.length > 0 && this.draw.chance(1, this.options.within) ? this.draw.pick(faults) : undefined;
  }

  /** The host gets no other repeated hit until then, so that it can make promises on the data that only its cache has. */
  private secondFault({ host, path }: CallInProgress, offers: readonly Offer[]): Offer | undefined {
    const powerLoss = offers.find(isBeforeSync);
    const second = this.seconds.get(host)!;
    if (powerLoss === undefined || (--second.syncsLeft > 0 && path !== second.path)) return undefined;
    return powerLoss;
  }

  private triesOf(key: string): number {
    return (this.table?.tries[key] ?? 0) + (this.tried.get(key) ?? 0);
  }

  private takesOpen({ point, fault }: Offer): boolean {
    const { table, draw } = this;
    if (table === undefined || this.tried.has(point)) return false;
    const oneIn = table.open[point];
    if (oneIn === undefined && table.tries[point] !== undefined) return false;
    if (URGENT_FAULTS.includes(fault)) return true;
    if (oneIn !== undefined) return draw.chance(1, oneIn);
    return table.takesUnseen && !this.triedPairs.has(pairOf(point));
  }

  private takesAny(offer: Offer): boolean {
    const { draw, options } = this;
    if (this.table !== undefined && this.revisits >= this.table.revisits) return false;
    const { stretch, fault } = offer;
    const isSecond = options.hits > 1 && LEAVES_CACHE.test(stretch.circumstance) && fault.startsWith('power');
    if (!fault.startsWith(options.only) && !isSecond) return false;
    // Short gaps give a second fault in the recovery from the first, and long ones let the system get on.
    const { skip = 0, within } = options;
    const gap = this.gaps.get(stretch) ?? skip + (within * draw.int(1, 1_000)) / draw.pick([1_000, 1_000, 4_000]);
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

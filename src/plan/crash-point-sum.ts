/** How many of the crash points that runs have reached they have also tried. */
import { isSecondFault, POINT_FAULTS, pairOf, partsOfKey, pointsOf } from './crash-points.ts';
import type { JudgedFacts } from './tried.ts';

/** A crash point is the site of a file call together with one fault. Only sites that some run reached are counted. */
export interface CrashPointCount {
  readonly sites: number;
  readonly reached: number;
  readonly tried: number;
  /** The same by site and kind of fault, where all moments and states of the disk count as one. */
  readonly pairs: { readonly reached: number; readonly tried: number };
  /** The different combinations of a crash point that was hit, and the fault before it on the same host. */
  readonly secondFaults: number;
  /** The sites with faults that were not tried. Those with the most come first. */
  readonly open: readonly { readonly site: string; readonly faults: readonly string[] }[];
}

const countPairs = (points: ReadonlySet<string>): number => new Set([...points].map(pairOf)).size;

export class CrashPointSum {
  private readonly sites = new Map<string, string>();
  private readonly reached = new Set<string>();
  private readonly tried = new Set<string>();
  private readonly secondFaults = new Set<string>();

  add(run: JudgedFacts): void {
    const { sites, passed, tried } = pointsOf(run);
    for (const [id, words] of sites) this.sites.set(id, words);
    for (const key of tried.keys()) if (isSecondFault(key)) this.secondFaults.add(key);
    for (const point of passed.keys()) {
      this.reached.add(point);
      if (tried.has(point)) this.tried.add(point);
    }
  }

  /** Undefined if no run has reached one. */
  result(): CrashPointCount | undefined {
    const { reached, tried } = this;
    if (reached.size === 0) return undefined;
    const untried = [...reached].filter((point) => !tried.has(point)).sort();
    const open = [...Map.groupBy(untried.map(partsOfKey), ({ site }) => site)].map(([id, points]) => ({
      site: this.sites.get(id) ?? id,
      faults: points.map(({ fault }) => POINT_FAULTS[fault]),
    }));
    return {
      sites: new Set([...reached].map((point) => partsOfKey(point).site)).size,
      reached: reached.size,
      tried: tried.size,
      pairs: { reached: countPairs(reached), tried: countPairs(tried) },
      secondFaults: this.secondFaults.size,
      open: open.sort((one, other) => other.faults.length - one.faults.length),
    };
  }
}

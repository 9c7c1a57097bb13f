/**
 * A crash point names its call by the number of a pass, and a lost change by its place among the unsynced ones. An added or
 * removed call shifts these numbers. A run without faults on each of the two builds shows whether that has happened at a site.
 */
import { z } from 'zod';
import { isAtFileCall, type PointFault, partsOfKey, pointsOf } from '../../../plan/crash-points.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { variationOf } from './variations.ts';

/** One more call beside eight changes the passes by more than twice as much. */
const TOLERANCE = 0.05;
/** No other run has this number. With the same seed, the clients do the same work on both builds. */
const VARIATION = 300_000;
const LOST_CHANGE = 'power-lost-';
/** It stands for any number of further changes. */
const OLDER_CHANGE: PointFault = 'power-lost-older';

export const SITE_USAGE = z.strictObject({
  acknowledged: z.int().min(0),
  /** By the ids of the sites. `changes` is the most unsynced changes at the site, and absent if they were too many to tell. */
  sites: z.record(z.string(), z.strictObject({ passes: z.int().min(1), changes: z.int().min(0).optional() })),
});

export type SiteUsage = z.output<typeof SITE_USAGE>;

/** The plan whose runs are compared. A scenario has none, because its operator expects the faults. */
export function withoutFaults(plan: RunPlan): RunPlan | undefined {
  return plan.variant === 'swarm' && plan.faults.some(isAtFileCall)
    ? variationOf({ ...plan, faults: [] }, VARIATION)
    : undefined;
}

export function usageIn(run: RunResult): SiteUsage {
  const points = [...pointsOf(run).passed].map(([key, count]) => ({ ...partsOfKey(key), count }));
  const sites = [...Map.groupBy(points, ({ site }) => site)].map(([site, own]) => {
    const lost = new Set(own.map(({ fault }) => fault).filter((fault) => fault.startsWith(LOST_CHANGE)));
    const passes = Math.max(...own.map(({ count }) => count));
    return [site, { passes, ...(!lost.has(OLDER_CHANGE) && { changes: lost.size }) }];
  });
  return { acknowledged: run.acknowledged, sites: Object.fromEntries(sites) };
}

/** Without both runs, or for a site that one of them has not passed, nothing counts as kept. */
export class UsageComparison {
  private readonly before: SiteUsage | undefined;
  private now: SiteUsage | undefined;

  constructor(before: SiteUsage | undefined) {
    this.before = before;
  }

  get awaitsRun(): boolean {
    return this.before !== undefined && this.now === undefined;
  }

  add(run: RunResult): void {
    this.now = usageIn(run);
  }

  /** Whether `site` is passed as often as `former` was: in all, or for each acknowledged operation. */
  keepsPasses(former: string, site: string): boolean {
    const [then, present] = [this.before?.sites[former]?.passes, this.now?.sites[site]?.passes];
    if (then === undefined || present === undefined) return false;
    const expected = (then * this.now!.acknowledged) / this.before!.acknowledged;
    return then === present || (Number.isFinite(expected) && Math.abs(present - expected) <= TOLERANCE * expected);
  }

  keepsChanges(former: string, site: string): boolean {
    const changes = this.before?.sites[former]?.changes;
    return changes !== undefined && changes > 0 && changes === this.now?.sites[site]?.changes;
  }
}

/**
 * A measurement has few runs, which end at their failure. So most sites that it has not seen are no work of the edit, but
 * lie on paths that only some runs take, such as an election. Each would cost a retest up to 48 runs. A call that the
 * edit has added on the way to the failure must be passed about as often as the failure came, and that tells them apart.
 */
import type { RunResult } from '../../../plan/result.ts';
import { MISS_CHANCE_AT_CALL, missChance, type Rate } from './chance.ts';
import { sitesIn } from './moved-sites.ts';

export class RareSites {
  /** While further variations are to come, a site that is in doubt waits for them. */
  mayWait = false;
  private readonly before: Rate | undefined;
  /** The variations that have passed with the failure's faults. */
  private variations = 0;
  /** How many variations have come to each site. */
  private readonly counts = new Map<string, number>();
  private readonly former: Readonly<Record<string, string>> | undefined;

  constructor(measured: (Rate & { readonly sites?: Record<string, string> | undefined }) | undefined) {
    this.before = measured?.sites && measured.failing.length > 0 ? measured : undefined;
    this.former = measured?.sites;
  }

  /** A variation that has ended early, or has missed the faults, speaks only for the sites that it has come to. */
  add(variation: RunResult, hasPassedWithFaults: boolean): void {
    if (hasPassedWithFaults) this.variations++;
    for (const site of Object.keys(sitesIn([variation])))
      if (this.former?.[site] === undefined) this.counts.set(site, (this.counts.get(site) ?? 0) + 1);
  }

  /** Whether further variations may still show that a site is too rare. */
  get hasDoubt(): boolean {
    return [...this.counts.keys()].some((site) => this.isInDoubt(site));
  }

  /** Whether this new site gets no runs, at least for now. */
  has(site: string): boolean {
    return this.isTooRare(site) || (this.mayWait && this.isInDoubt(site));
  }

  /** Whether some variations have not passed this new site, but too few to call it rare. */
  isInDoubt(site: string): boolean {
    const isNew = this.before !== undefined && this.former?.[site] === undefined;
    return isNew && (this.counts.get(site) ?? 0) < this.variations && !this.isTooRare(site);
  }

  private isTooRare(site: string): boolean {
    const count = this.counts.get(site) ?? 0;
    const without = this.variations - count;
    return this.before !== undefined && without > 0 && missChance(this.before, without, count) <= MISS_CHANCE_AT_CALL;
  }
}

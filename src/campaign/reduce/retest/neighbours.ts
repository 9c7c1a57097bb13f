/**
 * After an edit, the call at which a stored crash point has failed may be another pass of its site, or belong to another
 * site. The stored plan then hits a harmless call in every run. This says which passes and sites a retest tries as well.
 */
import { isAtSite, partsOfKey, pointsOf, timeOfHit } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { atMovedSites, movedSites, possibleSites, type Sites, sitesIn } from './moved-sites.ts';

/** Most failures need one hit, or a few that lead into the recovery. The last ones of the plan are varied. */
const HITS_VARIED = 3;
/** This many passes in a row include every call of a function that makes no more calls to one file. */
const PASSES_MAX = 8;
/** With this many calls to one file, a function gets the wanted number of runs at each. */
const CALLS_USUAL = 3;
const EARLY_PASSES = 4;
/** A run that ends in another failure says nothing about its pass, which therefore gets up to this many runs. */
const ATTEMPTS_MAX = 6;

/** A pass of a site, in the place of the hits at the site `stored`. */
export interface Neighbour {
  readonly stored: string;
  readonly site: string;
  readonly nth: number;
  /** Which unsynced change a power loss takes, if that is not the stored one. */
  readonly change?: number;
  /** Its place among the neighbours at this site, the nearest first. */
  readonly rank: number;
  readonly id: string;
}

/** `missed`: the run did not come to that pass, or had no verdict. */
type Attempt = 'passed' | 'missed' | 'failed';

const siteOfHit = ({ params }: FaultPlan): string => String(params['site']);
const passOfHit = ({ params }: FaultPlan): number => Number(params['nth'] ?? 1);

/** The passes from 1 to `last` that are nearest to `nth`. An added call is more likely than a removed one. */
function passesAround(nth: number, last: number): number[] {
  const middle = Math.min(nth, last);
  const offsets = [...Array(2 * PASSES_MAX).keys()].map((at) => (at % 2 === 1 ? (at + 1) / 2 : -at / 2));
  const passes = offsets.map((offset) => middle + offset).filter((pass) => pass >= 1 && pass <= last);
  return passes.slice(0, PASSES_MAX);
}

/** A power loss names the change that it takes by its place among the unsynced ones, which an added write moves. */
function otherChanges({ params }: FaultPlan): number[] {
  return params['state'] === 'one-lost' ? passesAround(Number(params['change'] ?? 1), Infinity).slice(1) : [];
}

export class Neighbours {
  /** The words of the sites that the present build has passed. */
  sites: Sites = {};
  /** For each stored site that is gone, the most similar one. */
  moved: ReadonlyMap<string, string> = new Map();
  /** The most passes of each site in one run. */
  private readonly passes = new Map<string, number>();
  private readonly attempts = new Map<string, Attempt[]>();
  private readonly plan: RunPlan;
  private readonly former: Sites | undefined;
  private readonly runsEach: number;
  /** The last hit at each site that is varied. */
  private readonly hits: readonly FaultPlan[];

  /** `former` has the sites of the build with the bug, if that was measured. `runsEach` runs at the right call rule the bug out. */
  constructor(plan: RunPlan, former: Sites | undefined, runsEach: number) {
    this.plan = plan;
    this.former = former;
    this.runsEach = runsEach;
    const hits = plan.faults.filter(isAtSite).sort((one, other) => timeOfHit(other) - timeOfHit(one));
    this.hits = [...Map.groupBy(hits, siteOfHit).values()].slice(0, HITS_VARIED).map(([last]) => last!);
  }

  /** Learns the sites of the present build from any run. */
  observe(result: RunResult): void {
    this.sites = { ...this.sites, ...sitesIn([result]) };
    for (const [point, count] of pointsOf(result).passed) {
      const { site } = partsOfKey(point);
      this.passes.set(site, Math.max(count, this.passes.get(site) ?? 0));
    }
    this.moved = movedSites(this.plan, this.former ?? {}, this.sites);
  }

  add({ id, site }: Neighbour, { plan, verdict, faultsFired }: RunResult): void {
    const wasHit = plan.faults.some((fault) => siteOfHit(fault) === site && faultsFired.includes(fault.label));
    const attempt = verdict === 'failed' || (verdict === 'passed' && wasHit) ? verdict : 'missed';
    this.attempts.set(id, [...(this.attempts.get(id) ?? []), attempt]);
  }

  /** Those that still need a run. The sites take turns. */
  get open(): Neighbour[] {
    return this.all.flatMap((neighbour) => {
      const attempts = this.attempts.get(neighbour.id) ?? [];
      const misses = attempts.filter((each) => each === 'missed').length;
      if (attempts.includes('passed') || attempts.length >= ATTEMPTS_MAX || misses > 1) return [];
      // A site that has been split is passed less often than before.
      return misses === 0 ? neighbour : { ...neighbour, nth: 1 + (neighbour.rank % EARLY_PASSES) };
    });
  }

  /** A site whose nearest passes have not all had their runs, or at one of whose passes every run has failed in another way. */
  get unchecked(): string | undefined {
    const attemptsAt = ({ site, nth, change }: Neighbour): Attempt[] =>
      this.all
        .filter((each) => each.site === site && each.nth === nth && each.change === change)
        .flatMap(({ id }) => this.attempts.get(id) ?? []);
    const isHidden = (attempts: readonly Attempt[]): boolean =>
      attempts.length >= ATTEMPTS_MAX && attempts.every((each) => each === 'failed');
    const found =
      this.open.find(({ rank }) => rank < CALLS_USUAL) ?? this.all.find((each) => isHidden(attemptsAt(each)));
    return found && this.sites[found.site];
  }

  planAt({ stored, site, nth, change }: Neighbour): RunPlan {
    const last = this.hits.find((hit) => siteOfHit(hit) === stored)!;
    const offset = nth - passOfHit(last);
    const faults = this.plan.faults.map((fault) => {
      if (siteOfHit(fault) !== stored) return fault;
      const params = { ...fault.params, site, nth: Math.max(1, passOfHit(fault) + offset) };
      return { ...fault, params: fault === last && change !== undefined ? { ...params, change } : params };
    });
    return atMovedSites({ ...this.plan, faults }, this.moved);
  }

  private get all(): Neighbour[] {
    const { former, sites } = this;
    return this.hits
      .flatMap((hit) => possibleSites(siteOfHit(hit), former ?? sites, sites).flatMap((site) => this.at(hit, site)))
      .sort((one, other) => one.rank - other.rank);
  }

  private at(hit: FaultPlan, site: string): Neighbour[] {
    const stored = siteOfHit(hit);
    const isUsual = site === (this.moved.get(stored) ?? stored);
    const around = passesAround(passOfHit(hit), this.passes.get(site) ?? 1);
    const passes = around.filter((nth) => !isUsual || nth !== passOfHit(hit));
    const atPasses = passes.map((nth) => ({ stored, site, nth }));
    const atChanges = otherChanges(hit).map((change) => ({ stored, site, nth: around[0] ?? 1, change }));
    return [...this.runsAt(atPasses), ...this.runsAt(atChanges)];
  }

  private runsAt(places: readonly Omit<Neighbour, 'rank' | 'id'>[]): Neighbour[] {
    const runs = Math.max(places.length, this.runsEach * Math.min(places.length, CALLS_USUAL));
    return [...Array(runs).keys()].map((rank) => {
      const place = places[rank % places.length]!;
      return { ...place, rank, id: `${Object.values(place).join(' ')} ${Math.floor(rank / places.length)}` };
    });
  }
}

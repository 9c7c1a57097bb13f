/** The call at which a stored crash point has failed may now be another pass of its site, or belong to another site. */
import { isAtSite, partsOfKey, pointsOf, timeOfHit } from '../../../plan/crash-points.ts';
import { isAtSend } from '../../../plan/message-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { isOfSend } from '../../../plan/site-words.ts';
import { type Candidate, type CandidateSource, type IsRare, inTurns } from './candidate.ts';
import { atMovedSites, isHeirOfOther, movedSites, possibleSites, type Sites, sitesIn } from './moved-sites.ts';
import type { UsageComparison } from './site-usage.ts';

/** Most failures need one hit, or a few that lead into the recovery. The last ones of the plan are varied. */
const HITS_VARIED = 3;
/** This many passes in a row include every call of a function that makes no more calls to one file. */
const PASSES_MAX = 8;
/** With this many calls to one file, a function gets the wanted number of runs at each. */
export const CALLS_USUAL = 3;

interface Pass {
  readonly nth: number;
  /** Which unsynced change a power loss takes, if that is not the stored one. */
  readonly change?: number;
}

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

export class SiteCandidates implements CandidateSource {
  /** For each stored site that is gone, the most similar one. */
  moved: ReadonlyMap<string, string> = new Map();
  /** The words of the sites that the present build has passed. */
  private sites: Sites = {};
  /** The most passes of each site in one run. */
  private readonly passes = new Map<string, number>();
  private readonly plan: RunPlan;
  private readonly former: Sites | undefined;
  private readonly usage: UsageComparison;
  private readonly runsEach: number;
  private readonly isRare: IsRare;
  /** The last hit at each site that is varied. */
  private readonly hits: readonly FaultPlan[];

  /** `former` has the sites of the build with the bug, if that was measured. `runsEach` runs at the right call rule the bug out. */
  constructor(plan: RunPlan, former: Sites | undefined, usage: UsageComparison, runsEach: number, isRare: IsRare) {
    this.usage = usage;
    this.plan = plan;
    this.former = former;
    this.runsEach = runsEach;
    this.isRare = isRare;
    const hits = plan.faults.filter(isAtSite).sort((one, other) => timeOfHit(other) - timeOfHit(one));
    this.hits = [...Map.groupBy(hits, siteOfHit).values()].slice(0, HITS_VARIED).map(([last]) => last!);
  }

  observe(result: RunResult): void {
    this.sites = { ...this.sites, ...sitesIn([result]) };
    for (const [point, count] of pointsOf(result).passed) {
      const { site } = partsOfKey(point);
      this.passes.set(site, Math.max(count, this.passes.get(site) ?? 0));
    }
    for (const { id, words, count } of result.facts?.sites ?? [])
      if (isOfSend(words)) this.passes.set(id, Math.max(count, this.passes.get(id) ?? 0));
    this.moved = movedSites(this.plan, this.former ?? {}, this.sites);
  }

  get movedTo(): string[] {
    return [...this.moved.values()].map((id) => this.sites[id]!);
  }

  atMovedPlaces(plan: RunPlan): RunPlan {
    return atMovedSites(plan, this.moved);
  }

  /** Without a record of the former sites, any site may be new. */
  get candidates(): Candidate[] {
    const { former, sites } = this;
    return this.hits.flatMap((hit) => {
      const similar = possibleSites(siteOfHit(hit), former ?? sites, sites);
      // Which messages are sent differs much from run to run, so a new site of a send says nothing about an edit.
      const ofFiles = isAtSend(hit) ? [] : Object.keys(sites).filter((site) => !isOfSend(sites[site]!));
      // Where the stored site is gone, any new one may have its call.
      const mayHaveCall = (site: string): boolean => !(siteOfHit(hit) in sites && this.isRare(site));
      const others = ofFiles.filter((site) => !former?.[site] && !similar.includes(site) && mayHaveCall(site));
      return [
        ...similar.flatMap((site) => this.atSimilar(hit, site)),
        ...others.flatMap((site) => this.atNew(hit, site)),
      ];
    });
  }

  private around(hit: FaultPlan, site: string): number[] {
    return passesAround(passOfHit(hit), this.passes.get(site) ?? 1);
  }

  private atSimilar(hit: FaultPlan, site: string): Candidate[] {
    const stored = siteOfHit(hit);
    const isUsual = site === (this.moved.get(stored) ?? stored);
    const around = this.around(hit, site);
    const atPasses = around.flatMap((nth) => (isUsual && nth === passOfHit(hit) ? [] : { nth }));
    const atChanges = otherChanges(hit).map((change) => ({ nth: around[0] ?? 1, change }));
    const runsFor = ({ length }: readonly Pass[]): number =>
      Math.max(length, this.runsEach * Math.min(length, CALLS_USUAL));
    // Any added write moves the lost change, and a single run at its new place would often miss the bug.
    const runsAtChanges = isUsual ? this.runsEach * atChanges.length : runsFor(atChanges);
    // Each pass has had a run by then, and the last turn of the nearest ones can wait.
    const ownAtPasses = Math.max(atPasses.length, PASSES_MAX - 1, (this.runsEach - 1) * CALLS_USUAL);
    const isAsBefore = this.hasNotShifted(stored, site);
    const keepsChange = isAsBefore && (!isUsual || this.usage.keepsChanges(stored, site));
    return [
      ...this.runsAt(hit, site, atPasses, runsFor(atPasses), isAsBefore ? 0 : ownAtPasses),
      ...this.runsAt(hit, site, atChanges, runsAtChanges, keepsChange ? 0 : runsAtChanges),
    ];
  }

  /** Whether the variations still hit the stored call, as far as this site can tell. */
  private hasNotShifted(stored: string, site: string): boolean {
    const { former = {}, sites, usage } = this;
    const usual = this.moved.get(stored) ?? stored;
    if (!usage.keepsPasses(stored, usual)) return false;
    return site === usual || usage.keepsPasses(site, site) || isHeirOfOther(site, stored, former, sites);
  }

  private atNew(hit: FaultPlan, site: string): Candidate[] {
    const passes = this.around(hit, site).slice(0, CALLS_USUAL);
    return this.runsAt(
      hit,
      site,
      passes.map((nth) => ({ nth })),
      passes.length + this.runsEach - 1,
      0,
    );
  }

  /** The first `own` of these runs are those of the failure's own step. */
  private runsAt(hit: FaultPlan, site: string, passes: readonly Pass[], runs: number, own: number): Candidate[] {
    const stored = siteOfHit(hit);
    const labels = [this.plan.faults.flatMap((fault) => (siteOfHit(fault) === stored ? fault.label : []))];
    return inTurns(passes, runs).map(({ pass, rank, turn }) => {
      const name = `${site} ${pass.nth} ${pass.change}`;
      return {
        id: `${stored} ${name} ${turn}`,
        place: `${stored} ${site}`,
        pass: name,
        words: this.sites[site]!,
        site,
        rank,
        isOwn: rank < own,
        isNeeded: rank < CALLS_USUAL,
        labels,
        plan: (nth = pass.nth) => this.planAt(hit, site, { ...pass, nth }),
      };
    });
  }

  private planAt(last: FaultPlan, site: string, { nth, change }: Pass): RunPlan {
    const offset = nth - passOfHit(last);
    const faults = this.plan.faults.map((fault) => {
      if (siteOfHit(fault) !== siteOfHit(last)) return fault;
      const params = { ...fault.params, site, nth: Math.max(1, passOfHit(fault) + offset) };
      return { ...fault, params: fault === last && change !== undefined ? { ...params, change } : params };
    });
    return this.atMovedPlaces({ ...this.plan, faults });
  }
}

/** About how many runs these candidates need, before any run has shown how often their sites are passed. */
export function plannedAtSites({ faults }: RunPlan, runsEach: number): number {
  const sites = new Set(faults.filter(isAtSite).map(siteOfHit)).size;
  return Math.min(sites, HITS_VARIED) * Math.max(PASSES_MAX - 1, (runsEach - 1) * CALLS_USUAL);
}

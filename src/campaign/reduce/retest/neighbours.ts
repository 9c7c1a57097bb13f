/**
 * After an edit, the place at which a stored fault takes effect may be a harmless one, and the stored plan then passes in
 * every run. This says which runs at other places and passes a retest still needs, for every kind of trigger.
 */
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { AddedHits } from './added-hits.ts';
import type { Candidate, CandidateSource } from './candidate.ts';
import { CodeCandidates } from './code-candidates.ts';
import type { Measurement } from './measure.ts';
import { type Sites, sitesIn } from './moved-sites.ts';
import type { Outline } from './outline.ts';
import type { RareSites } from './rare-sites.ts';
import { SiteCandidates } from './site-candidates.ts';
import type { UsageComparison } from './site-usage.ts';
import type { Sought } from './sought.ts';

const EARLY_PASSES = 4;
/** A run that ends in another failure says nothing about its pass, which therefore gets up to this many runs. */
const ATTEMPTS_MAX = 6;
/** A place counts as unreached after so many runs that have missed it, half of which have waited for an early pass. */
const MISSES_MAX = 6;

export interface Neighbour extends Pick<Candidate, 'id' | 'place' | 'labels' | 'words' | 'isOwn'> {
  readonly plan: RunPlan;
}

/** `missed`: the run did not come to that pass. `failed`: it has failed in another way, or had no verdict after the hit. */
type Attempt = 'passed' | 'missed' | 'failed';

const countOf = (attempts: readonly Attempt[], wanted: Attempt): number =>
  attempts.filter((each) => each === wanted).length;

export const wasHit = ({ labels }: Neighbour, { faultsFired }: RunResult): boolean =>
  labels.every((own) => own.some((label) => faultsFired.includes(label)));

export class Neighbours {
  private readonly sites: SiteCandidates;
  private readonly sources: readonly CandidateSource[];
  private readonly rareSites: RareSites;
  /** Without a measurement, nothing says which places are the failure's own. */
  private readonly ownsAll: boolean;
  private readonly attempts = new Map<string, Attempt[]>();
  private readonly atPlaces = new Map<string, Attempt[]>();
  /** For the labels of a crash point, the sites of each run in which it has waited in vain. */
  private readonly unhit = new Map<string, Sites[]>();

  /** `runsEach` runs at the right place rule the bug out. */
  constructor(
    plan: RunPlan,
    sought: Sought,
    measured: Measurement | undefined,
    outline: Outline,
    usage: UsageComparison,
    runsEach: number,
    rareSites: RareSites,
  ) {
    this.rareSites = rareSites;
    this.ownsAll = measured === undefined;
    const isRare = (site: string): boolean => rareSites.has(site);
    const isReached = (place: string): boolean | undefined => this.isReached(place);
    this.sites = new SiteCandidates(plan, measured?.sites, usage, runsEach, isRare);
    this.sources = [
      new CodeCandidates(plan, { outline, former: measured?.code, runsEach, isReached }),
      new AddedHits(plan, sought, measured?.sites, runsEach, isRare),
      this.sites,
    ];
  }

  observe(result: RunResult, hasOtherFaults: boolean): void {
    for (const source of this.sources) source.observe(result, hasOtherFaults);
  }

  add(neighbour: Neighbour, result: RunResult): void {
    const { id, place } = neighbour;
    const { verdict } = result;
    const ofHit = verdict === 'passed' ? verdict : 'failed';
    const attempt = wasHit(neighbour, result) || verdict === 'failed' ? ofHit : 'missed';
    this.attempts.set(id, [...(this.attempts.get(id) ?? []), attempt]);
    this.atPlaces.set(place, [...(this.atPlaces.get(place) ?? []), attempt]);
    const key = neighbour.labels.join();
    if (attempt === 'missed') this.unhit.set(key, [...(this.unhit.get(key) ?? []), sitesIn([result])]);
  }

  /** For each stored site that is gone, the most similar one. */
  get movedSites(): ReadonlyMap<string, string> {
    return this.sites.moved;
  }

  get movedTo(): string[] {
    return this.sources.flatMap(({ movedTo }) => movedTo);
  }

  get doubt(): string | undefined {
    return this.sources.flatMap(({ doubt }) => doubt ?? [])[0];
  }

  atMovedPlaces(plan: RunPlan): RunPlan {
    return this.sources.reduce((moved, source) => source.atMovedPlaces(moved), plan);
  }

  /** The candidates that still need a run, the most likely first. The places take turns. */
  get left(): { readonly own: readonly Candidate[]; readonly further: readonly Candidate[] } {
    const ownPlaces = new Set(this.all.flatMap(({ isOwn, place }) => (isOwn ? place : [])));
    // One miss must not give up a place of the failure's own step.
    const isMissed = (place: string): boolean =>
      ownPlaces.has(place) && this.atPlaces.has(place) && this.isReached(place) === undefined;
    const open = this.open.map((each) => ({ ...each, isOwn: each.isOwn || this.ownsAll || isMissed(each.place) }));
    const isSeldom = ({ site }: Candidate): number => Number(site !== undefined && this.rareSites.isInDoubt(site));
    return {
      own: open.filter(({ isOwn }) => isOwn),
      further: open.filter(({ isOwn }) => !isOwn).sort((one, other) => isSeldom(one) - isSeldom(other)),
    };
  }

  neighbourOf({ id, place, labels, words, rank, isOwn, plan }: Candidate): Neighbour {
    // A place that has been split is passed less often than before.
    const early = this.attempts.get(id)?.includes('missed') ? 1 + (rank % EARLY_PASSES) : undefined;
    return { id, place, labels, words, isOwn, plan: this.atMovedPlaces(plan(early)) };
  }

  /** A place that has not had the runs that it needs, or at one of whose passes most runs have failed in another way. */
  get unchecked(): string | undefined {
    const isHidden = (candidates: readonly Candidate[]): boolean => {
      const attempts = candidates.flatMap(({ id }) => this.attempts.get(id) ?? []);
      return countOf(attempts, 'failed') >= Math.max(ATTEMPTS_MAX, countOf(attempts, 'passed') + 1);
    };
    const hidden = [...Map.groupBy(this.all, ({ pass }) => pass).values()].find(isHidden);
    return (this.left.own.find(({ isNeeded }) => isNeeded) ?? hidden?.[0])?.words;
  }

  private isReached(place: string): boolean | undefined {
    const attempts = this.atPlaces.get(place) ?? [];
    if (attempts.includes('passed')) return true;
    return attempts.length >= MISSES_MAX && !attempts.includes('failed') ? false : undefined;
  }

  /**
   * A crash point that never hits leaves the run as it is, wherever it waits. So such a run has also missed every site that
   * it has not passed, such as those of the recovery from the stored hit.
   */
  private isNeverPassed({ site, labels, place }: Candidate): boolean {
    const runs = this.unhit.get(labels.join()) ?? [];
    const isOnlyMissed = (this.atPlaces.get(place) ?? []).every((attempt) => attempt === 'missed');
    return site !== undefined && isOnlyMissed && runs.length >= MISSES_MAX && runs.every((sites) => !(site in sites));
  }

  private get all(): Candidate[] {
    return this.sources.flatMap(({ candidates }) => candidates).sort((one, other) => one.rank - other.rank);
  }

  private get open(): Candidate[] {
    return this.all.filter((candidate) => {
      const { id, place } = candidate;
      const attempts = this.attempts.get(id) ?? [];
      const isDone = attempts.includes('passed') || attempts.length >= ATTEMPTS_MAX || countOf(attempts, 'missed') > 1;
      return !isDone && this.isReached(place) !== false && !this.isNeverPassed(candidate);
    });
  }
}

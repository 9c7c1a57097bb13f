/**
 * An edit can narrow a loss to the moment before a new file call, as a sync does that follows the answer. The stored faults
 * hardly ever come at that moment, so these candidates add a crash there.
 */
import { EVERYBODY, following, REACHER } from '../../../faults/script.ts';
import { readCircumstance } from '../../../plan/circumstance.ts';
import { isAtFileCall, type PointFault, pointKey, pointsOf } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { readSiteWords } from '../../../plan/site-words.ts';
import { MS } from '../../../sim/time.ts';
import { type Candidate, type CandidateSource, type IsRare, inTurns } from './candidate.ts';
import { hasWorkload } from './measure.ts';
import { type Sites, sitesIn } from './moved-sites.ts';
import { nodesOf, powerLossOfAll } from './repetition.ts';
import { CALLS_USUAL } from './site-candidates.ts';
import type { Sought } from './sought.ts';
import { closelyWatched } from './variations.ts';

const LABEL = 'added-hit';
const POWER_LOSS = 'host.power-loss-in-call';
/** The closed connections have reached the clients by then, and the process has not started again. */
const AFTER_KILL_US = 20 * MS;

interface Crash extends Pick<FaultPlan, 'kind' | 'params'> {
  readonly fault: PointFault;
}

const BEFORE_SYNC: Crash = { fault: 'power-before', kind: POWER_LOSS, params: { when: 'before', state: 'all-lost' } };
const KILL: Crash = { fault: 'kill', kind: 'process.crash-in-call', params: { when: 'before' } };
/** A power loss follows this kill. A client may take an answer only once its connection closes, which a kill does. */
const UNFINISHED_SYNC: Crash = { ...KILL };
/** A site gets the first of these that a run has passed there. Runs report only the faults that the config allows. */
const CRASHES: readonly Crash[] = [
  BEFORE_SYNC,
  KILL,
  { fault: 'power-after', kind: POWER_LOSS, params: { when: 'after', state: 'all-lost' } },
];

function crashesFor(plan: RunPlan, { circumstance }: Sought): readonly Crash[] {
  // A scenario's operator expects certain faults.
  if (plan.variant !== 'swarm' || readCircumstance(circumstance)?.restart === 'none') return [];
  // Stored hits go to the new sites themselves, but may come too late for a sync.
  return plan.faults.some(isAtFileCall) ? [BEFORE_SYNC] : CRASHES;
}

export class AddedHits implements CandidateSource {
  readonly movedTo: readonly string[] = [];
  private sites: Sites = {};
  /** The most passes of each crash point in one run. */
  private readonly passes = new Map<string, number>();
  private readonly plan: RunPlan;
  private readonly crashes: readonly Crash[];
  private readonly hitsAllNodes: boolean;
  private readonly former: Sites;
  private readonly runsEach: number;
  private readonly isRare: IsRare;

  /** Without a record of the former sites, any site may be new. */
  constructor(plan: RunPlan, sought: Sought, former: Sites | undefined, runsEach: number, isRare: IsRare) {
    this.plan = (hasWorkload(plan) && closelyWatched(plan)) || plan;
    this.crashes = crashesFor(plan, sought);
    // The other nodes would hide what one has lost.
    this.hitsAllNodes = readCircumstance(sought.circumstance)?.restart === 'power-loss' && nodesOf(plan).length > 1;
    this.former = former ?? {};
    this.runsEach = runsEach;
    this.isRare = isRare;
  }

  observe(result: RunResult, hasOtherFaults: boolean): void {
    // Other faults reach other calls in any build. Each added crash would otherwise bring further ones with its recovery.
    if (!hasOtherFaults) this.sites = { ...this.sites, ...sitesIn([result]) };
    for (const [point, count] of pointsOf(result).passed)
      this.passes.set(point, Math.max(count, this.passes.get(point) ?? 0));
  }

  atMovedPlaces(plan: RunPlan): RunPlan {
    return plan;
  }

  get candidates(): Candidate[] {
    const added = Object.keys(this.sites).flatMap((site) => {
      const crash = this.crashes.find(({ fault }) => this.passes.has(pointKey(site, fault)));
      return crash === undefined || site in this.former || this.isRare(site) ? [] : { site, crash };
    });
    const syncs = added.filter(({ crash }) => crash === BEFORE_SYNC);
    return [...syncs, ...added.filter(({ crash }) => crash !== BEFORE_SYNC)].flatMap(({ site, crash }) => {
      // A single new sync is most likely the attempted fix, which may come too late.
      const isOwn = crash === BEFORE_SYNC && syncs.length === 1;
      const mayKill = crash === BEFORE_SYNC && this.passes.has(pointKey(site, KILL.fault));
      return (mayKill ? [UNFINISHED_SYNC, crash] : [crash]).flatMap((each) => this.runsAt(site, each, isOwn));
    });
  }

  private runsAt(site: string, crash: Crash, isOwn: boolean): Candidate[] {
    const place = `${LABEL} ${site}`;
    const count = Math.min(CALLS_USUAL, this.passes.get(pointKey(site, crash.fault))!);
    const passes = Array.from({ length: count }, (_, at) => at + 1);
    const runs = crash === BEFORE_SYNC || crash === UNFINISHED_SYNC ? count * this.runsEach : count + this.runsEach - 1;
    return inTurns(passes, runs).map(({ pass, rank, turn }) => ({
      id: `${place} ${crash.fault} ${pass} ${turn}`,
      place,
      pass: `${place} ${crash.fault} ${pass}`,
      words: this.sites[site]!,
      site,
      rank,
      isOwn: isOwn && rank < CALLS_USUAL && crash === BEFORE_SYNC,
      isNeeded: rank < CALLS_USUAL,
      labels: [[LABEL]],
      plan: (nth = pass) => this.planAt(site, crash, nth),
    }));
  }

  private planAt(site: string, crash: Crash, nth: number): RunPlan {
    const { kind, params } = crash;
    const call = readSiteWords(this.sites[site]!).call.split(' ')[0]!;
    const hit: FaultPlan = {
      label: LABEL,
      kind,
      trigger: { kind: 'at', atUs: 0 },
      target: EVERYBODY,
      durationUs: 0,
      params: { ...params, call, site, nth },
    };
    const added = [hit, ...this.lossAfter(crash)];
    // The stored plan may come from an earlier retest, and have these labels already.
    const kept = this.plan.faults.filter((fault) => !added.some(({ label }) => label === fault.label));
    return { ...this.plan, faults: [...kept, ...added] };
  }

  private lossAfter(crash: Crash): FaultPlan[] {
    const isKill = crash === UNFINISHED_SYNC;
    if (!isKill && !(this.hitsAllNodes && crash.kind === POWER_LOSS)) return [];
    const loss = powerLossOfAll(`${LABEL}-loss`, following(LABEL, isKill ? AFTER_KILL_US : 0));
    return [this.hitsAllNodes ? loss : { ...loss, target: REACHER }];
  }
}

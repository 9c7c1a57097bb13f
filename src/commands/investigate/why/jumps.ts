import type { Runner } from '../../../campaign/reduce/runner.ts';
import type { FailedRun, Moment } from '../../../engine/narrator.ts';
import type { RunOptions } from '../../../engine/run.ts';
import type { System } from '../../../engine/system.ts';
import { countText } from '../../../plan/count-text.ts';
import type { Finding } from '../../../plan/result.ts';
import { failureAt, findingOf, isInDoubt } from '../../../plan/same-failure.ts';
import { failedRun, momentsOf, type Recorded } from '../../../report/explain/explain.ts';
import type { FaultMoment } from '../../../report/explain/fault-moments.ts';
import { cut } from '../../../report/explain/words.ts';
import { mutantActs } from '../../../report/explain/world-moments.ts';
import { type Odds, type OddsJump, type OddsPoint, oddsText, secondsText } from '../../../report/explanation.ts';
import { SECOND } from '../../../sim/time.ts';
import { RECORD } from '../../../sim/trace.ts';
import { continuation, type Fired } from './continuation.ts';
import {
  isJump,
  locatedJumps,
  narrowestRise,
  RISE_MIN,
  type Sample,
  type Searched,
  searchOdds,
  shareOf,
} from './odds.ts';

/** Besides faults, commands and defects, so many of the weightiest moments are tried. */
const EVENTS_MAX = 40;

/**
 * Finds when a failure became inevitable, by keeping the run up to a moment and continuing it in other ways. Once a jump has
 * been placed, further runs only look for others, and none begins after `enoughMs`.
 */
export async function findOdds(
  system: System,
  recorded: Recorded,
  finding: Finding,
  runner: Runner,
  enoughMs = Infinity,
): Promise<Odds> {
  const run = failedRun(system, recorded, finding);
  const all = momentsOf(system, recorded, run);
  const links = system.narrator?.chain?.(run, all)?.links.filter(({ place }) => place < run.records.length) ?? [];
  const steps = links.map(
    ({ place, host, text, rank }): Moment => ({ place, host, text, kind: 'event', weight: 10 - rank }),
  );
  const suspects = suspectsOf(run, [...all, ...steps]);
  const times = timesOf(run, suspects);
  const fired = all.flatMap((moment): Fired[] =>
    moment.kind === 'fault' ? [{ fault: (moment as FaultMoment).fault, atUs: timeOf(run, moment) }] : [],
  );
  // A continuation may take somewhat longer to fail. Much later, a failure is a new one.
  const untilUs = Math.min(run.plan.limits.virtualUsMax, finding.atUs + Math.max(SECOND, Math.floor(finding.atUs / 2)));
  const plan = { ...run.plan, limits: { ...run.plan.limits, virtualUsMax: untilUs } };
  const stopAt = { property: finding.property, site: finding.site };
  const hashes = new Map<number, string>();
  let originUs = 0;
  const act: NonNullable<RunOptions['pauses']>['act'] = ({ world, nemesis }, atUs) => {
    hashes.set(atUs, world.trace.hash());
    originUs = nemesis.originUs;
  };
  await runner
    .within({ untilMs: runner.limits.untilMs })
    .runInTime(plan, { recording: false, stopAt, pauses: { atUs: times, act } });
  let discarded = 0;
  const sample: Sample = async (atUs, first, count, hasResult) => {
    let [runs, failures] = [0, 0];
    for (let variant = first; variant < first + count; variant++) {
      if (runner.over !== '' || (hasResult && performance.now() >= enoughMs)) return null;
      let hash: string | undefined;
      const next = continuation(plan, fired, atUs, variant, (atFork) => (hash = atFork), originUs);
      const { result } = (await runner.runInTime(next.plan, { recording: false, stopAt, pauses: next.pauses })) ?? {};
      if (result === undefined) return null;
      const failsAlike = result.verdict === 'failed' && findingOf(result, failureAt(finding)) !== null;
      // A continuation has a limit of its own, and the result speaks only of the time before it.
      const isOpen = !failsAlike && isInDoubt(result) && (result.reason !== 'out-of-budget' || result.isGivenUp);
      if (isOpen || hash !== hashes.get(atUs)) discarded++;
      else [runs, failures] = [runs + 1, failures + Number(failsAlike)];
    }
    return { runs, failures };
  };
  const searched = await searchOdds(times, sample);
  return { ...oddsOf(searched, times, run, suspects, discarded), untilUs };
}

function oddsOf(
  searched: Searched,
  times: readonly number[],
  run: FailedRun,
  suspects: readonly Moment[],
  discarded: number,
): Omit<Odds, 'untilUs'> {
  const points = searched.points.filter(({ runs }) => runs > 0);
  const jumps = points.slice(1).flatMap((to, index): OddsJump[] => {
    const from = points[index] as OddsPoint;
    return isJump(from, to) ? [{ from, to, what: whatHappened(run, suspects, from, to) }] : [];
  });
  const doubt =
    discarded === 0 ? '' : ` Not counted: ${countText(discarded, 'run')} that differed too early or had no verdict.`;
  // A race is often decided in several small steps, none of which is significant alone.
  const [from, to] = (searched.isDone && jumps.length === 0 && narrowestRise(points)) || [];
  if (from !== undefined && to !== undefined) {
    const rise = { from, to, what: whatHappened(run, suspects, from, to) };
    const summary = `No single moment decides this failure. Its odds rise in several steps, and significantly ${spanText(rise)}.${certainText(points)}`;
    return { points, jumps: [rise], isClear: true, summary: `${summary}${doubt}` };
  }
  const [isClear, summary] = summaryOf({ ...searched, points }, jumps, locatedJumps(points, times)[0]);
  return { points, jumps, isClear, summary: `${summary}${doubt}` };
}

function timeOf({ records }: FailedRun, { place }: Moment): number {
  return records[place]?.atUs ?? 0;
}

/** The moments that the search can tell apart, in the order of time. */
function suspectsOf(run: FailedRun, all: readonly Moment[]): Moment[] {
  const events = all
    .filter(({ kind, weight }) => kind === 'event' && weight > 0)
    .sort((one, other) => other.weight - one.weight || other.place - one.place);
  const ends = all.flatMap((moment): Moment[] => {
    const { fault, endUs } = moment as Partial<FaultMoment>;
    const place = run.records.findIndex(
      ({ kind, atUs }, at) => at > moment.place && kind === RECORD.fault && atUs === endUs,
    );
    return place < 0 ? [] : [{ place, host: moment.host, kind: 'event', text: `fault ${fault?.kind} ends`, weight: 3 }];
  });
  const defect = all.find(({ kind }) => kind === 'defect');
  const first = run.records.findIndex(mutantActs);
  const firstAct =
    defect === undefined || first < 0
      ? []
      : [{ ...defect, place: first, host: -1, text: `${defect.cause} acts for the first time` }];
  const others = all.filter(({ kind }) => kind !== 'event' && kind !== 'alert');
  return [...others, ...firstAct, ...ends, ...events.slice(0, EVENTS_MAX)].sort(
    (one, other) => one.place - other.place,
  );
}

/** Just before and just after each suspect, so that a jump at it can be told from a jump between it and the next. */
function timesOf(run: FailedRun, suspects: readonly Moment[]): number[] {
  const around = suspects.flatMap((moment) => [timeOf(run, moment) - 1, timeOf(run, moment)]);
  const { atUs } = run.finding;
  return [...new Set([-1, ...around.filter((us) => us < atUs), atUs - 1, atUs])].sort((one, other) => one - other);
}

function whatHappened(run: FailedRun, suspects: readonly Moment[], from: OddsPoint, to: OddsPoint): string {
  const said = ({ host, text }: Moment): string => `${host < 0 ? '' : `${run.nameOf(host)}: `}${cut(text, 160)}`;
  const within = suspects.filter((moment) => timeOf(run, moment) > from.atUs && timeOf(run, moment) <= to.atUs);
  const [weightiest] = within.toSorted((one, other) => other.weight - one.weight);
  if (to.atUs - from.atUs <= 1)
    return weightiest === undefined ? 'the last event before the failure' : said(weightiest);
  if (weightiest !== undefined) return `one of ${within.length} moments, such as ${said(weightiest)}`;
  const following = suspects.find((moment) => timeOf(run, moment) > to.atUs);
  return `no single event, but the timing of the events before ${following === undefined ? 'the failure' : `"${said(following)}"`}`;
}

function spanText({ from, to }: OddsJump): string {
  const [fromText, toText] = [secondsText(from.atUs), secondsText(to.atUs)];
  return fromText === toText ? `at ${toText}` : `between ${fromText} and ${toText}`;
}

function certainText(points: readonly OddsPoint[]): string {
  const certain = points.find((_, index) => points.slice(index).every(({ runs, failures }) => runs === failures));
  return certain === undefined ? '' : ` From ${secondsText(certain.atUs)} on, every continuation failed.`;
}

function summaryOf(
  { points, isDone }: Searched,
  jumps: readonly OddsJump[],
  located: OddsPoint | undefined,
): [isClear: boolean, text: string] {
  const [start] = points;
  const [first] = jumps;
  if (!isDone && located !== undefined) {
    const more = 'The budget ended before other jumps were ruled out. Allow more with --for or --runs.';
    return [true, `The odds of this failure jump at ${secondsText(located.atUs)}.${certainText(points)} ${more}`];
  }
  if (!isDone || start === undefined) {
    const so =
      first === undefined
        ? ''
        : ` So far, the odds first rise ${spanText(first)}, but an earlier rise is not ruled out.`;
    return [
      false,
      `The result is unclear, because the budget ended before the search did.${so} Allow more with --for or --runs.`,
    ];
  }
  if (first !== undefined)
    return [true, `The odds of this failure first jump at ${secondsText(first.to.atUs)}.${certainText(points)}`];
  if (shareOf(start) > 1 - RISE_MIN) {
    return [true, `No moment decides this failure: it follows in ${oddsText(start)} from the very start.`];
  }
  return [
    false,
    `The result is unclear: the odds start at ${oddsText(start)} and rise gradually, with no significant jump.`,
  ];
}

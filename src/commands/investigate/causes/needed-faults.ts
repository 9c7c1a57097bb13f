/** Finds out which faults the failure of a workload needs. Its plans have too many faults to try each one. */

import { shortestPrefix } from '../../../campaign/reduce/shrink/prefix.ts';
import { type FailedRun, lastRestartIn } from '../../../engine/narrator.ts';
import type { System } from '../../../engine/system.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { Finding } from '../../../plan/result.ts';
import { ROUND } from '../../../plan/rounds.ts';
import { findingAtCheck, type Shown, shownBy } from '../../../plan/same-failure.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import { type FaultCheck, failedRun, momentsOf, type Recorded } from '../../../report/explain/explain.ts';
import { type FaultMoment, faultList, faultMoments } from '../../../report/explain/fault-moments.ts';
import { RECORD, type TraceRecord } from '../../../sim/trace.ts';
import { type Run, withMoments } from './changed-runs.ts';
import { checkLosses } from './needed-losses.ts';
import { neededSplit } from './needed-splits.ts';

/** Any fault changes the timing of all that follows. So a failure that needs none may still vanish with them, in this one seed. */
const OTHER_SEEDS = 2;
/** Among more faults than these, leaving out an early one makes another run altogether, which says little about that fault. */
const FEW = 4;
const NOTES_MAX = 2;
const UNTESTED = 'The faults were too many to test each one. `firedrill shrink` tests them.';

/** A round stands for the faults that it injects, which can only be left out with it. */
const isOrdinary = ({ fault, traits }: FaultMoment): boolean => traits.ordinary !== undefined && fault.kind !== ROUND;
const isLoad = (moment: FaultMoment): boolean => isOrdinary(moment) && moment.traits.ordinary === 'load';
const labelsOf = (faults: readonly FaultMoment[]): Set<string> => new Set(faults.map(({ fault }) => fault.label));

/** The runs without some faults. Whenever one fails in the same way, the next ones begin from it. */
class Omissions {
  plan: RunPlan;
  kept: readonly FaultMoment[];
  needed: FaultMoment[] = [];
  smaller: FaultCheck['smaller'];
  passing: TraceRecord[][] | undefined;
  /** Each is about the run without its fault. */
  readonly notes = new Map<FaultMoment, string>();
  private readonly known = new Map<string, Shown>();
  private readonly failed: FailedRun;
  private readonly run: Run;
  private readonly symptomPlace: number;

  constructor(failed: FailedRun, all: readonly FaultMoment[], run: Run, symptomPlace: number) {
    this.symptomPlace = symptomPlace;
    this.failed = failed;
    this.plan = failed.plan;
    this.kept = all;
    this.run = run;
  }

  get suspects(): FaultMoment[] {
    return this.kept.filter((each) => !isLoad(each));
  }

  /** Drops faults from the end, first those after the symptom. */
  async findLast(): Promise<void> {
    const { suspects, kept: all, symptomPlace: place } = this;
    const guess = suspects.filter((each) => each.place <= place).length;
    const { count, isLastNeeded } = await shortestPrefix(suspects.length, guess, (first) => {
      const untilPlace = Math.max(place, suspects[first]!.place);
      const isKept = (each: FaultMoment): boolean => each.place < (isLoad(each) ? untilPlace : suspects[first]!.place);
      return this.tryWith(all.filter(isKept));
    });
    if (isLastNeeded) this.needed.push(suspects[count - 1]!);
  }

  async tryUnaided(): Promise<void> {
    const { decisions: _listed, ...undecided } = this.plan;
    const ordinary = this.kept.filter(isOrdinary);
    if (ordinary.length === this.kept.length) return;
    let shown = await this.tryWith(ordinary);
    if (this.failed.finding.property !== 'INV-WORKLOAD' || undecided.alerts !== null) return;
    const firstSeed = undecided.seed > OTHER_SEEDS ? 1 : 1 + OTHER_SEEDS;
    for (let seed = firstSeed; seed < firstSeed + OTHER_SEEDS && shown === 'gone'; seed++)
      shown = await this.tryWith(ordinary, { ...undecided, seed });
  }

  async tryEach(): Promise<void> {
    const { kept: before } = this;
    const loads = this.kept.filter((each) => isLoad(each) && each.weight > 0);
    for (const fault of [...this.suspects.toReversed(), ...(loads.length === 1 ? loads : [])]) {
      if (this.needed.includes(fault)) continue;
      if ((await this.tryWith(this.kept.filter((each) => each !== fault))) === 'gone') this.needed.push(fault);
    }
    // A fault may have been needed only beside one that has since been dropped.
    if (this.kept !== before && this.needed.length > 1)
      for (const fault of this.needed) await this.tryWith(this.kept.filter((each) => each !== fault));
  }

  private async tryWith(faults: readonly FaultMoment[], base = this.plan): Promise<Shown> {
    const key = JSON.stringify([base.seed, ...labelsOf(faults)]);
    if (!this.known.has(key)) this.known.set(key, await this.shownWith(faults, withMoments(this.failed, base, faults)));
    return this.known.get(key)!;
  }

  private async shownWith(faults: readonly FaultMoment[], plan: RunPlan): Promise<Shown> {
    const { failed, run } = this;
    const dropped = this.kept.filter((each) => !faults.includes(each));
    const first = dropped.find((each) => !isLoad(each)) ?? dropped[0]!;
    // A run that shrinking has made is not repeated only for its trace.
    const recording =
      shownBy(run.known?.(plan), failed.finding) !== 'gone' && faults.filter((each) => !isLoad(each)).length <= FEW;
    const outcome = await run(plan, { recording }).catch(ignoreUserError);
    const shown = shownBy(outcome?.result, failed.finding);
    if (outcome === undefined) return shown;
    const { verdict, findings, faultsFired } = outcome.result;
    if (recording) this.passing ??= [];
    if (recording && verdict === 'passed')
      this.passing!.push(outcome.records.filter(({ kind }) => kind === RECORD.log));
    const without = `Without ${faultList([first], failed)}${dropped.filter((each) => !isLoad(each)).length > 1 ? ' and later faults' : ''}`;
    const missed = faults.filter((each) => !isLoad(each) && !faultsFired.includes(each.fault.label));
    if (shown === 'gone' && missed.length > 0) {
      this.notes.set(
        first,
        `${without} the failure did not come, but ${faultList(missed, failed)} no longer took effect.`,
      );
      return 'unclear';
    }
    const finding = findingAtCheck(outcome.result, failed.finding);
    if (finding === null && verdict === 'failed')
      this.notes.set(first, `${without}, the run fails in another way: ${findings[0]?.site}.`);
    if (finding === null) return shown;
    const earlier = dropped.filter(({ place }) => place <= this.symptomPlace);
    if (earlier.length > 0 && lastRestartIn(failed) < 0) {
      const recorded = recording ? outcome : await run(plan, { recording: true }).catch(ignoreUserError);
      if (recorded === undefined) return 'unclear';
      if (lastRestartIn(recorded) >= 0) {
        // The restart at the end may take the place of one that was left out. Any other fault may only have set the timing.
        if (!earlier.some(({ traits }) => traits.stops || traits.restarts)) return 'unclear';
        this.notes.set(first, `${without}, the restart at the end of the run leads to the same failure.`);
        return 'gone';
      }
    }
    if (shown !== 'same') return shown;
    [this.plan, this.kept] = [plan, faults];
    this.needed = this.needed.filter((each) => faults.includes(each));
    if (recording) this.smaller = { recorded: outcome, finding };
    return shown;
  }
}

/** With `isMinimal`, shrinking has already tried the plan without each of its faults. */
export async function checkFaults(
  system: System,
  recorded: Recorded,
  finding: Finding,
  run: Run,
  isMinimal: boolean,
): Promise<FaultCheck> {
  const failed = failedRun(system, recorded, finding);
  const moments = momentsOf(system, recorded, failed);
  const all = faultMoments(failed, system.faults);
  const chain = system.narrator?.chain?.(failed, moments);
  const symptomUs = chain?.failedUs ?? chain?.end.atUs ?? Infinity;
  const symptomPlace = failed.records.findLastIndex(({ atUs }) => atUs <= symptomUs);
  const runs = new Omissions(failed, all, run, symptomPlace);
  if (isMinimal) runs.needed = all.filter(({ weight }) => weight > 0);
  else await runs.findLast();
  // This plan still gives the failed run up to its symptom.
  const { plan } = runs;
  const { loss, harmless, notes } = await checkLosses(withMoments(failed, plan, runs.kept), finding, moments, run);
  await runs.tryUnaided();
  const areFew = runs.suspects.length <= FEW;
  if (areFew) await runs.tryEach();
  const { kept, passing, smaller } = runs;
  const isUnaided = kept.every(isOrdinary);
  const split = await neededSplit({ ...failed, plan }, symptomPlace, isUnaided, run);
  // A round that never began was in none of these runs. It would take the turn of one that is left out.
  const hasPart = ({ kind, label }: FaultPlan): boolean => kind !== ROUND || labelsOf(all).has(label);
  return {
    needless: labelsOf(all.filter((each) => !kept.includes(each))),
    needed: labelsOf(runs.needed),
    isUnsure: false,
    faults: (runs.plan.seed === plan.seed ? runs.plan : plan).faults.filter(hasPart),
    notes: [
      ...kept.flatMap((each) => runs.notes.get(each) ?? []).slice(-NOTES_MAX),
      ...notes,
      ...(areFew ? [] : [UNTESTED]),
    ],
    loss,
    harmless,
    split,
    passing,
    // A loss and a split read are known by their places in the failed run.
    smaller: (loss ?? split) === undefined ? smaller : undefined,
  };
}

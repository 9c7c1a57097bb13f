/** The systematic search for races and half-done requests. docs/reference/races.md describes the method. */

import type { RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { ExerciseSum } from '../../report/exercised.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { explanation } from '../../report/findings.ts';
import { runOn } from '../../system/prepare/system.ts';
import type { RaceSearch } from '../../system/results.ts';
import type { Case } from './cases.ts';
import { inferenceText } from './delivery.ts';
import { RunDriver, RunEnded } from './driver.ts';
import { SharedSystem } from './isolation.ts';
import type { Journey } from './journeys/journey.ts';
import type { JourneySubject } from './journeys/subject.ts';
import { journeyPlan, journeysOf } from './journeys/system.ts';
import { type RaceKind, tryAttempts } from './kinds/kind.ts';
import { KINDS } from './kinds/table.ts';
import { Idle, learnJourney } from './learn.ts';
import { SystemProfile } from './profile.ts';
import { TrialRunner } from './runner.ts';
import { Schedule } from './schedule.ts';
import { Suspects } from './suspects.ts';
import { patternOf, raceSettingsOf } from './system.ts';
import { type Listener, type Trials, tryCase, withRestarts } from './trials.ts';
import { requestsText } from './words.ts';

/** Logs and dead rows pile up in a shared system, so a new one is started after so many trials. */
const TRIALS_PER_RUN = 1_500;
/** Coming back from a confirmation costs a boot. So each suspicion but the first waits for so many trials, and for others. */
const TRIALS_BEFORE_CONFIRMING = 25;

const NAMED_MAX = 3;

interface Planned extends Case {
  readonly kind: RaceKind;
}

interface SearchOptions {
  /** Asked before each trial. */
  isOver(): boolean;
  /** The time until then, which the journeys and the kinds share. It is infinite without a limit. */
  leftMs(): number;
  /** Hears each finding when a fresh run has confirmed it. */
  onFinding(recorded: RunOutcome): Promise<void> | void;
  /** Called between two trials, with how far the search is. */
  pause(progress: string): Promise<void> | void;
}

export async function searchRaces(system: System, options: SearchOptions): Promise<RaceSearch> {
  const suspects = new Suspects();
  const searches = journeysOf(system).map((journey) => new JourneySearch(system, journey, suspects, options));
  // What one journey does not need of its share goes to the later ones, and then to those that have not finished.
  for (let open = searches; open.length > 0 && !options.isOver(); open = open.filter(({ isDone }) => !isDone))
    for (const [at, search] of open.entries()) await search.run(1 / (open.length - at));
  const kinds: Record<string, number> = {};
  for (const [title, count] of searches.flatMap((each) => [...each.kinds])) kinds[title] = (kinds[title] ?? 0) + count;
  const sum = (count: (search: JourneySearch) => number): number =>
    searches.reduce((all, each) => all + count(each), 0);
  const confirmed = Map.groupBy(
    suspects.all.filter(({ site }) => site !== undefined),
    ({ site }) => site!,
  );
  const unconfirmed = suspects.all.filter(({ site }) => site === undefined);
  const exercised = new ExerciseSum();
  for (const run of searches.flatMap(({ runs }) => runs)) exercised.add(run);
  const tables = searches.flatMap(({ names }) => names);
  const unknown = raceSettingsOf(system).ignore.filter(
    (name) => tables.length > 0 && !tables.some((each) => patternOf(name).test(each)),
  );
  return {
    writes: sum(({ writes }) => writes),
    pairs: sum(({ tried }) => tried.pairs),
    interleavings: sum(({ tried }) => tried.interleavings),
    interruptions: sum(({ tried }) => tried.interruptions),
    kinds,
    inferred: [...new Set(searches.flatMap(({ inferred }) => inferred))],
    findings: [...confirmed].map(([site, all]) => ({
      site,
      requests: [...new Set(all.flatMap(({ requests }) => [...requests]))],
    })),
    notes: [
      ...suspects.notes,
      ...unconfirmed.map(({ harm, requests }) => ({
        grade: 'unconfirmed',
        text: `${harm} (a fresh run did not confirm this)`,
        alsoWith: [...requests].slice(1),
      })),
    ],
    leftOut: searches.flatMap((each) => [...each.leftOut, ...each.unreached]),
    notCompared: [...new Set(searches.flatMap(({ profile }) => [...profile.restless, ...profile.arbitrary]))].sort(),
    unknownIgnores: unknown,
    // The search injects its faults by itself, and has counted them above.
    exercised: exercised.result().lines.filter((line) => !line.startsWith('Faults')),
  };
}

/** The search in one journey. It shares a running system among its trials, and leaves that to confirm a suspicion. */
class JourneySearch {
  readonly profile = new SystemProfile();
  readonly tried = { pairs: 0, interleavings: 0, interruptions: 0 };
  /** By title, the trials of the kinds that have a method of their own. */
  readonly kinds = new Map<string, number>();
  readonly inferred: string[] = [];
  readonly leftOut: string[] = [];
  /** The shared runs. */
  readonly runs: RunResult[] = [];
  writes = 0;
  /** The tables and columns that the journey has changed or could change. */
  names: readonly string[] = [];
  private readonly system: System;
  private readonly journey: Journey;
  private readonly suspects: Suspects;
  private readonly options: SearchOptions;
  private readonly plan: RunPlan;
  /** Undefined until the journey has been watched. */
  private schedule: Schedule<Planned> | undefined;
  private current: Planned | undefined;
  /** The cases that the present run has begun. One whose kind has used its share goes on later. */
  private readonly begun = new Map<Planned, Trials>();
  private isLeavingRun = false;
  /** The time that belongs to other journeys. */
  private reservedMs = 0;
  private missed = 0;

  constructor(system: System, journey: Journey, suspects: Suspects, options: SearchOptions) {
    this.system = system;
    this.journey = journey;
    this.suspects = suspects;
    this.options = options;
    const plan = journeyPlan(system, journey, 1);
    this.plan = { ...plan, limits: { ...plan.limits, eventsMax: Number.MAX_SAFE_INTEGER } };
  }

  get isDone(): boolean {
    return this.schedule?.left.length === 0;
  }

  /** Uses at most this part of the time that is left. */
  async run(share: number): Promise<void> {
    const leftMs = this.options.leftMs();
    this.reservedMs = leftMs === Infinity ? 0 : leftMs * (1 - share);
    while (this.goesOn) {
      const problem = await this.shareSystem();
      await this.confirm();
      if (problem !== '') this.skip(problem);
    }
  }

  get unreached(): string[] {
    const { schedule, missed } = this;
    const { file } = this.journey;
    if (schedule === undefined) return [`all of ${file}, because the search was stopped`];
    const stopped = [...Map.groupBy(schedule.left, ({ kind }) => kind.title)].map(([title, left]) => {
      const all = schedule.all.filter(({ kind }) => kind.title === title);
      const names = [...new Set(left.map(requestsText))];
      const such = `${names.slice(0, NAMED_MAX).join('; ')}${names.length > NAMED_MAX ? '; ...' : ''}`;
      return `${left.length} of ${countText(all.length, 'case')} of ${title} in ${file}, because the search was stopped: ${such}`;
    });
    const misses = `${countText(missed, 'trial')} of ${file}, because the request did not send the same statement again`;
    return missed === 0 ? stopped : [misses, ...stopped];
  }

  private get leftMs(): number {
    return this.options.leftMs() - this.reservedMs;
  }

  private get goesOn(): boolean {
    return !this.isDone && !this.options.isOver() && this.leftMs > 0;
  }

  private skip(problem: string): void {
    this.schedule ??= new Schedule([]);
    const current = this.current ?? this.schedule.left[0];
    this.leftOut.push(`${current === undefined ? `all of ${this.journey.file}` : nameOf(current)}, because ${problem}`);
    if (current !== undefined) this.schedule.finish(current);
  }

  /** Returns why the present case cannot be tried, or ''. */
  private async shareSystem(): Promise<string> {
    let problem = '';
    const build: System['build'] = (engine, options) => {
      const subject = this.system.build(engine, options) as JourneySubject;
      const driver = new RunDriver(subject.steered());
      subject.drive = () => {
        // The run stays open between two cases, so that progress is shown and Ctrl-C is heard.
        subject.judging = this.drive(subject, driver).then((ending) => void (problem = ending));
        return '';
      };
      return subject;
    };
    try {
      this.runs.push((await runOn({ ...this.system, build }, this.plan, { recording: false })).result);
    } catch (error) {
      if (!(error instanceof RunEnded)) throw error;
      return `the run ended early (${error.message})`;
    }
    return problem;
  }

  private async drive(subject: JourneySubject, driver: RunDriver): Promise<string> {
    const { suspects } = this;
    [this.current, this.isLeavingRun] = [undefined, false];
    this.begun.clear();
    await undefined;
    try {
      const runner = driver.run.watched(() => this.begin(driver));
      if (typeof runner === 'string') return runner;
      const patience = suspects.all.some(({ site }) => site !== undefined) ? TRIALS_BEFORE_CONFIRMING : 0;
      for (let trialsMax = TRIALS_PER_RUN; this.goesOn && (this.current !== undefined || runner.trials < trialsMax);) {
        await this.tryNext(runner);
        if (this.current === undefined && suspects.all.some(({ waiting }) => waiting.length > 0))
          trialsMax = Math.min(trialsMax, runner.trials + patience);
      }
      // The cases that are not finished report their trials, and begin anew in a later run.
      this.isLeavingRun = true;
      for (const [each, trials] of this.begun) this.count(each, driver.run.watched(() => trials.next()).value ?? 0);
      return '';
    } catch (error) {
      throw subject.evidence.mistake ?? error;
    } finally {
      subject.judging = undefined;
      subject.guarded(() => {});
    }
  }

  private begin(driver: RunDriver): TrialRunner | string {
    const { ignore, seconds } = raceSettingsOf(this.system);
    if (!driver.boot()) return 'the service does not start';
    if (this.schedule !== undefined) return new TrialRunner(driver, this.profile, ignore.map(patternOf));
    const booted = seconds.size === 0 ? undefined : new SharedSystem(driver).save();
    const idle = new Idle(driver, this.profile);
    const runner = new TrialRunner(driver, this.profile, ignore.map(patternOf), booted);
    const known = learnJourney(runner, idle);
    if (typeof known === 'string') return known;
    for (const [problem, steps] of Map.groupBy(known, (each) => each.problem))
      if (problem !== '') this.leftOut.push(`${listText(steps.map(({ move }) => move.route))}, because ${problem}`);
    this.writes = known.filter(({ role }) => role === 'write').length;
    this.names = known.flatMap(({ names }) => names);
    for (const { move, delivery } of known)
      if (delivery?.reason) this.inferred.push(inferenceText(move.route, delivery));
    const facts = { steps: known, timers: idle.timers, profile: this.profile, seconds };
    this.schedule = new Schedule(KINDS.flatMap((kind) => kind.cases(facts).map((each) => ({ ...each, kind }))));
    return runner;
  }

  private *trialsOf(runner: TrialRunner, planned: Planned): Trials {
    const { suspects } = this;
    const { method } = planned.kind;
    const each = raceSettingsOf(this.system).isolate ? withRestarts(runner, planned) : planned;
    const listener: Listener = {
      isKnown: (attempt, verdict) => suspects.isKnown(attempt, verdict),
      onVerdict: (attempt, verdict, quick) => suspects.onVerdict(attempt, verdict, quick),
      onMiss: () => void this.missed++,
      goesOn: () => !this.isLeavingRun,
    };
    return yield* method ? tryAttempts(runner, method, each, listener) : tryCase(runner, each, listener);
  }

  /** Runs one trial of the case whose turn it is. */
  private async tryNext(runner: TrialRunner): Promise<void> {
    const { leftMs, begun } = this;
    const schedule = this.schedule!;
    const next = (this.current = schedule.next(leftMs)!);
    if (!begun.has(next)) begun.set(next, this.trialsOf(runner, next));
    const step = runner.driver.run.watched(() => begun.get(next)!.next());
    if (leftMs < Infinity) schedule.charge(next, leftMs - this.leftMs);
    if (step.done) {
      begun.delete(next);
      schedule.finish(next);
      this.current = undefined;
      this.count(next, step.value);
      if (step.value === 0 && next.isLate !== undefined)
        this.leftOut.push(`${nameOf(next)}, because it does not run in the same way again`);
    }
    const { all, left } = schedule;
    await this.options.pause(`${all.length - left.length} of ${countText(all.length, 'case')} of ${this.journey.file}`);
  }

  private count({ kind, requests }: Planned, reached: number): void {
    const { tried, kinds } = this;
    if (reached === 0) return;
    if (kind.method !== undefined) kinds.set(kind.title, (kinds.get(kind.title) ?? 0) + reached);
    else if (requests.length === 1) tried.interruptions += reached;
    else {
      tried.pairs++;
      tried.interleavings += reached;
    }
  }

  private async confirm(): Promise<void> {
    const { system, journey, options } = this;
    for (const suspect of this.suspects.all)
      for (const attempt of suspect.waiting.splice(0)) {
        if (suspect.site !== undefined) break;
        suspect.tried++;
        const plan = {
          ...journeyPlan(system, journey, 1),
          trial: { ...attempt, testsCure: true, lessons: this.profile.stored },
        };
        const recorded = await runOn(system, plan, { recording: true });
        const { result } = recorded;
        if (result.verdict === 'inconclusive' && result.reason !== 'vacuous')
          this.leftOut.push(
            `the confirmation of ${requestsText(attempt)}, because it proves nothing: ${explanation(result)}`,
          );
        if (result.verdict !== 'failed') continue;
        const { site } = result.findings[0]!;
        const isNew = this.suspects.all.every((each) => each.site !== site);
        suspect.site = site;
        if (isNew) await options.onFinding(recorded);
      }
  }
}

function nameOf(each: Planned): string {
  if (each.kind.method !== undefined) return `${requestsText(each)} (${each.kind.title})`;
  if (each.requests.length > 1) return requestsText(each);
  return `the interruptions of ${each.isLate ? 'the background work of ' : ''}${requestsText(each)}`;
}

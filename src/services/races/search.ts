/** The systematic search for races and half-done requests. docs/reference/races.md describes the method. */
import type { RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { ExerciseSum } from '../../report/exercised.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { explanation } from '../../report/findings.ts';
import type { Journey } from '../journeys/journey.ts';
import { journeyPlan, journeysOf } from '../journeys/system.ts';
import type { ProgramsSubject } from '../programs/subject.ts';
import type { RaceSearch } from '../results.ts';
import { runOn } from '../run/system.ts';
import { type Case, casesOf } from './cases.ts';
import { RunDriver, RunEnded } from './driver.ts';
import { Idle, learnJourney } from './learn.ts';
import { SystemProfile } from './profile.ts';
import { TrialRunner } from './runner.ts';
import { Suspects } from './suspects.ts';
import { patternOf, raceSettingsOf } from './system.ts';
import { tryCase, withRestarts } from './trials.ts';
import { requestsText } from './words.ts';

/** Logs and dead rows pile up in a shared system, so a new one is started after so many trials. */
const TRIALS_PER_RUN = 1_500;
/** Coming back from a confirmation costs a boot. So each suspicion but the first waits for so many trials, and for others. */
const TRIALS_BEFORE_CONFIRMING = 25;
/** After so many events, a long case pauses between two trials. */
const EVENTS_PER_TURN = 5_000;
const NAMED_MAX = 5;

interface SearchOptions {
  /** Asked before each trial. */
  isOver(): boolean;
  /** Hears each finding when a fresh run has confirmed it. */
  onFinding(recorded: RunOutcome): Promise<void> | void;
  /** Called between two cases and within long ones, with how far the search is. */
  pause(progress: string): Promise<void> | void;
}

export async function searchRaces(system: System, options: SearchOptions): Promise<RaceSearch> {
  const suspects = new Suspects();
  const searches = journeysOf(system).map((journey) => new JourneySearch(system, journey, suspects, options));
  for (const search of searches) await search.run();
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
    leftOut: searches.flatMap((each) => each.leftOut),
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
  private cases: readonly Case[] | undefined;
  private done = 0;
  private missed = 0;

  constructor(system: System, journey: Journey, suspects: Suspects, options: SearchOptions) {
    this.system = system;
    this.journey = journey;
    this.suspects = suspects;
    this.options = options;
    const plan = journeyPlan(system, journey, 1);
    this.plan = { ...plan, limits: { ...plan.limits, eventsMax: Number.MAX_SAFE_INTEGER } };
  }

  async run(): Promise<void> {
    while (this.goesOn) {
      const problem = await this.shareSystem();
      await this.confirm();
      if (problem !== '') this.skip(problem);
    }
    if (this.missed > 0)
      this.leftOut.push(
        `${countText(this.missed, 'trial')} of ${this.journey.file}, because the request did not send the same statement again`,
      );
    const left = this.cases?.slice(this.done);
    if (left === undefined) this.leftOut.push(`all of ${this.journey.file}, because the search was stopped`);
    else if (left.length > 0) {
      const names = [...new Set(left.map(nameOf))];
      const such = `${names.slice(0, NAMED_MAX).join('; ')}${names.length > NAMED_MAX ? '; ...' : ''}`;
      this.leftOut.push(
        `${left.length} of ${countText(this.cases!.length, 'case')} of ${this.journey.file}, because the search was stopped: ${such}`,
      );
    }
  }

  private get goesOn(): boolean {
    return (this.cases === undefined || this.done < this.cases.length) && !this.options.isOver();
  }

  private skip(problem: string): void {
    const current = this.cases?.[this.done++];
    this.leftOut.push(`${current === undefined ? `all of ${this.journey.file}` : nameOf(current)}, because ${problem}`);
    this.cases ??= [];
  }

  /** Returns why the present case cannot be tried, or ''. */
  private async shareSystem(): Promise<string> {
    let problem = '';
    const build: System['build'] = (engine, options) => {
      const subject = this.system.build(engine, options) as ProgramsSubject;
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

  private async drive(subject: ProgramsSubject, driver: RunDriver): Promise<string> {
    const { suspects } = this;
    await undefined;
    try {
      const runner = driver.run.watched(() => this.begin(driver));
      if (typeof runner === 'string') return runner;
      const patience = suspects.all.some(({ site }) => site !== undefined) ? TRIALS_BEFORE_CONFIRMING : 0;
      for (let trialsMax = TRIALS_PER_RUN; this.goesOn && runner.trials < trialsMax; ) {
        await this.tryNext(runner);
        if (suspects.all.some(({ waiting }) => waiting.length > 0))
          trialsMax = Math.min(trialsMax, runner.trials + patience);
      }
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
    const idle = this.cases === undefined ? new Idle(driver, this.profile) : undefined;
    const runner = new TrialRunner(driver, this.profile, ignore.map(patternOf));
    if (idle === undefined) return runner;
    const known = learnJourney(runner, idle);
    if (typeof known === 'string') return known;
    for (const [problem, steps] of Map.groupBy(known, (each) => each.problem))
      if (problem !== '') this.leftOut.push(`${listText(steps.map(({ move }) => move.route))}, because ${problem}`);
    this.writes = known.filter(({ role }) => role === 'write').length;
    this.names = known.flatMap(({ names }) => names);
    this.cases = casesOf(known, ({ prints }) => seconds.get(prints.find(({ isLate }) => !isLate)?.client ?? ''));
    return runner;
  }

  private async tryNext(runner: TrialRunner): Promise<void> {
    const { suspects, options, tried } = this;
    const next = this.cases![this.done]!;
    let isCut = false;
    const trials = tryCase(runner, raceSettingsOf(this.system).isolate ? withRestarts(runner, next) : next, {
      isKnown: (attempt, verdict) => suspects.isKnown(attempt, verdict),
      onVerdict: (attempt, verdict, quick) => suspects.onVerdict(attempt, verdict, quick),
      onMiss: () => void this.missed++,
      goesOn: () => !(isCut ||= options.isOver()),
    });
    let step: IteratorResult<void, number> | undefined;
    const goOn = (): void => {
      const untilEvent = runner.driver.run.engine.world.events + EVENTS_PER_TURN;
      do step = trials.next();
      while (!step.done && runner.driver.run.engine.world.events < untilEvent);
    };
    while (step?.done !== true) {
      runner.driver.run.watched(goOn);
      await options.pause(`${this.done} of ${countText(this.cases!.length, 'case')} of ${this.journey.file}`);
    }
    const reached = step.value;
    if (next.requests.length === 1) {
      tried.interruptions += reached;
      if (reached === 0 && !isCut) this.leftOut.push(`${nameOf(next)}, because it does not run in the same way again`);
    } else if (reached > 0) {
      tried.pairs++;
      tried.interleavings += reached;
    }
    if (!isCut) this.done++;
  }

  private async confirm(): Promise<void> {
    const { system, journey, options } = this;
    for (const suspect of this.suspects.all)
      for (const attempt of suspect.waiting.splice(0)) {
        if (suspect.site !== undefined) break;
        suspect.tried++;
        const plan = { ...journeyPlan(system, journey, 1), trial: { ...attempt, lessons: this.profile.stored } };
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

function nameOf(each: Case): string {
  if (each.requests.length > 1) return requestsText(each);
  return `the interruptions of ${each.isLate ? 'the background work of ' : ''}${requestsText(each)}`;
}

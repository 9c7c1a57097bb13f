/** A system with journeys also runs plans that have a trial. */

import type { Engine } from '../../engine/engine.ts';
import type { System } from '../../engine/system.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import type { RunPlan, TrialPlan } from '../../plan/plan.ts';
import { giveExplanation } from '../../report/explain/given.ts';
import { runTrial } from './confirm.ts';
import { RunDriver, RunEnded } from './driver.ts';
import { explanationOf } from './explain.ts';
import { isSerious } from './grades.ts';
import type { JourneySubject } from './journeys/subject.ts';
import { formerSiteOf, HALF_DONE, harmOf, propertyOf, RACE, siteOf } from './words.ts';

/** What the search needs of a definition. */
interface RaceSettings {
  /** Tables and columns, in which `*` stands for any text. */
  readonly ignore: readonly string[];
  /** By service, the host of its second instance. */
  readonly seconds: ReadonlyMap<string, string>;
  readonly isolate: boolean;
}

/** A property of the system, so that it survives when the system is wrapped. */
const SETTINGS = Symbol('races');

export const raceSettingsOf = (system: System): RaceSettings => Reflect.get(system, SETTINGS);

/** A column's pattern also matches the fields inside it. */
export const patternOf = (name: string): RegExp =>
  new RegExp(`^${name.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*')}($|\\.)`);

export function withTrials(system: System, settings: RaceSettings): System {
  const { narrator, shrinking } = system;
  const ignored = settings.ignore.map(patternOf);
  const whole: System = {
    ...system,
    build(engine, options) {
      const subject = system.build(engine, options) as JourneySubject;
      const { trial } = engine.plan;
      if (trial === undefined) return subject;
      const driver = new RunDriver(subject.steered());
      subject.drive = () => {
        const unproved = subject.guarded(() => drive(engine, driver, trial, ignored));
        if (subject.evidence.mistake !== null) throw subject.evidence.mistake;
        return unproved;
      };
      return subject;
    },
    narrator: {
      ...narrator!,
      violations: { ...narrator!.violations, [RACE]: '{harm}', [HALF_DONE]: '{harm}' },
    },
    shrinking: {
      ...shrinking,
      tighter: (plan) => (plan.trial ? withFewerRequests(plan, plan.trial) : (shrinking?.tighter?.(plan) ?? [])),
    },
  };
  return Object.assign(whole, { [SETTINGS]: settings });
}

/** Returns why the run proves nothing, or ''. */
function drive(engine: Engine, driver: RunDriver, trial: TrialPlan, ignored: readonly RegExp[]): string {
  let verdict: ReturnType<typeof runTrial>;
  try {
    verdict = runTrial(driver, trial, ignored);
  } catch (error) {
    if (error instanceof RunEnded) return '';
    throw error;
  }
  if (typeof verdict === 'string') return verdict;
  if (verdict === null || !isSerious(verdict.grade)) return '';
  const { world } = engine;
  const site = siteOf(trial, verdict);
  const former = formerly(() =>
    formerSiteOf(trial, verdict) === site ? {} : { formerSite: formerSiteOf(trial, verdict) },
  );
  const args: FindingFacts = { harm: harmOf(trial, verdict), ...former };
  // Naming a statement's tables may ask a server, so this is done whether or not the run is recorded.
  const explanation = explanationOf(trial, verdict, (name) => world.machine(name)?.id ?? -1);
  driver.note(`the comparison shows that ${args.harm}`);
  if (world.trace.recording) giveExplanation(world.trace.records.at(-1)!, explanation);
  engine.report(propertyOf(trial, verdict), site, args);
  return '';
}

/** The shortest first. A journey usually begins with its logins, which the trial needs. */
function withFewerRequests(plan: RunPlan, trial: TrialPlan): RunPlan[] {
  const { before } = trial;
  const beginnings = before.map((_, length) => before.slice(0, length));
  const others = before.slice(0, -1).map((_, at) => before.toSpliced(at, 1));
  return [...beginnings, ...others.reverse()].map((each) => ({ ...plan, trial: { ...trial, before: each } }));
}

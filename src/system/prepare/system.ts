import { hash } from 'node:crypto';
import { cutOffAt, preparationLimitMs } from '../../campaign/time-limit.ts';
import { blankPlan, LIMITS_DEFAULT } from '../../engine/blank-plan.ts';
import type { Engine } from '../../engine/engine.ts';
import type { FirstRun } from '../../engine/first-run.ts';
import { runRandom } from '../../engine/random-run.ts';
import { type RunOptions, runSystem } from '../../engine/run.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { isBuiltIn, lend } from '../../engine/systems/known.ts';
import { preparedFor } from '../../engine/systems/of-plan.ts';
import { runToEnd } from '../../engine/systems/run-to-end.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import { HOUR } from '../../sim/time.ts';
import { resolved } from '../definition/defaults.ts';
import type { Definition } from '../definition/definition.ts';
import { startMsOf } from '../definition/form.ts';
import { partsOf } from '../definition/hosts.ts';
import { chosenOf, plannedValues, usualSettings } from '../definition/settings.ts';
import { DATA_ZONE } from '../definition/storage-faults.ts';
import { narratorWith } from '../explain/narrator.ts';
import type { Traffic } from '../planner/aimed.ts';
import type { Baseline } from '../planner/draw.ts';
import { type Planning, plannerOf } from '../planner/planner.ts';
import { PLANNER_SETTINGS } from '../planner/strategy.ts';
import { collectGarbageIfDue, collectGarbageWithin } from '../programs/garbage.ts';
import { historyOf } from '../run/history.ts';
import type { Replication } from '../run/replication.ts';
import { lookAtBrokenRules } from '../run/second-look/second-look.ts';
import type { UserSubject } from '../run/subject.ts';
import { judgedFirstRun } from '../work/first-run.ts';

/** Events bound a run; time need not, and a definition may ask for days. */
const LIMITS = { ...LIMITS_DEFAULT, virtualUsMax: 2_000 * HOUR };

/** A key of definitions that firedrill makes itself. It gives their run without faults another seed than 0. */
export const FIRST_SEED = Symbol('first seed');

type Watched = { readonly watcher?: { built(engine: Engine): void } };

/** Runs a plan of this system, although other tests of the process may have one of the same name. */
export async function runOn(given: System, plan: RunPlan, options: RunOptions & Watched) {
  const system = await preparedFor(given, plan);
  lend(given);
  const { outcome, subject } = await runToEnd(system, options, (how, onBuilt) =>
    runSystem(system, plan, how, (engine) => {
      if (onBuilt) onBuilt(engine);
      else options.watcher?.built(engine);
      return runRandom(engine);
    }),
  );
  return { ...outcome, subject: subject as UserSubject };
}

export type Builder<Run = UserSubject> = (engine: Engine, options: BuildOptions, baseline: Baseline | null) => Run;

/** What is needed to run a definition. */
export interface Runnable<Run = UserSubject> {
  readonly id: string;
  readonly definition: Definition<unknown> & { readonly [FIRST_SEED]?: number };
  readonly build: Builder<Run>;
  readonly replication?: Replication | undefined;
}

export interface BaselineRun<Run = UserSubject> {
  readonly subject: Run;
  readonly result: RunResult;
  readonly firstRun: FirstRun;
}

/** What a system takes from its run without faults. It is plain data, so that it can be kept between processes. */
export interface Learned {
  readonly baseline: Baseline;
  readonly shown: Pick<System, 'digest' | 'heads' | 'firstRun' | 'baselineId'>;
}

function learnedForPlans(baseline: Baseline | null): NonNullable<System['learned']> {
  const { routineEnds, followersTake = [] } = baseline ?? {};
  return { ...(routineEnds && { routineEnds }), ...(followersTake.length > 0 && { followersTake }) };
}

/** A user's definition on the contract of a system. Its plans have no faults yet. */
export function blankSystem({ id, definition, build, replication }: Runnable, baseline: Baseline | null): System {
  if (isBuiltIn(id))
    throw new UserError(`${id} is the name of one of firedrill's own systems`, 'choose another `name`');
  const names = partsOf(definition).map(([name]) => name);
  const replicaCount = Object.keys(definition.services).length;
  const clientCount = names.length - replicaCount;
  const learned = learnedForPlans(baseline);
  const blank = (seed: number): RunPlan => ({
    ...blankPlan(id, seed, { replicaCount, clientCount, ...chosenOf(definition) }),
    limits: LIMITS,
    startWallMs: startMsOf(definition),
    ...learned,
  });
  return {
    id,
    subject: () => `the code of ${id} on simulated hosts`,
    hosts: () => names.map((name, host) => ({ name, role: host < replicaCount ? 'replica' : 'client' })),
    draw: blank,
    learned,
    faults: replication?.faults(definition) ?? [],
    hasWorkload: definition.workload !== undefined,
    durationMs: resolved(definition).durationMs,
    settings: { ...usualSettings(definition), ...PLANNER_SETTINGS },
    listedValues: Object.fromEntries(plannedValues(definition)),
    zones: [DATA_ZONE],
    history: () => historyOf(definition.workload),
    guards: [],
    mutants: [],
    meanings: {},
    narrator: {
      ...narratorWith(replication?.narrator(definition)),
      ...(definition.state !== undefined && { isReplicated: true }),
    },
    ...(definition.state !== undefined && { secondLook: lookAtBrokenRules }),
    build(engine, options) {
      const { cluster } = engine.plan;
      // This also keeps shrinking from taking a client away, whose absence `atEnd` might take for the failure.
      if (cluster.replicaCount !== replicaCount || cluster.clientCount !== clientCount) {
        throw new UserError(
          `the plan was made for other hosts than ${names.join(', ')}`,
          'run its seed again, or go back to the definition that made it',
        );
      }
      if (baseline !== null) collectGarbageIfDue();
      const subject = build(engine, options, baseline);
      collectGarbageWithin(subject.world);
      return subject.replicatedBy(replication);
    },
  };
}

export const baselinePlanOf = (runnable: Runnable): RunPlan => ({
  ...blankSystem(runnable, null).draw(runnable.definition[FIRST_SEED] ?? 0),
  isBaseline: true,
});

/** Runs a definition once without faults, which shows where to aim them. */
export async function runBaseline<Run extends UserSubject>(
  runnable: Runnable<Run>,
  mustStop?: () => boolean,
): Promise<BaselineRun<Run>> {
  const { definition } = runnable;
  const system = blankSystem(runnable, null);
  const run = cutOffAt(
    preparationLimitMs(),
    (each: RunPlan, how) => runOn(system, each, how),
    'the run without faults',
  );
  const { subject, result } = await run(baselinePlanOf(runnable), { recording: false, mustStop });
  return {
    subject: subject as Run,
    result,
    firstRun: judgedFirstRun(result, subject.observe(), definition, subject.lastRestart),
  };
}

/** `code` identifies the user's code that has run. */
export function learnedFrom({ subject, result, firstRun }: BaselineRun, code: readonly unknown[]): Learned {
  const digest = hash('sha256', [result.traceHash, ...code].join()).slice(0, 8);
  const { heads } = subject.cluster?.states ?? {};
  return { baseline: subject.baseline, shown: { digest, heads, firstRun } };
}

export function systemFrom(
  runnable: Runnable,
  { baseline, shown }: Learned,
  traffic: Traffic,
): System & { readonly planning: Planning } {
  const { definition, replication } = runnable;
  const system = blankSystem(runnable, baseline);
  const planning = { blank: system.draw, definition: resolved(definition), baseline, traffic, replication };
  lend(system);
  return { ...system, ...plannerOf(planning), ...shown, planning };
}

import { createHash } from 'node:crypto';
import { blankPlan, LIMITS_DEFAULT } from '../../engine/blank-plan.ts';
import type { Engine } from '../../engine/engine.ts';
import { type RunOptions, runSystem } from '../../engine/run.ts';
import type { BuildOptions, System } from '../../engine/system.ts';
import { isBuiltIn, lend } from '../../engine/systems/known.ts';
import { runToEnd } from '../../engine/systems/run-to-end.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { HOUR } from '../../sim/time.ts';
import type { Definition } from '../definition/definition.ts';
import { startMsOf } from '../definition/form.ts';
import { partsOf } from '../definition/hosts.ts';
import { usualSettings } from '../definition/settings.ts';
import { DATA_ZONE } from '../definition/storage-faults.ts';
import { narratorWith } from '../explain/narrator.ts';
import { storyLines } from '../explain/story.ts';
import type { Traffic } from '../planner/aimed.ts';
import type { Baseline } from '../planner/draw.ts';
import { type Planning, plannerOf } from '../planner/planner.ts';
import { PLANNER_SETTINGS } from '../planner/strategy.ts';
import { collectGarbageIfDue } from '../programs/garbage.ts';
import { historyOf } from '../run/history.ts';
import type { Replication } from '../run/replication.ts';
import type { UserSubject } from '../run/subject.ts';
import { judgedFirstRun } from '../work/first-run.ts';

/** Events bound a run; time need not, and a definition may ask for days. */
const LIMITS = { ...LIMITS_DEFAULT, virtualUsMax: 2_000 * HOUR };

/** A key of definitions that firedrill makes itself. It gives their run without faults another seed than 0. */
export const FIRST_SEED = Symbol('first seed');

/** Runs a plan of this system, although other tests of the process may have one of the same name. */
export async function runOn(system: System, plan: RunPlan, options: RunOptions) {
  let subject: UserSubject | undefined;
  const build: System['build'] = (engine, how) => (subject = system.build(engine, how) as UserSubject);
  if (isBuiltIn(system.id))
    throw new UserError(`${system.id} is the name of one of firedrill's own systems`, 'choose another `name`');
  lend(system);
  return {
    ...(await runToEnd(system.id, () => runSystem({ ...system, build }, plan, options))),
    subject: subject as UserSubject,
  };
}

/** A user's definition on the contract of a system. It runs once without faults, to learn where to draw them. */
export async function systemFrom(
  id: string,
  definition: Definition<unknown> & { readonly [FIRST_SEED]?: number },
  code: () => readonly string[],
  build: (engine: Engine, options: BuildOptions, baseline: Baseline | null) => UserSubject,
  replication?: Replication,
  traffic: Traffic = 'tcp',
): Promise<System & { readonly planning: Planning }> {
  const names = partsOf(definition).map(([name]) => name);
  const replicaCount = Object.keys(definition.services).length;
  const clientCount = names.length - replicaCount;
  const blank = (seed: number): RunPlan => ({
    ...blankPlan(id, seed, { replicaCount, clientCount }),
    limits: LIMITS,
    startWallMs: startMsOf(definition),
  });
  let baseline: Baseline | null = null;
  const system: System = {
    id,
    subject: () => `the code of ${id} on simulated hosts`,
    hosts: () => names.map((name, host) => ({ name, role: host < replicaCount ? 'replica' : 'client' })),
    draw: blank,
    faults: replication?.faults(definition) ?? [],
    hasWorkload: definition.workload !== undefined,
    settings: { ...usualSettings(definition), ...PLANNER_SETTINGS },
    zones: [DATA_ZONE],
    history: () => historyOf(definition.workload),
    guards: [],
    mutants: [],
    meanings: {},
    story: (plan, records) => storyLines(system, plan, records),
    narrator: { ...narratorWith(replication), ...(definition.state !== undefined && { isReplicated: true }) },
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
      return build(engine, options, baseline).replicatedBy(replication);
    },
  };
  const plan: RunPlan = { ...blank(definition[FIRST_SEED] ?? 0), isBaseline: true };
  const { subject, result } = await runOn(system, plan, { recording: false });
  baseline = subject.baseline;
  const planning = { blank, definition, baseline, traffic, replication };
  const texts = [result.traceHash, definition.atEnd, ...code()];
  const digest = createHash('sha256').update(texts.join()).digest('hex').slice(0, 8);
  const heads = subject.cluster?.states?.heads;
  const firstRun = judgedFirstRun(result, subject.observe(), definition);
  return { ...system, ...plannerOf(planning), planning, heads, digest, firstRun };
}

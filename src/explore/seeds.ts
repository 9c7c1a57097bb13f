import type { System } from '../engine/system.ts';
import { prepared } from '../engine/systems/defined.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Finding, RunResult } from '../plan/result.ts';
import { UserError } from '../plan/user-error.ts';
import { explanation } from '../report/findings.ts';
import type { DefinedSystem } from '../system/definition/definition.ts';
import { checkForm } from '../system/definition/form.ts';
import { branchOf, isStemSeed, stemSeedOf } from '../system/planner/branches.ts';
import { hastened } from '../system/planner/draw.ts';
import { runOn } from '../system/prepare/system.ts';
import { orFallingBack, planWithout } from '../system/programs/fallbacks.ts';
import type { Replayed } from '../system/results.ts';
import { UnsupportedUses } from '../system/run/unsupported-uses.ts';
import { SEED } from './budget.ts';

export function systemOf(defined: DefinedSystem): Promise<System> {
  const system = prepared(defined);
  if (system === undefined)
    throw new UserError('the first argument is not a system', 'pass what defineSystem or defineProtocol returned');
  return system;
}

/** By system: the marks of a run without faults, and the newest stem, which `explore` has run just before its branch. */
const usualMarks = new WeakMap<System, ReadonlySet<string>>();
const stems = new WeakMap<System, RunResult>();

async function planOf(system: System, seed: number): Promise<RunPlan> {
  const stemSeed = stemSeedOf(seed);
  // Runs of a Linux cluster are few, and a quarter of them are variations already.
  if (stemSeed === undefined || (system.learning !== undefined && system.environment !== undefined))
    return system.draw(seed);
  if (!usualMarks.has(system)) {
    const { result } = await runOn(system, { ...system.draw(0), faults: [] }, { recording: false });
    usualMarks.set(system, new Set(result.reached.map(([mark]) => mark)));
  }
  const known = stems.get(system);
  const stem = known?.plan.seed === stemSeed ? known : await resultOfSeed(system, stemSeed);
  return branchOf(system, stem, usualMarks.get(system)!, seed) ?? system.draw(seed);
}

/** Clients that draw their own pauses may be done before the first fault. Then the seed runs again, with earlier ones. */
export async function runSeed(system: System, seed: number, recording: boolean): ReturnType<typeof runOn> {
  const attempt = (plan: RunPlan): ReturnType<typeof runOn> =>
    orFallingBack(
      () => runOn(system, plan, { recording }),
      (reason) => runOn(system, planWithout(plan, reason), { recording }),
      ({ result }) => result.verdict !== 'failed',
    );
  let run = await attempt(await planOf(system, seed));
  const { reason, plan } = run.result;
  if (reason === 'vacuous') run = await attempt(hastened(plan, run.subject.baseline));
  if (isStemSeed(seed)) stems.set(system, run.result);
  return run;
}

export async function resultOfSeed(system: System, seed: number): Promise<RunResult> {
  return (await runSeed(system, seed, false)).result;
}

export async function replaySeed(defined: DefinedSystem, seed: number): Promise<Replayed> {
  checkForm('replay: seed', SEED, seed);
  const system = await systemOf(defined);
  const { result, records, subject } = await runSeed(system, seed, true);
  const [finding] = result.findings;
  const uses = new UnsupportedUses().addMarked(result.reached);
  return {
    verdict: result.verdict,
    reason: finding === undefined ? explanation(result) : headline(finding),
    hash: result.traceHash,
    unsupported: uses.list,
    caveats: [...uses.caveats],
    story: system.story?.(result.plan, records).join('\n') ?? '',
    logs: (host) => subject.evidence.logs(subject.evidence.machine(host).id),
  };
}

export function headline({ site, args }: Finding): string {
  const facts = Object.entries(args).map(([name, value]) => `${name}: ${value}`);
  return facts.length === 0 ? site : `${site} (${facts.join(', ')})`;
}

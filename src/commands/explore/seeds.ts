import { cutOffAt } from '../../campaign/time-limit.ts';
import type { System } from '../../engine/system.ts';
import { prepared } from '../../engine/systems/defined.ts';
import { planOfSeed } from '../../engine/systems/generators.ts';
import { inClusterOf, prepareSeeds } from '../../engine/systems/of-plan.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { type Finding, shownArgs } from '../../plan/result.ts';
import { UserError } from '../../plan/user-error.ts';
import { explanation } from '../../report/findings.ts';
import type { DefinedSystem } from '../../system/definition/definition.ts';
import { checkForm } from '../../system/definition/form.ts';
import { storyLines } from '../../system/explain/story.ts';
import { runOn } from '../../system/prepare/system.ts';
import { orFallingBack, planWithout } from '../../system/programs/fallbacks.ts';
import type { Replayed } from '../../system/results.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { SEED } from './budget.ts';

export function systemOf(defined: DefinedSystem): Promise<System> {
  const system = prepared(defined);
  if (system === undefined)
    throw new UserError('the first argument is not a system', 'pass what defineSystem or defineProtocol returned');
  return system;
}

/** Makes a run of a search in this process. It rejects with `OutOfTime` at `lastMs`. */
export function runHere(
  system: System,
  plan: RunPlan,
  recording: boolean,
  lastMs = Infinity,
): ReturnType<typeof runOn> {
  const run = cutOffAt(lastMs, (each: RunPlan, how) => runOn(system, each, how));
  return orFallingBack(
    () => run(plan, { recording }),
    (reason) => run(planWithout(plan, reason), { recording }),
    ({ result }) => result.verdict !== 'failed',
  );
}

export async function runSeed(system: System, seed: number, recording: boolean): ReturnType<typeof runOn> {
  await prepareSeeds(system, seed);
  return runHere(system, planOfSeed(system, seed), recording);
}

export async function replaySeed(defined: DefinedSystem, seed: number): Promise<Replayed> {
  checkForm('replay: seed', SEED, seed);
  const system = await systemOf(defined);
  const { result, records, subject } = await runSeed(system, seed, true);
  const [finding] = result.findings;
  const uses = new UnsupportedUses().addRun(result);
  return {
    verdict: result.verdict,
    reason: finding === undefined ? explanation(result) : headline(finding),
    hash: result.traceHash,
    unsupported: uses.list,
    caveats: [...uses.caveats],
    story: storyLines(inClusterOf(system, result.plan), result.plan, records).join('\n'),
    logs: (host) => subject.evidence.logs(subject.evidence.machine(host).id),
  };
}

export function headline({ site, args }: Finding): string {
  const facts = shownArgs(args).map(([name, value]) => `${name}: ${value}`);
  return facts.length === 0 ? site : `${site} (${facts.join(', ')})`;
}

import type { Runner } from '../../campaign/reduce/runner.ts';
import { runsWith } from '../../campaign/reduce/shrink/neighbours.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Change } from '../../plan/shrinking.ts';
import type { ScenarioSource } from '../../scenarios/selection/scenario-source.ts';

/** A run with less in it may prove nothing; what counts is that it does not fail. */
const isGood = ({ verdict, reason }: RunResult): boolean => verdict === 'passed' || reason === 'vacuous';

/** The faults that took effect, the latest first, then the mutant, and then the steps of the repair. */
function changesOf({ plan, faultsFired }: RunResult): { change: Change; words: string }[] {
  const faults = faultsFired.toReversed().flatMap((label) => plan.faults.find((each) => each.label === label) ?? []);
  const repair = plan.operator?.steps.filter(({ phase }) => phase === 'resolve').toReversed() ?? [];
  const without = (what: string, change: Change) => ({ change, words: `without ${what}` });
  return [
    ...faults.map((fault) => without(`${fault.kind} (${fault.label})`, { kind: 'without-fault', fault })),
    ...(plan.mutant === null ? [] : [without('the mutant', { kind: 'without-bug', mutant: plan.mutant })]),
    ...repair.map(({ id }) => without(`step ${id}`, { kind: 'without-step', step: id })),
  ];
}

/** The plan that `--compare` shows: the nearest that passes, or else the scenario's safe variant. Null when all of these fail. */
export async function planToCompare(
  failed: RunResult,
  runner: Runner,
  source: ScenarioSource,
): Promise<{ readonly plan: RunPlan; readonly change: string } | null> {
  for await (const { result, words } of runsWith(failed.plan, changesOf(failed), runner))
    if (isGood(result)) return { plan: result.plan, change: words };
  const { scenario, variant, seed } = failed.plan;
  const entry = variant === 'literal' ? source.list().find(({ id }) => id === scenario) : undefined;
  if (!entry?.variants.includes('safe')) return null;
  const plan = source.plan(scenario, 'safe', seed);
  return isGood((await runner.run(plan, { recording: false })).result) ? { plan, change: '' } : null;
}

/** A gate retests the stored failures of the systems that it has run, and names the other entries of the corpus. */
import { type CorpusEntry, type KeptEntry, storedFailure } from '../campaign/corpus.ts';
import type { GateReason } from '../campaign/gate/rules.ts';
import { onRelease, UPGRADE_SCENARIOS } from '../campaign/gate/upgrade-plans.ts';
import type { Pool } from '../campaign/pool.ts';
import { isRetested, retest, retestText } from '../campaign/retest/retest.ts';
import { announceWait } from '../campaign/run-progress.ts';
import { type KeyedFailure, waives } from '../campaign/waivers.ts';
import type { RunPlan } from '../plan/plan.ts';
import { checkPlanNames } from '../scenarios/selection/plan-files.ts';
import type { GateInputs } from './inputs.ts';

export interface GatedCorpus {
  readonly lines: string[];
  readonly reasons: GateReason[];
  /** These run again among the gate's own plans, and are then waived or reported like any other. */
  readonly failing: RunPlan[];
}

/** Why the gate leaves an entry out, or '' if it retests it. */
function omissionOf({ expect, plan }: CorpusEntry, systems: ReadonlySet<string>): string {
  if (!systems.has(plan.system)) return `because the gate has no run of ${plan.system}`;
  return expect === 'passes' && isRetested(plan) ? '' : 'because only corpus run replays such plans';
}

function omissionLine(omission: string, entries: readonly KeptEntry[]): string {
  const names = entries.map(({ name }) => name).join(', ');
  return `not retested, ${omission}: corpus ${entries.length === 1 ? 'entry' : 'entries'} ${names}`;
}

export async function retestCorpus(
  { corpus, upgrade, policy, acceptedFailures }: GateInputs,
  systems: ReadonlySet<string>,
  pool: Pool,
  width: number,
): Promise<GatedCorpus> {
  const onCandidate = (plan: RunPlan): RunPlan =>
    plan.system === upgrade?.system.id && !UPGRADE_SCENARIOS.includes(plan.scenario)
      ? onRelease(plan, upgrade.to)
      : plan;
  const execute = async (plans: readonly RunPlan[], endsAtMs?: number) =>
    (await pool.run(plans.map(onCandidate), endsAtMs)).map(({ result }) => result);
  const isAccepted = (failure: KeyedFailure): boolean =>
    acceptedFailures.waiverOf(failure) !== undefined || policy.waivers.some((waiver) => waives(waiver, failure));
  const forMs = policy.corpus_time && policy.corpus_time / 1_000;
  const gated: GatedCorpus = { lines: [], reasons: [], failing: [] };
  const groups = Map.groupBy(corpus, ({ entry }) => omissionOf(entry, systems));
  for (const { name, entry } of groups.get('') ?? []) {
    checkPlanNames(entry.plan, `${name}: plan`);
    announceWait(`retesting corpus entry ${name} with variations of its plan; corpus_time in the policy limits that`);
    const tested = await retest(storedFailure(entry), { execute, width, forMs, isAccepted });
    const text = `corpus entry ${name}: ${retestText(tested)}`;
    if (tested.answer === 'passes' || tested.answer === 'fails') gated.lines.push(text);
    else gated.reasons.push({ rule: 'verdict-not-allowed', text, replay: null });
    gated.failing.push(...tested.others.map(({ plan }) => plan));
    if (tested.failure !== undefined) gated.failing.push(tested.failure.result.plan);
  }
  for (const [omission, entries] of groups) if (omission !== '') gated.lines.push(omissionLine(omission, entries));
  return gated;
}

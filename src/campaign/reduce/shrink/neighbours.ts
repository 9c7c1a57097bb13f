import { withoutFaultsNamed } from '../../../faults/dropping.ts';
import { keepingSteps, withFault } from '../../../plan/changes.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { findingOf } from '../../../plan/same-failure.ts';
import type { Change, Neighbour } from '../../../plan/shrinking.ts';
import { beginnings } from '../../../scenarios/running/moments.ts';
import type { Runner } from '../runner.ts';
import type { Attempt, Search } from './search.ts';

/** More than this many elements are not each run without: a plan that large is no story yet. */
const NEIGHBOURS_MAX = 24;

type TimedChange = Pick<Neighbour, 'change' | 'fromUs'>;

/**
 * Runs the minimal plan without each element that is left. Those that pass stand first, and among them the one whose run
 * stays equal to the failing one for longest: removing a fault changes nothing before its first effect (R20), so the
 * latest element is the nearest neighbour.
 */
export async function allNeighbours(search: Search): Promise<Neighbour[]> {
  const { best, failure, runner } = search;
  const shown = await search.look(best.plan, true);
  const changes = changesOf(best, beginnings(best.plan, shown?.records ?? []));
  const neighbours: Neighbour[] = [];
  for await (const { change, fromUs, result } of runsWith(best.plan, changes, runner)) {
    const { verdict, reason, pending } = result;
    const inconclusive = verdict === 'inconclusive' ? `${reason}${pending === '' ? '' : `: ${pending}`}` : '';
    const instead = verdict !== 'failed' || findingOf(result, failure) !== null ? '' : result.property;
    neighbours.push({ change, fromUs, passes: verdict === 'passed', inconclusive, instead });
  }
  return neighbours.sort((left, right) => Number(right.passes) - Number(left.passes) || right.fromUs - left.fromUs);
}

/** The one search for a passing neighbour. It runs the plan with each of these changes, for as long as the caller asks. */
export async function* runsWith<Item extends { readonly change: Change }>(
  plan: RunPlan,
  items: readonly Item[],
  runner: Runner,
): AsyncGenerator<Item & { readonly result: RunResult }> {
  const plans = items.slice(0, NEIGHBOURS_MAX).map(({ change }) => changed(plan, change));
  for (const [at, each] of plans.entries()) {
    if (runner.over !== '') return;
    const outcome = await runner.run(each, { recording: false }, plans.slice(at + 1)).catch(() => null);
    if (outcome !== null) yield { ...items[at]!, result: outcome.result };
  }
}

function changesOf({ plan, taken, result }: Attempt, beganUs: ReadonlyMap<string, number>): TimedChange[] {
  const changes: TimedChange[] = [];
  if (plan.mutant !== null) changes.push({ change: { kind: 'without-bug', mutant: plan.mutant }, fromUs: -1 });
  for (const fault of plan.faults) {
    const fromUs = beganUs.get(fault.label) ?? -1;
    changes.push({ change: { kind: 'without-fault', fault }, fromUs });
    const durationUs = Math.floor(fault.durationUs / 2);
    if (durationUs === 0 || fromUs < 0) continue;
    changes.push({ change: { kind: 'shorter-fault', fault, durationUs }, fromUs: fromUs + durationUs });
  }
  for (const [index, { atUs }] of taken.entries()) {
    if (plan.decisions !== undefined) changes.push({ change: { kind: 'without-decision', index }, fromUs: atUs });
  }
  for (const { id } of plan.operator?.steps ?? []) {
    const fromUs = result.commands.find(({ step }) => step === id)?.startedUs ?? -1;
    changes.push({ change: { kind: 'without-step', step: id }, fromUs });
  }
  return changes;
}

function changed(plan: RunPlan, change: Change): RunPlan {
  switch (change.kind) {
    case 'without-bug':
      return { ...plan, mutant: null };
    case 'without-fault':
      return withoutFaultsNamed(plan, [change.fault.label]);
    case 'shorter-fault':
      return withFault(plan, { ...change.fault, durationUs: change.durationUs });
    case 'without-decision':
      return { ...plan, decisions: (plan.decisions ?? []).filter((_, index) => index !== change.index) };
    case 'without-step':
      return keepingSteps(plan, ({ id }) => id !== change.step);
  }
}

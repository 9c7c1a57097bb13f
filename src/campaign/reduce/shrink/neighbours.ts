import { withoutFaultsNamed } from '../../../faults/dropping.ts';
import { keepingSteps, withFault } from '../../../plan/changes.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { findingOf } from '../../../plan/same-failure.ts';
import type { Change, Neighbour } from '../../../plan/shrinking.ts';
import { beginnings } from '../../../scenarios/rehearsal/moments.ts';
import type { Search } from './search.ts';

/** More than this many elements are not each run without: a plan that large is no story yet. */
const NEIGHBOURS_MAX = 24;

/**
 * Runs the minimal plan without each element that is left. Those that pass stand first, and among them the one whose run
 * stays equal to the failing one for longest: removing a fault changes nothing before its first effect (R20), so the
 * latest element is the nearest neighbour.
 */
export async function nearestPassing(search: Search): Promise<Neighbour[]> {
  const { plan } = search.best;
  const shown = await search.look(plan, true);
  const beganUs = beginnings(plan, shown?.records ?? []);
  const neighbours: Neighbour[] = [];
  for (const { change, fromUs } of changesOf(search, beganUs).slice(0, NEIGHBOURS_MAX)) {
    if (search.over !== '') break;
    const outcome = await search.look(changed(plan, change), false);
    if (outcome === null) continue;
    const { verdict, reason, pending } = outcome.result;
    const passes = verdict === 'passed';
    const inconclusive = verdict === 'inconclusive' ? `${reason}${pending === '' ? '' : `: ${pending}`}` : '';
    const alike = findingOf(outcome.result, search.failure) !== null;
    const instead = alike || verdict !== 'failed' ? '' : outcome.result.property;
    neighbours.push({ change, fromUs, passes, inconclusive, instead });
  }
  return neighbours.sort((left, right) => Number(right.passes) - Number(left.passes) || right.fromUs - left.fromUs);
}

function changesOf(search: Search, beganUs: ReadonlyMap<string, number>): { change: Change; fromUs: number }[] {
  const { plan, taken, result } = search.best;
  const changes: { change: Change; fromUs: number }[] = [];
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

/** The few runs with which all shrinking begins. Each can remove most of a plan, and makes every later run cheaper. */
import { withOnly } from '../../../faults/dropping.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { ROUND } from '../../../plan/rounds.ts';
import { cutFirst } from './cut.ts';
import { begunFaults, keepLastFaults } from './last-faults.ts';
import { endsPart } from './parts.ts';
import type { Attempt, Search } from './search.ts';

/** So few faults are better tried one by one. */
const FEW = 3;

/**
 * Tries the failing round alone, then with the one before it, and then without each kind of fault. In a plan without rounds,
 * the last faults take their place. After an early failure, one miss that ran to its end would take the time of all cuts.
 */
export function cutBig(search: Search, named?: readonly string[]): Promise<void> {
  return search.briefly(async () => {
    await cutFirst(search, named);
    if (!search.best.plan.faults.some(({ kind }) => kind === ROUND)) await keepLastFaults(search);
    await dropKinds(search);
  });
}

/** Rounds and pauses give a plan its structure, and the cuts before this one have dealt with them. */
const looseFaults = (best: Attempt): FaultPlan[] => begunFaults(best).filter((fault) => !endsPart(fault));

/** The most frequent kind goes first. The other faults keep their times, so that the run changes as little as it can. */
export async function dropKinds(search: Search): Promise<void> {
  const groups = [...Map.groupBy(looseFaults(search.best), ({ kind }) => kind)];
  const kinds = groups.sort(([, one], [, other]) => other.length - one.length).map(([kind]) => kind);
  const without = (kind: string): RunPlan => {
    const kept = begunFaults(search.best).filter((fault) => fault.kind !== kind);
    return withOnly(search.best.plan, kept);
  };
  for (const [at, kind] of kinds.entries()) {
    if (looseFaults(search.best).length <= FEW) return;
    if (without(kind).faults.length > 0) await search.improve(without(kind), kinds.slice(at + 1).map(without));
  }
}

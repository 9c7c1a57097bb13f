/** A parameter with named levels moves to its default, so that the levels that stay are those that the failure needs. */
import { systemOf } from '../../../engine/systems/known.ts';
import { faultKind } from '../../../faults/kinds.ts';
import { isAtSite } from '../../../plan/crash-points.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { begunFaults } from './last-faults.ts';
import type { Attempt, Search } from './search.ts';

interface Reset {
  readonly label: string;
  readonly name: string;
  readonly level: string;
}

function resetsOf(best: Attempt): Reset[] {
  const { faults: own } = systemOf(best.plan);
  // The parameters of a hit say where its crash point is.
  const faults = begunFaults(best).filter((fault) => !isAtSite(fault));
  return faults.flatMap(({ label, kind, params }) =>
    (faultKind(kind, own)?.params ?? []).flatMap((spec) => {
      const isSet = spec.kind === 'choice' && (params[spec.name] ?? spec.default) !== spec.default;
      return isSet ? { label, name: spec.name, level: spec.default } : [];
    }),
  );
}

function withResets(plan: RunPlan, resets: readonly Reset[]): RunPlan {
  const faults = plan.faults.map((fault) => {
    const levels = resets.filter(({ label }) => label === fault.label).map(({ name, level }) => [name, level]);
    return { ...fault, params: { ...fault.params, ...Object.fromEntries(levels) } };
  });
  return { ...plan, faults };
}

/** Tries all at once, then the halves of a part that has lost the failure, down to single ones. A scenario keeps its incident. */
export async function resetChoices(search: Search): Promise<void> {
  const all = search.best.plan.variant === 'swarm' ? resetsOf(search.best) : [];
  const parts = all.length === 0 ? [] : [all];
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const isReset = await search.weaken(withResets(search.best.plan, part));
    if (!isReset && part.length > 1) parts.push(part.slice(0, part.length >> 1), part.slice(part.length >> 1));
  }
}

import { awaitedLabel } from '../../faults/triggers.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { ACTION, ADD, REMOVE } from '../../system/definition/hosts.ts';
import { IF_FUTILE } from '../faults/actions.ts';
import type { Repertoire } from './repertoire.ts';

/** One in so many actions runs anyway, because a request that should change nothing has bugs of its own. */
const UNCHANGED_ONE_IN = 8;

export function withUsefulActions(plan: RunPlan, repertoire: Repertoire): RunPlan {
  // Without `remove` or a spare, `add` may be meant for a node whose absence firedrill cannot see.
  const names = [...repertoire.transfers, ...repertoire.admissions, ...(repertoire.canRemove ? [REMOVE, ADD] : [])];
  const awaited = new Set(plan.faults.map(({ trigger }) => awaitedLabel(trigger)));
  const draw = stream(plan.seed, 'useful actions');
  const instructed = (fault: FaultPlan): FaultPlan => {
    if (!names.some((name) => fault.kind === ACTION + name) || draw.chance(1, UNCHANGED_ONE_IN)) return fault;
    // A run must lose neither its only fault nor the faults that wait for this action.
    const maySkip = fault.purpose === 'setting' && !awaited.has(fault.label);
    return { ...fault, params: { ...fault.params, [IF_FUTILE]: maySkip ? 'skip' : 'move' } };
  };
  return { ...plan, faults: plan.faults.map(instructed) };
}

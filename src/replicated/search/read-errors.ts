import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { endsNode } from '../../system/faults/traits.ts';
import type { Moves } from '../../system/planner/moves.ts';

const followsAnother = ({ trigger }: FaultPlan): boolean => 'after' in trigger && trigger.after !== undefined;

/**
 * Many logs read their disks only when they start. A plan in which everything waits for a read error would then have no
 * fault at all, so it also restarts the node.
 */
export function withReasonToRead(plan: RunPlan, moves: Moves): RunPlan {
  const first = plan.faults.filter((fault) => !followsAnother(fault));
  // The last one is the power loss, after which no read comes from the page cache.
  const kind = moves.having(endsNode).at(-1);
  const [error] = first;
  if (kind === undefined || error === undefined || first.some((fault) => fault.kind !== 'disk.read-error')) return plan;
  const restart: FaultPlan = { ...error, label: `${error.label}-restart`, kind, durationUs: 0, params: {} };
  return { ...plan, faults: [...plan.faults, restart] };
}

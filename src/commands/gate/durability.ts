/** What `durability: none` changes in the runs of a gate: none of them may demand that data survives a power loss. */
import { kindIn, systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';

const OF_QUORUM: readonly string[] = ['all-replicas', 'majority', 'half'];

/** A power loss in this plan still ends the programs, but leaves what they have written. The disks of models have no such setting. */
export function keepingWrites(plan: RunPlan): RunPlan {
  if (systemOf(plan).settings?.['unsynced'] === undefined) return plan;
  return { ...plan, settings: { ...plan.settings, unsynced: 'kept' } };
}

export const keepsWrites = ({ settings }: RunPlan): boolean => settings?.['unsynced'] === 'kept';

/** No disk helps a store that has its data only in memory, when half of its nodes or more lose power together. */
export function wipesMemory({ system, faults }: RunPlan): boolean {
  return (
    systemOf(system).scope?.isInMemory === true &&
    faults.some(
      ({ kind, target }) =>
        kindIn({ system }, kind)?.stops === 'host' && target.kind === 'role' && OF_QUORUM.includes(target.role),
    )
  );
}

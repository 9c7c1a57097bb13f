import type { Scope } from '../../engine/system.ts';
import type { SystemDefinition } from './programs.ts';

/** What a verdict must know of a definition. What was checked comes from the runs (src/report/checked.ts). */
export function scopeOf({ workload, clients, journeys, auditors, finalRestart }: SystemDefinition): Scope {
  return {
    hasClient:
      workload !== undefined || [clients, journeys, auditors].some((each) => Object.keys(each ?? {}).length > 0),
    ...(workload && { workload: workload.kind }),
    isInMemory: finalRestart === false,
  };
}

/** Some faults need more operations under way than the workload has. Only their plans get the lanes, so others keep their runs. */
import type { RunPlan } from '../../plan/plan.ts';
import type { ResolvedWorkload } from '../../system/definition/defaults.ts';
import { ADMIN, clientNames } from '../../system/definition/hosts.ts';

/** With `overlap` in this parameter, an action does not wait for the one that is under way. */
export const IF_BUSY = 'ifBusy';
export const SUSTAINED = 'load.sustained';
export const READER = 'load.reader';

/** Each lane costs events, also while it is idle. */
const FURTHER_ACTIONS_MAX = 3;

export function furtherLanes({ faults }: RunPlan, workload: ResolvedWorkload, host: string): number {
  if (host === ADMIN)
    return Math.min(FURTHER_ACTIONS_MAX, faults.filter(({ params }) => params[IF_BUSY] === 'overlap').length);
  const loads = clientNames(workload).includes(host) ? faults.filter(({ kind }) => kind === SUSTAINED) : [];
  return Math.max(0, ...loads.map(({ params }) => Number(params['inFlight'] ?? 1) - workload.inFlight));
}

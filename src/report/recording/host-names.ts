import { systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';

/** The short name of a host in a trace. */
export function traceHostName(plan: Pick<RunPlan, 'system' | 'cluster'>, host: number): string {
  return host < 0 ? '-' : (systemOf(plan).hosts(plan)[host]?.name ?? `host-${host}`);
}

import type { DiskPlan, LinkPlan, RunPlan } from './plan.ts';

/** The disk of one host: the plan's, with what `perHost` says of it. */
export function diskOf({ disk, perHost }: RunPlan, host: number): DiskPlan {
  const own = perHost?.find((each) => each.host === host);
  return own === undefined ? disk : { ...disk, ...own.disk };
}

/** The longest latencies and the highest loss that any host has: what a bound on waiting must allow for. */
export function slowestOf(plan: RunPlan): { readonly disk: DiskPlan; readonly network: LinkPlan } {
  const disk = { ...plan.disk };
  const network = { ...plan.network };
  for (const own of plan.perHost ?? []) {
    for (const name of ['writeLatencyUsMean', 'readLatencyUsMean', 'fsyncLatencyUsMean'] as const) {
      disk[name] = Math.max(disk[name], own.disk[name] ?? 0);
    }
    for (const name of ['latencyUsMean', 'reorderUsMax', 'lossPer65536', 'corruptPer65536'] as const) {
      network[name] = Math.max(network[name], own.network[name] ?? 0);
    }
  }
  return { disk, network };
}

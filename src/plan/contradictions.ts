import { diskOf } from './hardware.ts';
import type { DiskPlan, RunPlan } from './plan.ts';

/** A plan that cannot be used: where, and what to do. Paths read like `faults[2].trigger.nth`. */
export interface PlanMistake {
  readonly path: string;
  readonly problem: string;
  readonly remedy: string;
}

/** Values that are each in range and cannot hold together, whatever the system is. */
export function contradictions(plan: RunPlan): PlanMistake[] {
  const { network, disk, workload, cluster } = plan;
  const sector = { path: 'disk.sectorBytes', problem: 'is no multiple of 512', remedy: 'give 512 or 4096' };
  return [
    ...below('network', network, 'latencyUsMean', 'latencyUsMin'),
    ...(disk.sectorBytes % 512 === 0 ? [] : [sector]),
    ...ofDisk('disk', disk),
    ...below('workload', workload, 'thinkUsMax', 'thinkUsMin'),
    ...below('workload', workload, 'bodyBytesMax', 'bodyBytesMin'),
    ...(cluster.standbys === undefined
      ? []
      : below('cluster.standbys', cluster.standbys, 'latencyUsMean', 'latencyUsMin')),
    ...(plan.perHost ?? []).flatMap((own, index) => [
      ...ofDisk(`perHost[${index}].disk`, diskOf(plan, own.host)),
      ...below(`perHost[${index}].network`, { ...network, ...own.network }, 'latencyUsMean', 'latencyUsMin'),
    ]),
  ];
}

function ofDisk(path: string, disk: DiskPlan): PlanMistake[] {
  return (['write', 'read', 'fsync'] as const).flatMap((request) =>
    below(path, disk, `${request}LatencyUsMean`, `${request}LatencyUsMin`),
  );
}

function below<Name extends string>(
  path: string,
  group: NoInfer<Readonly<Record<Name, number>>>,
  upper: Name,
  lower: Name,
): PlanMistake[] {
  if (group[upper] >= group[lower]) return [];
  return [
    {
      path: `${path}.${upper}`,
      problem: `is ${group[upper]}, below ${lower}, which is ${group[lower]}`,
      remedy: `raise it, or lower ${lower}`,
    },
  ];
}

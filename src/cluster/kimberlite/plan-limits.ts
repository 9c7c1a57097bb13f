import type { PlanMistake } from '../../plan/contradictions.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { HEADER_BYTES } from '../storage/record.ts';
import { STANDBY_ID_MIN, serverCount } from './hosts.ts';
import { range } from './layout.ts';

/** Plans of which no Kimberlite can be built. */
export function planLimits({ cluster, workload }: RunPlan): PlanMistake[] {
  const room = cluster.slotBytes - HEADER_BYTES;
  if (room < HEADER_BYTES) {
    return [
      {
        path: 'cluster.slotBytes',
        problem: 'has no room for an entry',
        remedy: `give ${2 * HEADER_BYTES} bytes or more`,
      },
    ];
  }
  if (workload.bodyBytesMax <= room) return [];
  const problem = `is ${workload.bodyBytesMax} bytes, and a slot of ${cluster.slotBytes} has room for ${room} behind its header`;
  return [{ path: 'workload.bodyBytesMax', problem, remedy: 'lower it, or raise cluster.slotBytes' }];
}

/** The runbook and the troubleshooting guide each have their names for a host; both resolve everywhere. */
export function hostAliases({ cluster, deployment }: RunPlan): string[] {
  const { replicaCount } = cluster;
  const servers = [
    ...range(0, replicaCount).flatMap((id) => [`replica-${id}`, `node${id + 1}`]),
    ...range(STANDBY_ID_MIN, serverCount(cluster) - replicaCount).flatMap((id) => [`replica-${id}`, `node${id}`]),
  ];
  const joins = (deployment?.joining ?? -1) >= 0;
  return [...servers, ...servers.map((name) => `${name}.kimberlite.prod`), 'bastion', ...(joins ? ['new-node'] : [])];
}

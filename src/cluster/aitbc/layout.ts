import type { HostEntry } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';

export type App = 'postgresql' | 'postgresql-replica' | 'redis' | 'blockchain-node' | 'reporting' | 'coordinator';

/** What a host is for: the pods of an app, or something outside of Kubernetes' care. */
export type Purpose = App | 'node' | 'miner' | 'tenant' | 'operator' | 'monitor';

export interface PlatformHost extends HostEntry {
  readonly purpose: Purpose;
}

export const CHAIN_NODES_MAX = 5;

/** `replicaCount` counts coordinators, `clientCount` tenants. Hosts that no pod has at first are the group `spare`. */
export function hostsOf({ cluster: { replicaCount, clientCount } }: Pick<RunPlan, 'cluster'>): PlatformHost[] {
  const several = (purpose: Purpose, role: HostEntry['role'], used: number, count = used): PlatformHost[] =>
    Array.from({ length: count }, (_, nth) => ({
      name: `${purpose}-${nth}`,
      role,
      purpose,
      group: nth < used ? purpose : 'spare',
    }));
  return [
    ...several('postgresql', 'replica', 1),
    ...several('postgresql-replica', 'replica', 1),
    ...several('redis', 'replica', 1, 3),
    ...several('blockchain-node', 'replica', CHAIN_NODES_MAX),
    ...several('reporting', 'replica', 1),
    ...several('node', 'replica', 3),
    ...several('coordinator', 'replica', replicaCount, 3 * replicaCount),
    ...several('miner', 'client', 2),
    ...several('tenant', 'client', clientCount),
    { name: 'operator', role: 'operator', purpose: 'operator' },
    { name: 'monitor', role: 'monitor', purpose: 'monitor' },
  ];
}

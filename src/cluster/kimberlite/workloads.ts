import type { Workload } from '../../engine/workload.ts';
import { HOUR, SECOND } from '../../sim/time.ts';
import { healthyPlan, swarmPlan } from './random/swarm.ts';

/** R29: closed-loop clients, 128-byte events, no faults. */
function healthy(name: string, replicaCount: number, clientCount: number): Workload {
  return {
    name,
    measures: 'load',
    plans: () => [healthyPlan({ replicaCount, clientCount, faultPhaseUs: 8 * SECOND })],
  };
}

export const WORKLOADS: readonly Workload[] = [
  healthy('vsr-healthy', 3, 32),
  { name: 'vsr-swarm', measures: 'runs', plans: () => Array.from({ length: 50 }, (_, index) => swarmPlan(index + 1)) },
  // 20 operations a second.
  {
    name: 'vsr-day',
    measures: 'day',
    plans: () => [healthyPlan({ clientCount: 4, thinkUs: 200_000, faultPhaseUs: 24 * HOUR })],
  },
  healthy('vsr-512-clients', 3, 512),
  healthy('vsr-7-replicas', 7, 32),
];

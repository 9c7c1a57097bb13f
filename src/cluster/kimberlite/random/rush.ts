import { EVERYBODY, type Moment } from '../../../faults/script.ts';
import type { ClusterPlan } from '../../../plan/plan.ts';
import type { Stream } from '../../../sim/random.ts';
import { HOUR, MS, SECOND } from '../../../sim/time.ts';
import { serverCount } from '../hosts.ts';
import type { Script } from './script.ts';

const VISITORS = 3;

/**
 * Makes a rush of the operations before `warm`: visitors join the clients, packets come twice and late, and the client table
 * may be too small. The few slow clients of an ordeal seldom try the table. Then the visitors sleep. Returns the cluster
 * with them.
 */
export function rush(script: Script, warm: Moment, cluster: ClusterPlan, draw: Stream): ClusterPlan {
  const clientCount = cluster.clientCount + VISITORS;
  const first = serverCount(cluster) + cluster.clientCount;
  const hosts = Array.from({ length: VISITORS }, (_none, index) => first + index);
  const echoes = {
    duplicatePer65536: draw.int(13_000, 33_000),
    reorderPer65536: draw.int(6_500, 13_000),
    reorderUsMax: draw.int(20, 80) * MS,
  };
  script.end([script.setting('net.degrade', { ...warm, nth: 1 }, EVERYBODY, echoes, 5 * SECOND)], warm);
  script.setting('load.write', warm, { kind: 'hosts', hosts }, { thinkUs: HOUR });
  return { ...cluster, clientCount, sessionsMax: draw.chance(1, 3) ? clientCount - 1 : clientCount };
}

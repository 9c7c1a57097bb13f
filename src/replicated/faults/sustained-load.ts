/** A load that lasts. All clients write at the same times, and keep asking every target whatever it has answered. */

import { isOk } from '../../engine/histories/workloads/attempt.ts';
import { type FaultKind, number } from '../../faults/kind.ts';
import { fired, type InjectionResult, refused, type Strike } from '../../faults/strike.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { assumed } from '../../sim/invariant.ts';
import { MS } from '../../sim/time.ts';
import { StallsUnderLoad } from '../checks/stalls-under-load.ts';
import type { Client } from '../clients/client.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Cluster } from '../run/cluster.ts';
import type { Steps } from '../workloads/script.ts';
import { SUSTAINED } from './further-lanes.ts';
import { clusterKind, OF_LOAD } from './kind.ts';

/** A client leaves a node that serves it after so many writes. */
const LOYALTY = 8;
/** A usual operation, which may be a read, follows one in so many writes of the workload's own clients. */
const USUAL_ONE_IN = 4;

function sustainLoad(strike: Strike, cluster: Cluster, clients: WorkloadClients): InjectionResult {
  const nodes: readonly Machine[] = cluster.members.asked.filter(({ id }) => strike.hosts.includes(id));
  if (nodes.length === 0) return refused('clients ask none of its targets');
  const everyMs = strike.number('everyMs');
  const own = clients.workers;
  const hosts = new Set(own.map(({ machine }) => machine));
  const lanes = [...hosts].flatMap((host) => clients.lanesOn(host));
  const further = lanes.filter(({ isFurther, lane }) => isFurther && lane < strike.number('inFlight'));
  let isOver = false;
  function* keepWriting(client: Client, place: number): Steps {
    const { draw } = client;
    for (let at = place; !isOver;) {
      client.node = assumed(strike.world, nodes[at % nodes.length], 'a node of a sustained load');
      const isServed = isOk(yield* clients.script.write(draw));
      if (isServed && !isOver && own.includes(client) && draw.chance(1, USUAL_ONE_IN)) yield* clients.script.turn(draw);
      if (!isServed || draw.chance(1, LOYALTY)) at++;
      yield everyMs - (Math.floor(strike.world.nowUs / MS) % everyMs);
    }
  }
  for (const [place, client] of [...own, ...further].entries()) client.tasks.push(keepWriting(client, place));
  const stalls = new StallsUnderLoad(cluster.run, cluster, clients);
  return fired(() => {
    isOver = true;
    stalls.end();
  });
}

export const SUSTAINED_LOAD: FaultKind = clusterKind({
  kind: SUSTAINED,
  words: 'all clients keep writing to these nodes',
  ...OF_LOAD,
  lasts: 'lasting',
  params: [number('everyMs', 1, 3_600_000, 25), number('inFlight', 1, 256, 1)],
  strike: (strike, cluster) =>
    cluster.clients ? sustainLoad(strike, cluster, cluster.clients) : refused('there are no clients'),
});

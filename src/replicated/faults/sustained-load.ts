/** A load that lasts. All clients write at the same times, and keep asking every target whatever it has answered. */
import { isOk } from '../../engine/histories/workloads/attempt.ts';
import { fired, type InjectionResult, refused, type Strike } from '../../faults/strike.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { StallsUnderLoad, type Watched } from '../checks/stalls-under-load.ts';
import type { Client } from '../clients/client.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Steps } from '../workloads/script.ts';

/** A client leaves a node that serves it after so many writes. */
const LOYALTY = 8;
/** A usual operation, which may be a read, follows one in so many writes of the workload's own clients. */
const USUAL_ONE_IN = 4;

export function sustainLoad(
  strike: Strike,
  run: ClusterRun,
  cluster: Watched,
  clients: WorkloadClients,
): InjectionResult {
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
      client.node = nodes[at % nodes.length]!;
      const isServed = isOk(yield* clients.script.write(draw));
      if (isServed && !isOver && own.includes(client) && draw.chance(1, USUAL_ONE_IN)) yield* clients.script.turn(draw);
      if (!isServed || draw.chance(1, LOYALTY)) at++;
      yield everyMs - (Math.floor(strike.world.nowUs / MS) % everyMs);
    }
  }
  for (const [place, client] of [...own, ...further].entries()) client.tasks.push(keepWriting(client, place));
  const stalls = new StallsUnderLoad(run, cluster, clients);
  return fired(() => {
    isOver = true;
    stalls.end();
  });
}

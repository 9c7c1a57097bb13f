/** Clients that write soon leave a leader that is cut off, and so never see its stale reads. This one stays. */

import { isOk } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import type { FaultKind } from '../../faults/kind.ts';
import { fired, type InjectionResult, refused, type Strike } from '../../faults/strike.ts';
import { assumed } from '../../sim/invariant.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { Client } from '../clients/client.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Cluster } from '../run/cluster.ts';
import { atAnyLevel } from '../workloads/read-levels.ts';
import type { Steps } from '../workloads/script.ts';
import { READER } from './further-lanes.ts';
import { clusterKind, OF_LOAD } from './kind.ts';

const [SHORT_MS, LONG_MS] = [40, 250];
/** A write that is sent before the takeover may hang until the old leader has given up. It is put off for so long. */
const TAKEOVER_US: Us = 3 * SECOND;
/** The old leader may step down soon after its successor has begun, so the writer must hear of that one early. */
const HASTE = 8;

/** One client reads the newest write from the target, and another writes through its successor. A single client does both. */
function stayAndRead(strike: Strike, { members, states }: Cluster, clients: WorkloadClients): InjectionResult {
  const { asked } = members;
  const { world, firstTarget: node } = strike;
  const others = asked.filter((each) => each !== node);
  const patientUntilUs = states?.has('role') ? world.nowUs + TAKEOVER_US : 0;
  let isOver = false;
  function* read(client: Client): Steps {
    const newest = clients.writes.at(-1);
    const input = newest && clients.script.readOf?.(newest);
    client.node = node;
    const isAnswered = input !== undefined && isOk(yield atAnyLevel(clients.workload, input, client.draw));
    // Readers of logs and sets may lag, so there is less to see.
    const mayLag = kindOf(clients.workload).readersMayLag;
    yield isAnswered && !mayLag ? SHORT_MS : LONG_MS;
  }
  function* write(client: Client): Steps {
    const successor = others.find(({ id }) => id === states?.leader);
    const waits = successor === undefined && world.nowUs < patientUntilUs;
    if (states !== undefined) states.haste = waits ? HASTE : 1;
    client.node = successor ?? client.draw.pick(others);
    if (!waits) yield* clients.script.write(client.draw);
    yield waits || client === reader ? SHORT_MS : LONG_MS;
  }
  function* turnsOf(client: Client): Steps {
    while (!isOver) {
      if (client === writer) yield* write(client);
      if (client === reader) yield* read(client);
    }
  }
  const reader = assumed(world, clients.active[0], 'an active client');
  const writer = clients.active[1] ?? reader;
  if (others.length > 0 && asked.includes(node))
    for (const client of new Set([reader, writer])) client.tasks.push(turnsOf(client));
  return fired(() => {
    isOver = true;
    if (states !== undefined) states.haste = 1;
  });
}

export const STALE_READER: FaultKind = clusterKind({
  kind: READER,
  words: 'a client stays with one node, and reads the newest write again and again',
  ...OF_LOAD,
  lasts: 'lasting',
  strike: (strike, cluster) =>
    cluster.clients ? stayAndRead(strike, cluster, cluster.clients) : refused('there are no clients'),
});

import type { Remembered } from '../../../engine/subject.ts';
import { operationBody } from '../../vsr/client.ts';
import { KIMBERLITE_OPERATION, type StreamState } from '../server/machine.ts';
import { checkFinishedWork } from './finished-work.ts';
import type { Simulation } from './simulation.ts';

/**
 * What must outlive a loss of power on all hosts (R10): every acknowledged op, by the disks, and every stream, read back
 * through a client. Length and chain hash of a stream stand for all of its acknowledged events in their order.
 */
export function remember(simulation: Simulation): Remembered {
  const { cluster } = simulation;
  const reference = cluster.nodes[cluster.primaryHost()]?.machine;
  if (reference === undefined) return { missing: 'no primary', audit: () => '' };
  checkFinishedWork(simulation);
  const before = new Map<number, StreamState>();
  for (const [key, stream] of reference.streams) before.set(key, { ...stream });
  return {
    missing: '',
    audit: () => {
      auditDisks(simulation);
      return simulation.failed ? '' : readBack(simulation, before);
    },
  };
}

/** Every acknowledged op, by the bytes on the disks of those who vote now (R10). */
function auditDisks({ cluster, checks }: Simulation): void {
  const primary = cluster.primaryHost();
  const seen = cluster.observation(primary);
  if (seen !== null) checks.durableAck.auditDisks(seen.epoch, primary);
}

/** Reads each stream through one client after another and compares. */
function readBack(simulation: Simulation, before: ReadonlyMap<number, StreamState>): string {
  const { cluster } = simulation;
  const world = cluster.world;
  const clients = cluster.clients.filter((client) => client !== null);
  const keys = [...before.keys()].sort((left, right) => left - right);
  for (const [index, key] of keys.entries()) {
    const client = clients[index % clients.length];
    if (client === undefined) return 'no client';
    const wanted = before.get(key) as StreamState;
    // The clients' own streams (tenant 9) were written again after the restart.
    if (key >>> 16 === 9) continue;
    client.plan({ operation: KIMBERLITE_OPERATION.read, key, value: 0, body: operationBody(key, 0, 8) });
    if (!simulation.advanceUntil(() => client.idle, 10_000, world.nowUs + simulation.restUsMax))
      return `read of stream ${key} not answered`;
    const got = client.last;
    if (got === null || got.length !== wanted.length || got.chain0 !== wanted.chain0 || got.chain1 !== wanted.chain1) {
      simulation.report('INV-DURABLE-ACK', 'cold-restart-read-back', {
        stream: key,
        wanted: wanted.length,
        got: got?.length ?? -1,
      });
      return '';
    }
  }
  return '';
}

import type { RunPlan } from '../../../plan/plan.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { operationBody } from '../../vsr/client.ts';
import type { ReplicaObservation } from '../../vsr/observe.ts';
import { KIMBERLITE_OPERATION, streamKey } from '../server/machine.ts';
import type { Simulation } from './simulation.ts';

/**
 * Virtual time that a healed core may take to converge (R12): (f + 1) view changes at the backoff cap, a clock window,
 * the bytes to be repaired over the slowest link, all of it three times.
 */
export function budgetUs({ cluster, network }: RunPlan): Us {
  const faults = Math.floor((cluster.replicaCount - 1) / 2);
  const viewChangeUs = Math.max(cluster.electionTimeoutUs, 2_000_000) * 8 * 2;
  const clockUs = 3 * 1_500_000 + 2 * SECOND;
  const repairBytes = cluster.journalSlots * cluster.slotBytes;
  const bandwidth = network.bytesPerMs > 0 ? network.bytesPerMs : 10_000;
  const repairUs = Math.floor(repairBytes / bandwidth) * 1_000 + cluster.journalSlots * 100_000;
  return 3 * ((faults + 1) * viewChangeUs + clockUs + repairUs);
}

/** What keeps `core` from having converged, in one line; empty when nothing does. */
export function pendingReason(simulation: Simulation, core: readonly number[]): string {
  let first: ReplicaObservation | null = null;
  for (const host of core) {
    const seen = simulation.cluster.observation(host);
    if (seen === null) return `replica ${host} is down`;
    if (seen.status !== 'normal' || seen.mustRecover)
      return `replica ${host} is ${seen.mustRecover ? 'recovering' : seen.status}`;
    if (seen.commit < seen.commitMax || seen.op !== seen.commitMax)
      return `replica ${host} holds uncommitted or unapplied ops`;
    if (!seen.settled) return `replica ${host} has missing or faulty slots, or no clock epoch`;
    if (first === null) {
      first = seen;
      continue;
    }
    if (seen.view !== first.view) return `replicas ${first.replica} and ${host} differ in view`;
    if (seen.commit !== first.commit) return `replicas ${first.replica} and ${host} differ in commit number`;
    if (seen.stateHash0 !== first.stateHash0 || seen.stateHash1 !== first.stateHash1) {
      return `replicas ${first.replica} and ${host} differ in state`;
    }
  }
  // The primary may stand outside the core, as long as it serves it: the clients below show that.
  const primary = simulation.cluster.primaryHost();
  if (primary < 0 || simulation.cluster.observation(primary)?.view !== first?.view) return 'no primary';
  for (const host of simulation.engine.frozen ? [] : (simulation.maintenance?.unused(true) ?? [])) {
    if (simulation.cluster.isSpare(host) || !simulation.world.machines[host]?.powered) continue;
    if (simulation.cluster.observation(host)?.commit !== first?.commit) return `standby ${host} does not follow`;
  }
  for (const [index, client] of simulation.cluster.clients.entries()) {
    if (client !== null && !client.idle) return `client ${index} waits for an answer`;
  }
  return '';
}

/** A new write of every client, to a stream of its own. */
export function writeOnce({ cluster }: Simulation): void {
  const { nowUs } = cluster.world;
  for (const [index, client] of cluster.clients.entries()) {
    const key = streamKey(9, index);
    const value = (nowUs & 0xffff) + index;
    client?.plan({ operation: KIMBERLITE_OPERATION.append, key, value, body: operationBody(key, value, 32) });
  }
}

/** Ten election timeouts, by the setting in force. */
export function calmUs({ cluster, plan }: Simulation): Us {
  const set = cluster.nodes[0]?.machine.electionTimeoutUs ?? 0;
  return 10 * (set > 0 ? set : plan.cluster.electionTimeoutUs);
}

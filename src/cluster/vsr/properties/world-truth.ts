import type { Machine } from '../../../sim/host/machine.ts';
import type { World } from '../../../sim/world.ts';
import type { GroundTruth, Unsent } from './property.ts';

export type Sizes = Pick<GroundTruth, 'replicaCount' | 'journalSlots' | 'slotBytes'> & { readonly sectorBytes: number };

/** What the properties may know of the world beside what replicas tell: durable bytes, the damage ledger, who is up. */
export function worldTruth(world: World, { sectorBytes, ...sizes }: Sizes): GroundTruth {
  const disk = (replica: number): Machine['disk'] => (world.machines[replica] as Machine).disk;
  return {
    ...sizes,
    nowUs: () => world.nowUs,
    ledger: world.ledger,
    peekDurable: (replica, file, offsetBytes, lengthBytes, into) =>
      disk(replica).peekDurable(file, offsetBytes, lengthBytes, into),
    durableVersion: (replica, file, offsetBytes) =>
      disk(replica).durableVersion(file, Math.floor(offsetBytes / sectorBytes)),
    diskRefused: (replica, incarnation) => disk(replica).refusedTo === incarnation,
    unsentBy: (replica) => (world.machines[replica] as Machine).outbox.list() as Unsent[],
    isUp: (replica) => (world.machines[replica] as Machine).process !== null,
  };
}

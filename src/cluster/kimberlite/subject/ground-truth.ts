import type { RunPlan } from '../../../plan/plan.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import type { GroundTruth } from '../../vsr/properties/property.ts';
import { firstVoterCount, serverCount } from '../hosts.ts';
import { intactCheckpoint, superblockOn } from './disk-state.ts';

/** What the ground truth is read from: a world and the sizes of its plan. A cluster is one. */
export interface JudgedWorld {
  readonly world: World;
  readonly plan: {
    readonly cluster: Pick<RunPlan['cluster'], 'replicaCount' | 'spares' | 'standbys' | 'journalSlots' | 'slotBytes'>;
    readonly disk: Pick<RunPlan['disk'], 'sectorBytes'>;
  };
}

/** What the properties may know of the world beside what replicas tell: durable bytes, the damage ledger, who is up. */
export function groundTruth({ world, plan }: JudgedWorld): GroundTruth {
  const disk = (replica: number): Machine['disk'] => (world.machines[replica] as Machine).disk;
  const peekDurable: GroundTruth['peekDurable'] = (replica, file, offsetBytes, lengthBytes, into) =>
    disk(replica).peekDurable(file, offsetBytes, lengthBytes, into);
  // Asked for one op after another at one moment.
  const checkpoints = new Map<number, { readonly atUs: Us; readonly op: number }>();
  return {
    nowUs: () => world.nowUs,
    replicaCount: serverCount(plan.cluster),
    voterCount: firstVoterCount(plan.cluster),
    ledger: world.ledger,
    journalSlots: plan.cluster.journalSlots,
    slotBytes: plan.cluster.slotBytes,
    peekDurable,
    checkpointOn: (replica) => {
      const known = checkpoints.get(replica);
      if (known?.atUs === world.nowUs) return known.op;
      const op = intactCheckpoint({ peekDurable }, replica, superblockOn({ peekDurable }, replica));
      checkpoints.set(replica, { atUs: world.nowUs, op });
      return op;
    },
    durableVersion: (replica, file, offsetBytes) =>
      disk(replica).durableVersion(file, Math.floor(offsetBytes / plan.disk.sectorBytes)),
    diskRefused: (replica, incarnation) => disk(replica).refusedTo === incarnation,
    isUp: (replica) => (world.machines[replica] as Machine).process !== null,
  };
}

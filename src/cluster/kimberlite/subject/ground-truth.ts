import type { RunPlan } from '../../../plan/plan.ts';
import type { Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { FILE } from '../../vsr/config.ts';
import type { GroundTruth } from '../../vsr/properties/property.ts';
import { worldTruth } from '../../vsr/properties/world-truth.ts';
import { firstVoterCount, serverCount } from '../hosts.ts';
import { intactCheckpoint, superblockOn } from './disk-state.ts';

/** What the ground truth is read from: a world and the sizes of its plan. A cluster is one. */
interface JudgedWorld {
  readonly world: World;
  readonly plan: {
    readonly cluster: Pick<RunPlan['cluster'], 'replicaCount' | 'spares' | 'standbys' | 'journalSlots' | 'slotBytes'>;
    readonly disk: Pick<RunPlan['disk'], 'sectorBytes'>;
  };
}

/** The truth of the world, with who votes at first and what the disks hold of checkpoints. */
export function groundTruth({ world, plan }: JudgedWorld): GroundTruth {
  const { journalSlots, slotBytes } = plan.cluster;
  const { sectorBytes } = plan.disk;
  const truth = worldTruth(world, { replicaCount: serverCount(plan.cluster), journalSlots, slotBytes, sectorBytes });
  // Asked for one op after another at one moment.
  const checkpoints = new Map<number, { readonly atUs: Us; readonly op: number }>();
  const scratch: Uint8Array[] = [];
  return {
    ...truth,
    voterCount: firstVoterCount(plan.cluster),
    checkpointOn: (replica) => {
      const known = checkpoints.get(replica);
      if (known?.atUs === world.nowUs) return known.op;
      const op = intactCheckpoint(truth, replica, superblockOn(truth, replica, scratch));
      checkpoints.set(replica, { atUs: world.nowUs, op });
      return op;
    },
    checkpointFileOn: (replica) => {
      const superblock = superblockOn(truth, replica, scratch);
      return superblock === null ? null : FILE.checkpoint[superblock.checkpointFile];
    },
  };
}

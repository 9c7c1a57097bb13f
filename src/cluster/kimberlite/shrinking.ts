import type { Shrinking } from '../../engine/system.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { firstVoterCount } from './hosts.ts';
import { range } from './layout.ts';

export const SHRINKING: Shrinking = {
  tighter: shorterRings,
  calmer: calmCluster,
  fewerReplicas,
  clientMessages: ['request', 'reply'],
};

/** Rings that are tried instead of a larger one; below 8 slots a pipeline of 2 has no room beside a checkpoint. */
const RING_SLOTS = [8, 12, 16, 24] as const;

/**
 * A shorter journal with its parts in the proportions that a random plan has: a failure that needs an entry to be
 * overwritten, or a replica to fall behind by a whole ring, then needs few operations.
 */
function shorterRings(plan: RunPlan): RunPlan[] {
  const { cluster } = plan;
  return RING_SLOTS.filter((slots) => slots < cluster.journalSlots).flatMap((journalSlots) => {
    const pipelineMax = Math.min(cluster.pipelineMax, journalSlots / 4);
    return [journalSlots / 2, journalSlots / 4].map((checkpointOps) => ({
      ...plan,
      cluster: { ...cluster, journalSlots, checkpointOps, pipelineMax },
    }));
  });
}

/** Checkpoints early, so that a failure that needs one needs few operations; never below what a pipeline fills. */
function calmCluster(plan: RunPlan): RunPlan {
  const { cluster } = plan;
  const checkpointOps = Math.min(cluster.checkpointOps, 8);
  const pipelineMax = Math.min(cluster.pipelineMax, 4);
  return { ...plan, cluster: { ...cluster, checkpointOps, pipelineMax } };
}

/** Any three of the first five voters, else those five; machines that wait stay. */
function fewerReplicas({ cluster }: RunPlan): number[][] {
  const voters = firstVoterCount(cluster);
  return [...threeOfFive(), range(0, 5)]
    .filter((kept) => kept.length < voters && kept.every((host) => host < voters))
    .map((kept) => [...kept, ...range(voters, cluster.replicaCount - voters)]);
}

function threeOfFive(): number[][] {
  const sets: number[][] = [];
  for (let a = 0; a < 3; a++) {
    for (let b = a + 1; b < 4; b++) for (let c = b + 1; c < 5; c++) sets.push([a, b, c]);
  }
  return sets;
}

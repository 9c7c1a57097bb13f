import { isAtSend } from '../../plan/message-points.ts';
import { hitsMessages } from '../../plan/rounds.ts';
import type { World } from '../../sim/world.ts';
import type { ProgramFaults } from '../../system/faults/program-faults.ts';
import type { Cluster } from '../run/cluster.ts';
import { MessagePoints } from './message-points.ts';

const ofWorlds = new WeakMap<World, MessagePoints | undefined>();

/** Whether the nodes are programs. */
export const hasSockets = (world: World): boolean => ofWorlds.has(world);

/** Undefined unless the plan has a use for them, and the nodes are programs. */
export const messagePointsOf = (world: World): MessagePoints | undefined => ofWorlds.get(world);

/** To be called before any program starts, because the position of a message counts from earlier ones. */
export function watchSends(cluster: Cluster, faults: ProgramFaults): void {
  const { plan, world } = cluster.run.engine;
  const isWatched = plan.faults.some((fault) => isAtSend(fault) || hitsMessages(fault));
  const points = isWatched ? new MessagePoints(cluster, (send) => faults.code.threadOf(send)) : undefined;
  ofWorlds.set(world, points);
  faults.sends = points;
}

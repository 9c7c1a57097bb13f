import type { Machine } from '../../../sim/host/machine.ts';
import type { World } from '../../../sim/world.ts';
import type { KimberliteNode } from './node.ts';

/** The hosts of a cluster, and the server that each has run last. */
export interface Nodes {
  readonly world: World;
  readonly nodes: readonly (KimberliteNode | null)[];
}

/** The running node of a replica host, or null while its process is down or frozen. */
export function runningNode(cluster: Nodes, host: number): KimberliteNode | null {
  const machine = cluster.world.machines[host] as Machine;
  if (machine.process === null || machine.paused || !machine.powered) return null;
  return cluster.nodes[host] ?? null;
}

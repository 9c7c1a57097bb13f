import type { Internal } from '../../outside.ts';
import { CLUSTER_ID } from '../../processes.ts';
import { evaluate } from '../library/library.ts';
import { life, perLife } from '../runtime/life.ts';

export const isClusterWorker = (): boolean => life.host.processes.birth?.env[CLUSTER_ID] !== undefined;

/** Node's own `node:cluster`. It is the primary's or a worker's, and holds their state, so each life loads it anew. */
export const cluster = perLife((): Internal => {
  const module = { exports: {} };
  evaluate(`internal/cluster/${isClusterWorker() ? 'child' : 'primary'}`, module, {}, () => {});
  return module.exports;
});

/** What `node:net` and `node:dgram` ask before they listen. They keep the module for all lives. */
export const clusterOfLibrary = (): object => ({
  get isPrimary(): boolean {
    return !isClusterWorker();
  },
  get isWorker(): boolean {
    return isClusterWorker();
  },
  _getServer: (...args: unknown[]) => cluster()._getServer(...args),
});

import type { Guards } from '../../../engine/guards.ts';
import type { Host } from '../../../sim/api.ts';
import type { ByteSlab } from '../../../sim/slab.ts';
import type { RaftObserver } from '../../raft/observe.ts';
import type { Safeguard } from '../../raft/ports.ts';
import type { Counters } from '../cluster.ts';
import type { Config } from '../config.ts';
import type { Guard } from '../guards.ts';
import type { StoreObserver } from '../observe.ts';
import type { Files } from './files.ts';

/** What the parts of one server process share. */
export interface Context {
  readonly host: Host;
  readonly files: Files;
  readonly config: Config;
  readonly walVersion: number;
  readonly startWallMs: number;
  /** How many of the names node1, node2, ... resolve. */
  readonly serverCount: number;
  readonly guards: Guards<Guard | Safeguard>;
  readonly counters: Counters;
  readonly observer: StoreObserver;
  readonly raftObserver: RaftObserver;
  readonly slab: ByteSlab;
}

export const NOTHING_COUNTED: Readonly<Counters> = {
  gets: 0,
  puts: 0,
  deletes: 0,
  cacheHits: 0,
  cacheMisses: 0,
  cacheEvictions: 0,
  snapshots: 0,
  snapshotBytes: 0,
  snapshotsUs: 0,
  compactions: 0,
  recordsCompacted: 0,
};

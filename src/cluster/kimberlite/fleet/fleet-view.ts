import type { Guards } from '../../../engine/guards.ts';
import type { MetricSample } from '../../../engine/operations.ts';
import type { Evidence, HostFleet } from '../../../platform/host/host-fleet.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import type { Replica } from '../../vsr/replica.ts';
import type { KimberliteCluster } from '../cluster.ts';
import type { CommandGuard } from '../guards.ts';
import type { ReplicaView } from '../monitoring/replica-view.ts';
import type { BackupStore, Snapshot } from '../storage/backups.ts';
import type { FleetEvent } from './events.ts';

/** What the parts of a fleet (metrics, pages, compaction, backups, guards) see of the whole; `fleet.ts` explains each. */
export interface FleetView extends HostFleet {
  readonly cluster: KimberliteCluster;
  readonly backups: BackupStore;
  readonly evidence: readonly Evidence[];
  readonly compactedUs: Map<number, Us>;
  readonly metrics: { scrape(host: number): MetricSample[] | null; healthyCount(host: number): number };
  tell(event: FleetEvent): void;
  readonly guards: Guards<CommandGuard>;
  machineOfReplica(host: number): Machine;
  replicas(): readonly number[];
  standbysOf(replica: Replica): readonly number[];
  see(from: Machine, host: number): ReplicaView;
  seeAll(from: Machine): ReplicaView[];
  fillName(machine: Machine): 'log/segments' | 'backup';
  takeBackup(name: string, replicaHost: number): Snapshot;
  wallMs(machine: Machine): number;
}

import type { Sample } from '../../../../platform/host/metrics-text.ts';
import { REASONS } from '../../../../platform/host/tools/network/curl.ts';
import { SECOND } from '../../../../sim/time.ts';
import type { Cluster, Counters, Served, Status } from '../../cluster.ts';
import { RAFT_LOG } from '../../layout.ts';
import { raftEntriesOf, walOf } from '../truth.ts';
import { Family } from './families.ts';

const SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] as const;
const SIZES = [100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000] as const;
export const OPERATION_SECONDS = [0.00001, 0.00005, 0.0001, 0.0005, 0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1] as const;

/** The metrics of one server process. */
export class Exporter {
  private readonly cluster: Cluster;
  private readonly host: number;
  private readonly requests = new Family('kvstore_http_requests_total');
  private readonly requestTimes = new Family('kvstore_http_request_duration_seconds', SECONDS);
  private readonly requestSizes = new Family('kvstore_http_request_size_bytes', SIZES);
  private readonly responseSizes = new Family('kvstore_http_response_size_bytes', SIZES);
  private readonly operations = new Family('kvstore_storage_operations_total');
  private readonly operationTimes = new Family('kvstore_storage_operation_duration_seconds', OPERATION_SECONDS);
  private readonly snapshotTimes = new Family('raftkv_snapshot_creation_duration_seconds', SECONDS);
  private readonly compactionTimes = new Family('raftkv_compaction_duration_seconds', SECONDS);
  /** Requests are counted when somebody asks: most scenarios never do. */
  private readonly uncounted: Served[] = [];
  private before = { snapshots: 0, snapshotsUs: 0, compactions: 0 };

  constructor(cluster: Cluster, host: number) {
    this.cluster = cluster;
    this.host = host;
  }

  note(served: Served): void {
    this.uncounted.push(served);
  }

  /** Those of the families that are `wanted`, by name. */
  samples(status: Status, wanted: (name: string) => boolean): Sample[] {
    const { guards } = this.cluster;
    const { requests, requestTimes, requestSizes, responseSizes, operations, operationTimes } = this;
    const ofRequests = [requests, requestTimes, requestSizes, responseSizes, operations, operationTimes].filter(
      ({ name }) => wanted(name),
    );
    if (ofRequests.length > 0) for (const served of this.uncounted.splice(0)) this.count(served);
    this.timeUpkeep(guards.has('gauges-fed') ? status.counters : this.before);
    const ofUpkeep = [this.snapshotTimes, this.compactionTimes].filter(({ name }) => wanted(name));
    const gauges = this.gauges(status)
      .filter(([name]) => wanted(name))
      .map(([name, read]) => ({ name, labels: [], value: guards.waives('gauges-fed') ? 0 : read() }));
    const name = 'raftkv_raft_is_leader';
    if (status.raft !== null && wanted(name) && !guards.waives('leader-gauge')) {
      gauges.push({ name, labels: [], value: Number(status.raft.state === 'leader') });
    }
    return [...[...ofRequests, ...ofUpkeep].flatMap((family) => family.samples()), ...gauges];
  }

  private count({ method, path, code, operation, isCacheHit, tookUs, requestBytes, responseBytes }: Served): void {
    const { guards } = this.cluster;
    const isRaw = guards.waives('numeric-status');
    const route = [
      ['endpoint', isRaw ? path : path.replace(/^\/keys\/[^/]+/, '/keys/{key}')],
      ['method', method],
    ] as const;
    this.requests.observe([...route, ['status', isRaw ? (REASONS.get(code) ?? '') : String(code)]]);
    this.requestTimes.observe(route, tookUs / SECOND);
    this.requestSizes.observe(route, requestBytes);
    this.responseSizes.observe(route, responseBytes);
    if (operation === '' || code === 307 || guards.waives('http-operations-measured')) return;
    const outcome = isCacheHit ? 'cache_hit' : code < 500 ? 'success' : 'error';
    this.operations.observe([
      ['operation', operation],
      ['status', outcome],
    ]);
    // A counter that is born with its first hit hides a cache that never hits.
    if (operation === 'get')
      this.operations.observe(
        [
          ['operation', 'get'],
          ['status', 'cache_hit'],
        ],
        0,
        0,
      );
    this.operationTimes.observe([['operation', operation]], tookUs / SECOND);
  }

  /** Snapshots since the last look count with their mean time. Removing a file takes none in the model. */
  private timeUpkeep({ snapshots, snapshotsUs, compactions }: Pick<Counters, keyof Exporter['before']>): void {
    const count = snapshots - this.before.snapshots;
    this.snapshotTimes.observe([], (snapshotsUs - this.before.snapshotsUs) / SECOND / Math.max(1, count), count);
    this.compactionTimes.observe([], 0, compactions - this.before.compactions);
    this.before = { snapshots, snapshotsUs, compactions };
  }

  private gauges(status: Status): (readonly [string, () => number])[] {
    const { cluster, host } = this;
    const { counters } = status;
    return [
      ['kvstore_storage_keys_total', () => status.items.size],
      ['kvstore_storage_snapshots_total', () => counters.snapshots],
      ['raftkv_wal_size_bytes', () => walOf(cluster, host).bytes],
      ['raftkv_wal_segments_total', () => walOf(cluster, host).segments],
      ['raftkv_wal_entries_compacted_total', () => counters.recordsCompacted],
      ['raftkv_raft_log_entries_total', () => raftEntriesOf(status)],
      ['raftkv_raft_log_size_bytes', () => cluster.world.machines[host]!.disk.fileSizeBytes(RAFT_LOG)],
      ['raftkv_snapshot_size_bytes', () => counters.snapshotBytes],
    ];
  }
}

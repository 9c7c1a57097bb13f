import type { ComposeService } from '../../platform/host/compose.ts';
import type { Limits } from '../../platform/host/container.ts';
import type { Amounts } from '../../platform/host/runtime.ts';
import { MIB } from '../../platform/host/tools/processes/process-table.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { ClickHouse } from '../infrastructure/clickhouse/server.ts';
import { Spark } from '../infrastructure/spark/container.ts';
import { HOST } from './layout.ts';

/** The project's compose file: host, service, image, command, MiB, cores. */
const CONTAINERS = [
  [HOST.clickhouse, 'clickhouse', 'clickhouse/clickhouse-server:24.3', 'clickhouse-server', 8_192, 4],
  [HOST.database, 'prefect-db', 'postgres:15', 'postgres', 1_024, 1],
  [HOST.spark, 'spark-iceberg', 'k2-spark-iceberg', './entrypoint.sh', 4_096, 2],
  [HOST.prefect, 'prefect-server', 'prefecthq/prefect:3.6.12', 'prefect server start', 1_024, 1],
  [HOST.worker, 'prefect-worker', 'k2-prefect-worker', 'prefect worker start', 512, 0.5],
] as const;

/** Shown of a container whose memory nobody accounts. */
const NOMINAL_BYTES = 128 * MIB;

export type Limited = ComposeService & { readonly limits: Limits };

export function usageOf({ machine: { process: running }, limits }: Limited): Amounts {
  const busy = (isBusy: boolean): number => (isBusy ? 1_000 * limits.cpus : 0);
  if (running instanceof Spark) return { bytes: running.usedBytes, milliCpu: busy(running.applications.length > 0) };
  if (!(running instanceof ClickHouse)) return { bytes: running === null ? 0 : NOMINAL_BYTES, milliCpu: 0 };
  return { bytes: running.usedBytes, milliCpu: busy(running.queries.some(({ durationUs }) => durationUs === null)) };
}

/** Those among the machines that are containers. */
export function containersAmong(machines: readonly Machine[]): Limited[] {
  return CONTAINERS.flatMap(([host, service, image, command, mebibytes, cpus]) => {
    const machine = machines.find(({ id }) => id === host);
    const limits = { memoryBytes: mebibytes * MIB, cpus };
    return machine === undefined ? [] : [{ service, image, command, machine, limits, name: machine.name }];
  });
}

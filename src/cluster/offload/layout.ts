import type { HostEntry } from '../../engine/system.ts';
import { HOUR, MINUTE, type Us } from '../../sim/time.ts';
import type { TableOptions } from '../infrastructure/clickhouse/merge-tree.ts';

/** Each container is a host of the world. `terminal` runs the scheduler that somebody starts by hand. */
export const HOST = {
  clickhouse: 0,
  database: 1,
  spark: 2,
  warehouse: 3,
  prefect: 4,
  worker: 5,
  docker: 6,
  feed: 7,
  terminal: 8,
  monitor: 9,
} as const;

export const HOSTS: readonly HostEntry[] = [
  { name: 'k2-clickhouse', role: 'replica', group: 'engine' },
  { name: 'k2-prefect-db', role: 'replica' },
  { name: 'k2-spark-iceberg', role: 'replica', group: 'engine' },
  { name: 'warehouse', role: 'replica' },
  { name: 'k2-prefect-server', role: 'replica' },
  { name: 'k2-prefect-worker', role: 'replica' },
  { name: 'k2-host', role: 'replica' },
  { name: 'k2-redpanda', role: 'client' },
  { name: 'operator', role: 'operator' },
  { name: 'monitor', role: 'monitor' },
];

export const UNIT = 'iceberg-offload-scheduler';
export const DEPLOYMENT = 'iceberg-offload-main/iceberg-offload-15min';
export const METRICS_PORT = 8000;
export const INTERVAL_US: Us = 15 * MINUTE;
/** A job leaves the newest rows alone, so that stragglers can still arrive. */
export const BUFFER_US: Us = 5 * MINUTE;
export const DAY: Us = 24 * HOUR;

export const PATH = {
  scheduler: '/opt/k2/offload/scheduler.py',
  flow: '/opt/k2/offload/flows/iceberg_offload_flow.py',
  deploy: '/opt/prefect/flows/deploy_production.py',
  unit: `/etc/systemd/system/${UNIT}.service`,
  environment: '/opt/k2/offload/.env',
  packages: '/opt/k2/venv/lib',
  log: '/tmp/iceberg-offload-scheduler.log',
  job: '/home/iceberg/offload/offload_generic.py',
  maintenance: '/home/iceberg/offload/iceberg_maintenance.py',
  driver: '/opt/spark/jars/clickhouse-jdbc-0.4.6-all.jar',
  warehouse: '/home/iceberg/warehouse',
} as const;

export const LAYERS = ['bronze', 'silver', 'gold'] as const;

export interface Table extends TableOptions {
  readonly layer: (typeof LAYERS)[number];
  /** Its rows for each thousand of the busiest exchange. */
  readonly perMille: number;
}

const BRONZE = {
  layer: 'bronze',
  timeColumn: 'exchange_timestamp',
  sequenceColumn: 'sequence_number',
  ttlUs: 7 * DAY,
} as const;
const SILVER = {
  layer: 'silver',
  timeColumn: 'timestamp',
  sequenceColumn: 'source_sequence',
  ttlUs: 30 * DAY,
} as const;
const GOLD = { layer: 'gold', timeColumn: 'window_start', sequenceColumn: 'trade_count', ttlUs: 365 * DAY } as const;

/** In the order in which a cycle takes them. The shares of the first two are measured, the others our own. */
export const TABLES: readonly Table[] = [
  { ...BRONZE, name: 'bronze_trades_binance', perMille: 1_000 },
  { ...BRONZE, name: 'bronze_trades_kraken', perMille: 6 },
  { ...BRONZE, name: 'bronze_trades_coinbase', perMille: 100 },
  { ...SILVER, name: 'silver_trades', perMille: 1_106 },
  ...['1m', '5m', '15m', '30m', '1h', '1d'].map((span) => ({ ...GOLD, name: `ohlcv_${span}`, perMille: 1 })),
];

import { parseSinceMs } from '../../../platform/host/wall-time.ts';
import type { Host } from '../../../sim/api.ts';
import { MINUTE, SECOND, type Us } from '../../../sim/time.ts';
import { type Sample, sample } from '../../infrastructure/runtime/metrics.ts';
import type { Table } from '../layout.ts';
import { type Site, unixUs } from './site.ts';

export interface Cycle {
  readonly status: 'success' | 'partial' | 'failed';
  readonly startedUs: Us;
  readonly durationUs: Us;
}

interface TableRecord {
  failuresInRow: number;
  succeededUs: Us;
  /** The lag at the end of the last cycle. */
  pushedLagUs: Us;
  watermarkS: number;
  readonly jobs: { readonly rows: number; readonly seconds: number }[];
  readonly errors: Map<string, number>;
}

const JOB_BUCKETS = [1, 5, 10, 30, 60, 120, 300, 600] as const;
const CYCLE_BUCKETS = [5, 10, 15, 30, 60, 120, 300, 600, 900] as const;
/** Of a smaller batch, the rate tells only how long a JVM takes to start. */
const RATED_ROWS_MIN = 100_000;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Without buckets it is a summary, of which the Python client exports no quantiles. */
function histogram(
  name: string,
  values: readonly number[],
  buckets: readonly number[],
  ...labels: Sample['labels']
): Sample[] {
  const bucket = (bound: string, count: number) => sample(`${name}_bucket`, count, ...labels, ['le', bound]);
  return [
    ...buckets.map((bound) => bucket(bound.toFixed(1), values.filter((value) => value <= bound).length)),
    ...(buckets.length > 0 ? [bucket('+Inf', values.length)] : []),
    sample(`${name}_count`, values.length, ...labels),
    sample(`${name}_sum`, sum(values), ...labels),
  ];
}

/** The metrics of one scheduler process, which begin anew with it. Which of them are set depends on the profile. */
export class Exporter {
  readonly cycles: Cycle[] = [];
  private readonly tables: ReadonlyMap<Table, TableRecord>;
  private readonly endedS = new Map<string, number>();
  /** Whose setters are called: `intended`, or those of a scheduler as it is written. */
  private readonly setters: 'intended' | 'systemd' | 'prefect';
  private readonly site: Site;
  private readonly host: Host;

  constructor(site: Site, host: Host) {
    this.site = site;
    this.host = host;
    this.setters = site.profile === 'intended' ? 'intended' : site.settings.scheduler;
    const fresh = { failuresInRow: 0, succeededUs: host.monotonicUs(), pushedLagUs: 0, watermarkS: 0 };
    this.tables = new Map(site.tables.map((table) => [table, { ...fresh, jobs: [], errors: new Map() }]));
  }

  /** Returns the rows that it has found in the job's output. The flow as written looks for them in the wrong stream. */
  succeeded(table: Table, output: readonly string[], durationUs: Us): number {
    const record = this.tables.get(table) as TableRecord;
    const rows = this.setters === 'prefect' ? 0 : Number(/\d+$/.exec(output.at(-1) ?? '')?.[0] ?? 0);
    record.failuresInRow = 0;
    record.succeededUs = this.host.monotonicUs();
    record.jobs.push({ rows, seconds: durationUs / SECOND });
    const newest = this.setters === 'systemd' ? /.* rows up to (.{19})/.exec(output.join(' '))?.[1] : undefined;
    if (newest !== undefined) record.watermarkS = (parseSinceMs(newest, 0) ?? 0) / 1_000;
    return rows;
  }

  failed(table: Table, type: string): void {
    const record = this.tables.get(table) as TableRecord;
    record.failuresInRow++;
    record.errors.set(type, (record.errors.get(type) ?? 0) + 1);
  }

  cycleEnded(cycle: Cycle): void {
    this.cycles.push(cycle);
    this.endedS.set(cycle.status === 'success' ? 'success' : 'failure', unixUs(this.site, this.host) / SECOND);
    for (const record of this.tables.values()) record.pushedLagUs = this.host.monotonicUs() - record.succeededUs;
  }

  /** The series that the profile's rules read, which are all that the monitor keeps. */
  scraped(): Sample[] {
    const samples = this.setters === 'intended' ? this.intendedGauges() : [...this.counters(), ...this.pushedGauges()];
    for (const status of ['success', 'partial', 'failed']) {
      const { length } = this.cycles.filter((cycle) => cycle.status === status);
      // In the flow as written, a failing table raises before the cycle is counted.
      const isCounted = length > 0 && (status === 'success' || this.setters !== 'prefect');
      if (isCounted) samples.push(sample('offload_cycles_total', length, ['status', status]));
    }
    return samples;
  }

  /** The page /metrics. */
  all(): Sample[] {
    return [
      sample('offload_info', 1, ['scheduler', this.site.settings.scheduler]),
      sample('offload_tables_configured', this.tables.size),
      ...this.scraped(),
      ...(this.setters === 'intended' ? this.counters() : []),
      ...[...this.endedS].map(([how, seconds]) => sample(`offload_last_${how}_timestamp`, seconds)),
      ...histogram(
        'offload_cycle_duration_seconds',
        this.cycles.map(({ durationUs }) => durationUs / SECOND),
        CYCLE_BUCKETS,
      ),
      ...[...this.tables].flatMap(([{ name, layer }, { jobs }]) => [
        ...histogram(
          'offload_duration_seconds',
          jobs.map(({ seconds }) => seconds),
          JOB_BUCKETS,
          ['layer', layer],
          ['table', name],
        ),
        ...histogram(
          'offload_rows_per_second',
          jobs.map(({ rows, seconds }) => rows / seconds),
          [],
          ['table', name],
        ),
      ]),
    ];
  }

  private counters(): Sample[] {
    return [...this.tables].flatMap(([{ name, layer }, { jobs, errors }]) => [
      sample('offload_rows_total', sum(jobs.map(({ rows }) => rows)), ['layer', layer], ['table', name]),
      ...[...errors].map(([type, count]) =>
        sample('offload_errors_total', count, ['error_type', type], ['table', name]),
      ),
    ]);
  }

  /** They stand still while the loop hangs, and the flow never sets them. */
  private pushedGauges(): Sample[] {
    if (this.setters === 'prefect') return [];
    return [...this.tables].flatMap(([{ name }, { pushedLagUs, watermarkS }]) => [
      sample('offload_lag_minutes', pushedLagUs / MINUTE, ['table', name]),
      ...(watermarkS > 0 ? [sample('watermark_timestamp_seconds', watermarkS, ['table', name])] : []),
    ]);
  }

  private intendedGauges(): Sample[] {
    const samples = [sample('offload_last_cycle_seconds', (this.cycles.at(-1)?.durationUs ?? 0) / SECOND)];
    for (const [{ name }, { failuresInRow, succeededUs, jobs }] of this.tables) {
      const { rows = 0, seconds = 0 } = jobs.at(-1) ?? {};
      const label = ['table', name] as const;
      samples.push(sample('offload_lag_minutes', (this.host.monotonicUs() - succeededUs) / MINUTE, label));
      if (failuresInRow > 0) samples.push(sample('offload_consecutive_failures', failuresInRow, label));
      if (rows >= RATED_ROWS_MIN) samples.push(sample('offload_last_rows_per_second', rows / seconds, label));
    }
    return samples;
  }
}

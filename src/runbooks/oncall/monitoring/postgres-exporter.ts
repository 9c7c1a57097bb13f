/** The common metrics of postgres_exporter, from the statistics views of the real server. */
import type { Sample } from '../../../platform/host/metrics-text.ts';
import type { Steps } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { sampleOf } from '../../../system/http/exposition.ts';
import { PostgresClient } from '../postgres/client.ts';
import { machineAt, type Service, type Site } from '../site.ts';

/** One statement. Its first columns are `labels`, and each further one is a metric whose name ends in that of `values`. */
interface Collector {
  readonly prefix: string;
  readonly labels: readonly string[];
  readonly values: readonly string[];
  readonly sql: string;
}

const words = (text: string): string[] => text.split(/\s+/);

function view(prefix: string, labels: string, values: string, rest = ''): Collector {
  const columns = words(`${labels} ${values}`).join(', ');
  return { prefix, labels: words(labels), values: words(values), sql: `SELECT ${columns} FROM ${prefix} ${rest}` };
}

/** firedrill keeps a template of its own, which a production server would not have. */
const DATABASES = `(SELECT * FROM pg_database WHERE datname <> 'firedrill_template') d`;
const STATES = `unnest(ARRAY['active', 'idle', 'idle in transaction', 'idle in transaction (aborted)',
  'fastpath function call', 'disabled']) s(state)`;
const MODES = `unnest(ARRAY['accesssharelock', 'rowsharelock', 'rowexclusivelock', 'shareupdateexclusivelock', 'sharelock',
  'sharerowexclusivelock', 'exclusivelock', 'accessexclusivelock', 'sireadlock']) m(mode)`;

const COLLECTORS: readonly Collector[] = [
  {
    prefix: 'pg_stat_activity',
    labels: words('datname state usename application_name backend_type wait_event_type wait_event'),
    values: words('count max_tx_duration'),
    sql: `SELECT d.datname, s.state, usename, application_name, backend_type, wait_event_type, wait_event, count(pid),
      coalesce(max(extract(epoch FROM now() - xact_start)), 0) FROM ${DATABASES} CROSS JOIN ${STATES}
      LEFT JOIN pg_stat_activity a ON a.datname = d.datname AND a.state = s.state AND pid <> pg_backend_pid()
      GROUP BY 1, 2, 3, 4, 5, 6, 7`,
  },
  {
    prefix: 'pg_locks',
    labels: words('datname mode'),
    values: ['count'],
    sql: `SELECT datname, m.mode, count(l.mode) FROM ${DATABASES} CROSS JOIN ${MODES}
      LEFT JOIN pg_locks l ON l.database = d.oid AND lower(l.mode) = m.mode GROUP BY 1, 2`,
  },
  view(
    'pg_stat_database',
    'datid datname',
    `numbackends xact_commit xact_rollback blks_read blks_hit tup_returned tup_fetched tup_inserted tup_updated tup_deleted
      conflicts temp_files temp_bytes deadlocks`,
    `WHERE datname <> 'firedrill_template'`,
  ),
  view(
    'pg_stat_user_tables',
    'schemaname relname',
    'seq_scan seq_tup_read idx_scan n_tup_ins n_tup_upd n_tup_del n_tup_hot_upd n_live_tup n_dead_tup vacuum_count',
  ),
  {
    prefix: 'pg_database',
    labels: ['datname'],
    values: words('size_bytes connection_limit'),
    sql: `SELECT datname, pg_database_size(oid), datconnlimit FROM ${DATABASES}`,
  },
  // The real server has one more connection than the user's, for firedrill's own statements.
  {
    prefix: 'pg',
    labels: [],
    values:
      words(`long_running_transactions long_running_transactions_oldest_timestamp_seconds postmaster_start_time_seconds
      replication_is_replica replication_lag_seconds settings_max_connections settings_superuser_reserved_connections
      settings_max_locks_per_transaction settings_default_transaction_read_only`),
    sql: `SELECT count(*), coalesce(max(extract(epoch FROM now() - xact_start)), 0),
      extract(epoch FROM pg_postmaster_start_time()), pg_is_in_recovery()::int, 0, current_setting('max_connections')::int - 1,
      current_setting('superuser_reserved_connections')::int - 1, current_setting('max_locks_per_transaction'),
      current_setting('default_transaction_read_only')::bool::int
      FROM pg_stat_activity WHERE state <> 'idle' AND xact_start IS NOT NULL AND pid <> pg_backend_pid()`,
  },
];

export const POSTGRES_METRICS: readonly string[] = [
  'pg_up',
  'pg_exporter_last_scrape_error',
  ...COLLECTORS.flatMap(({ prefix, values }) => values.map((value) => `${prefix}_${value}`)),
];

/** The metrics that postgres_exporter 0.11 does not export. Later versions have them, some only behind an option. */
export const OF_LATER_VERSIONS = /^pg_(?:long_running|postmaster|replication|stat_user_tables|database_connection)/;

/** It keeps one session open, so it still reports on a server that takes no more connections. */
export class PostgresExporter {
  private readonly site: Site;
  private readonly service: Service;
  private readonly machine: Machine;
  private idle: PostgresClient | null = null;
  private database = '';

  constructor(site: Site, service: Service, machine: Machine) {
    this.site = site;
    this.service = service;
    this.machine = machine;
  }

  *samples(endUs: Us): Steps<Sample[]> {
    // A session that was terminated since the last scrape says nothing about the server.
    const samples = (this.idle && (yield* this.collect(endUs))) ?? (yield* this.collect(endUs));
    const isUp = Number(samples !== null);
    return [sampleOf('pg_up', isUp), sampleOf('pg_exporter_last_scrape_error', 1 - isUp), ...(samples ?? [])];
  }

  private *connect(endUs: Us): Steps<PostgresClient | null> {
    const { site, machine, service } = this;
    if (!machine.isUp) return null;
    this.database ||= site.databases(machine).find((name) => !/^(postgres$|template)/.test(name)) ?? 'postgres';
    const login = { user: 'postgres', database: this.database, application: 'postgres_exporter' };
    const client = yield* PostgresClient.open(site, machineAt(site, site.monitor), machine, service.port, login, endUs);
    return client instanceof PostgresClient ? client : null;
  }

  private *collect(endUs: Us): Steps<Sample[] | null> {
    const client = this.idle ?? (yield* this.connect(endUs));
    this.idle = null;
    if (client === null) return null;
    const outputs = yield* client.query(COLLECTORS.map(({ sql }) => sql).join(';\n'), endUs);
    const results = outputs.filter((output) => output.kind === 'result');
    if (client.isLost || results.length < COLLECTORS.length) {
      client.close();
      return null;
    }
    if (this.idle === null) this.idle = client;
    else client.close();
    return COLLECTORS.flatMap(({ prefix, labels, values }, at) =>
      results[at]!.rows.flatMap((row) => {
        const own = labels.flatMap((name, column) => (row[column] ? [[name, row[column]]] : []));
        own.push(['server', `${this.service.host}:${this.service.port}`]);
        if (prefix === 'pg_stat_user_tables') own.push(['datname', this.database]);
        return values.map((value, column) =>
          sampleOf(`${prefix}_${value}`, Number(row[labels.length + column] ?? 0), Object.fromEntries(own)),
        );
      }),
    );
  }
}

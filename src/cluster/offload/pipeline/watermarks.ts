import type { Us } from '../../../sim/time.ts';
import { Connection } from '../../infrastructure/postgres/client.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { attempt, type Task } from '../../infrastructure/runtime/tasks.ts';
import type { Application } from '../../infrastructure/spark/application.ts';
import { loginOf, type Site } from './site.ts';

export const JOB_USER = 'offload';

/** `deployed`: a row for each table, as the code has it. `history`: a row for each run, as the runbooks have it. */
export const WATERMARK_SQL = {
  deployed: {
    create: `CREATE TABLE offload_watermarks (
      table_name text PRIMARY KEY, last_offload_timestamp timestamptz, last_offload_max_sequence bigint,
      status text DEFAULT 'initialized', last_successful_run timestamptz, failure_count integer DEFAULT 0,
      last_error_message text, created_at timestamptz DEFAULT now(), updated_at timestamptz DEFAULT now())`,
    into: 'offload_watermarks (table_name, last_offload_timestamp, last_offload_max_sequence)',
    all: 'SELECT table_name, last_offload_timestamp FROM offload_watermarks',
    read: 'SELECT last_offload_timestamp FROM offload_watermarks WHERE table_name = $1',
    write: `UPDATE offload_watermarks SET last_offload_timestamp = $2, last_offload_max_sequence = $3, status = 'success',
      last_successful_run = now(), failure_count = 0, updated_at = now() WHERE table_name = $1`,
    ifForward: 'AND last_offload_timestamp <= $2',
  },
  history: {
    create: `CREATE TABLE offload_watermarks (
      id serial PRIMARY KEY, table_name text NOT NULL, max_timestamp timestamp, sequence_number bigint,
      created_at timestamp DEFAULT now())`,
    into: 'offload_watermarks (table_name, max_timestamp, sequence_number)',
    all: 'SELECT table_name, max_timestamp FROM offload_watermarks ORDER BY id',
    read: 'SELECT max_timestamp FROM offload_watermarks WHERE table_name = $1 ORDER BY id DESC LIMIT 1',
    write: `INSERT INTO offload_watermarks (table_name, max_timestamp, sequence_number)
      SELECT $1::text, $2::timestamp, $3::bigint`,
    ifForward: 'WHERE NOT EXISTS (SELECT 1 FROM offload_watermarks WHERE table_name = $1 AND max_timestamp > $2)',
  },
} as const;

export function watermarkSchema({ settings, tables }: Site): string {
  const { create, into } = WATERMARK_SQL[settings.schema];
  return `${create}; INSERT INTO ${into} VALUES ${tables.map(({ name }) => `('${name}', '1970-01-01', 0)`).join(', ')};`;
}

/** One table's watermark, over a connection that lasts as long as the application. */
export class Watermark {
  private readonly site: Site;
  private readonly table: string;
  private readonly connection: Connection;

  constructor(site: Site, application: Application, table: string, user = JOB_USER) {
    const { container } = application;
    this.site = site;
    this.table = table;
    this.connection = new Connection(container, loginOf(site, container.host, user));
    application.atExit(() => this.connection.close());
  }

  *read(): Task<Us> {
    const [row] = (yield* this.connection.query(WATERMARK_SQL[this.site.settings.schema].read, [this.table])).rows;
    if (typeof row?.[0] === 'number') return row[0];
    throw new Failure('watermark', `watermark ${row === undefined ? 'not found' : 'is NULL'} for table ${this.table}`);
  }

  *write(atUs: Us, sequence: number, forwardOnly = this.site.guards.has('checked-update')): Task {
    const { write, ifForward } = WATERMARK_SQL[this.site.settings.schema];
    const { count } = yield* this.connection.query(forwardOnly ? `${write} ${ifForward}` : write, [
      this.table,
      atUs,
      sequence,
    ]);
    // Nothing was written: the watermark is ahead already, or its row is gone, which fails here.
    if (forwardOnly && count === 0) yield* this.read();
  }

  /** The status is no lock: nobody looks at it. */
  *markRunning(): Task {
    yield* this.note("status = 'failed' WHERE status = 'running' AND updated_at < now() - INTERVAL '30 minutes' AND");
    yield* this.note("status = 'running', updated_at = now() WHERE");
  }

  markFailed(message: string): Task {
    return this.note("status = 'failed', failure_count = failure_count + 1, last_error_message = $2 WHERE", message);
  }

  *prune(): Task {
    yield* this.connection.query("DELETE FROM offload_watermarks WHERE created_at < now() - INTERVAL '1 hour'");
  }

  /** Errors are ignored, unless the connection is gone. */
  private *note(change: string, ...values: readonly string[]): Task {
    if (this.site.settings.schema !== 'deployed') return;
    const sql = `UPDATE offload_watermarks SET ${change} table_name = $1`;
    const outcome = yield* attempt(this.connection.query(sql, [this.table, ...values]));
    if (outcome instanceof Failure && this.connection.isClosed) throw outcome;
  }
}

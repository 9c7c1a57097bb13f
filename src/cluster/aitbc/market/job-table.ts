import type { Guards } from '../../../engine/guards.ts';
import type { Host } from '../../../sim/api.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Pool } from '../../infrastructure/postgres/client.ts';
import type { Postgres } from '../../infrastructure/postgres/server.ts';
import { Failure, failureOf } from '../../infrastructure/runtime/failure.ts';
import type { Task } from '../../infrastructure/runtime/tasks.ts';
import type { Row } from '../../infrastructure/sql/relation.ts';
import type { Rule } from '../rules.ts';
import type { Claim, JobState } from './protocol.ts';

/** A row of `jobs`. Every write raises `version`. */
export type JobRow = readonly [
  id: string,
  state: JobState,
  miner: number,
  claim: number,
  expiresUs: Us,
  intent: string,
  receipt: string,
  version: number,
];

export const SCHEMA = `
  CREATE TABLE jobs (
    id text PRIMARY KEY, state text, miner integer, claim bigint, expires bigint, intent text, receipt text, version integer
  );
  CREATE TABLE offers (gpu text PRIMARY KEY, price integer);
  INSERT INTO offers VALUES ('a100', 12), ('h100', 30)`;

export const JOB_TTL_US: Us = 900 * SECOND;

// A repeated request writes again: a mere read could answer from a commit that the replica does not have yet.
const INSERT = `INSERT INTO jobs VALUES ($1, 'QUEUED', -1, 0, $2, $3, '', 1) ON CONFLICT (id) DO UPDATE SET version = jobs.version + 1`;
const OPEN = "SELECT id, state, miner, claim, expires FROM jobs WHERE state IN ('QUEUED', 'RUNNING') ORDER BY expires";
const MOVE = 'UPDATE jobs SET state = $2, miner = $3, claim = $4, version = version + 1 WHERE id = $1';
const MOVE_IF_UNCHANGED = `${MOVE} AND state = $5 AND miner = $6 AND claim = $7`;
const COMPLETE = "UPDATE jobs SET state = 'COMPLETED', receipt = $2, version = version + 1 WHERE id = $1";
const COMPLETE_IF_HELD = `${COMPLETE} AND miner = $3 AND claim = $4 AND state IN ('RUNNING', 'COMPLETED')`;
const CANCEL =
  "UPDATE jobs SET state = 'CANCELED', version = version + 1 WHERE id = $1 AND state IN ('QUEUED', 'RUNNING', 'CANCELED')";

/** What a server has committed; nothing where the table is not there. */
export function jobsOn(server: Postgres): readonly JobRow[] {
  try {
    return server.peek('SELECT * FROM jobs').rows as readonly JobRow[];
  } catch (thrown) {
    failureOf(thrown);
    return [];
  }
}

/** The life of a job, as statements. Coordinators share nothing but this table. */
export class JobTable {
  private readonly host: Host;
  private readonly pool: Pool;
  private readonly guards: Guards<Rule>;
  private readonly freshId: () => string;

  constructor(host: Host, pool: Pool, guards: Guards<Rule>, freshId: () => string) {
    this.host = host;
    this.pool = pool;
    this.guards = guards;
    this.freshId = freshId;
  }

  *submit(intent: string): Task<string> {
    const id = `job-${this.guards.waives('idempotency-key') ? this.freshId() : intent}`;
    yield* this.pool.query(INSERT, [id, this.host.wallUs() + JOB_TTL_US, intent]);
    this.host.reached('job-stored');
    return id;
  }

  *stateOf(job: string): Task<JobState> {
    const { rows } = yield* this.pool.query('SELECT state FROM jobs WHERE id = $1', [job]);
    if (rows[0] === undefined) throw new Failure('404', 'job not found');
    return rows[0][0] as JobState;
  }

  cancel(job: string): Task<boolean> {
    return this.changes(CANCEL, [job]);
  }

  /** A miner polls only while it has no job, so whatever its earlier polls hold was never begun, or died with it. */
  *claim({ miner, claim }: Claim): Task<string> {
    const { host } = this;
    const { rows } = yield* this.pool.query(OPEN);
    for (const [id, state, holder, held, expiresUs] of rows as readonly JobRow[]) {
      const move = (to: JobState): Task<boolean> =>
        this.changes(MOVE_IF_UNCHANGED, [id, to, miner, claim, state, holder, held]);
      if (expiresUs < host.wallUs()) yield* move('EXPIRED');
      else if (state === 'RUNNING') {
        if (holder === miner && held < claim && !this.guards.waives('requeue') && (yield* move('QUEUED')))
          host.reached('job-requeued');
      } else if (
        yield* this.guards.waives('claim-lock') ? this.changes(MOVE, [id, 'RUNNING', miner, claim]) : move('RUNNING')
      ) {
        host.reached('job-claimed');
        return id;
      } else host.reached('claim-lost-race');
    }
    return '';
  }

  *complete(job: string, { miner, claim }: Claim): Task<boolean> {
    const receipt = this.guards.waives('one-receipt') ? this.freshId() : `${miner}.${claim}`;
    const isTaken = yield* !this.guards.waives('result-checks-state')
      ? this.changes(COMPLETE_IF_HELD, [job, receipt, miner, claim])
      : this.changes(COMPLETE, [job, receipt]);
    this.host.reached(isTaken ? 'job-completed' : 'result-refused');
    return isTaken;
  }

  private *changes(sql: string, params: Row): Task<boolean> {
    return (yield* this.pool.query(sql, params)).count > 0;
  }
}

import type { Host } from '../../../sim/api.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { type ClientOptions, Pool } from '../postgres/client.ts';
import type { Caller } from '../runtime/calls.ts';
import { Service } from '../runtime/service.ts';
import { attempt, sleep, type Task } from '../runtime/tasks.ts';
import { recordsOf } from '../sql/relation.ts';
import {
  API_TIMEOUT_US,
  CLAIM,
  CREATE_RUN,
  type FlowRun,
  OVERVIEW,
  type Overview,
  SET_PAUSED,
  SET_STATE,
  WAKE,
} from './protocol.ts';

/** For the database that the server is given. */
export const PREFECT_SCHEMA = `
  CREATE TABLE deployment (paused boolean NOT NULL, active_since bigint NOT NULL);
  CREATE TABLE flow_run (id bigint PRIMARY KEY, state text NOT NULL, name text);
  INSERT INTO deployment VALUES (false, 0);`;

const ADD_RUN = "INSERT INTO flow_run VALUES ($1, 'SCHEDULED', $2) ON CONFLICT DO NOTHING";

export interface PrefectOptions {
  readonly startWallMs: number;
  readonly startUs: Us;
  readonly deployment: string;
  /** Runs are due at its multiples, as by cron. */
  readonly intervalUs: Us;
  readonly database: ClientOptions;
  /** The host of the worker, which is woken where a real one would poll. */
  readonly worker: number;
}

/** The API of one deployment. Its state is in PostgreSQL, so without that nothing is scheduled. */
export class PrefectServer extends Service {
  isOpen = false;
  private worker: Caller | null = null;
  private unscheduledMs: number;
  private readonly pool: Pool;
  private readonly options: PrefectOptions;

  constructor(host: Host, options: PrefectOptions) {
    super(host);
    this.options = options;
    this.unscheduledMs = options.startWallMs;
    this.pool = new Pool(this, options.database, 1);
  }

  *createRun(name = ''): Task<number> {
    // Two may be created in one millisecond.
    let id = this.nowMs();
    while ((yield* this.pool.query(ADD_RUN, [id, name])).count === 0) id++;
    this.wakeWorker();
    return id;
  }

  *setPaused(isPaused: boolean): Task {
    yield* this.schedule();
    yield* this.pool.query('UPDATE deployment SET paused = $1, active_since = $2', [isPaused, this.nowMs()]);
  }

  protected override *main(): Task {
    yield* sleep(this.options.startUs);
    this.isOpen = true;
    this.serve(CLAIM, (_, caller) => this.claim(caller));
    this.serve(CREATE_RUN, (name) => this.createRun(name));
    this.serve(SET_PAUSED, (isPaused) => this.setPaused(isPaused));
    this.serve(SET_STATE, (run) => this.setState(run));
    this.serve(OVERVIEW, () => this.overview());
    // After a power loss the worker does not know that it has to ask again.
    if (this.host.incarnation > 1) this.wakeWorker();
  }

  private wakeWorker(): void {
    this.spawn(attempt(this.call(this.options.worker, WAKE, null, API_TIMEOUT_US)));
  }

  /** Prefect enters runs ahead of their time, and here they are entered when somebody looks. Returns whether it is paused. */
  private *schedule(): Task<boolean> {
    const [isPaused, sinceMs] = (yield* this.pool.query('SELECT paused, active_since FROM deployment')).rows[0] ?? [];
    if (isPaused !== false) return true;
    for (
      let ms = this.dueMs(Math.max(this.unscheduledMs, Number(sinceMs)));
      ms <= this.nowMs();
      ms = this.dueMs(ms + 1)
    ) {
      yield* this.pool.query(ADD_RUN, [ms, '']);
      this.unscheduledMs = ms + 1;
    }
    return false;
  }

  private *claim(worker: Caller): Task<{ runs: number[]; nextInUs: Us }> {
    this.worker = worker;
    const nextMs = this.dueMs(this.nowMs() + 1);
    yield* this.schedule();
    const { rows } = yield* this.pool.query(
      "UPDATE flow_run SET state = 'RUNNING' WHERE state = 'SCHEDULED' RETURNING id",
    );
    if (rows.length > 1) this.host.reached('prefect-late-runs');
    return { runs: rows.map(([id]) => Number(id)), nextInUs: Math.max(1, nextMs - this.nowMs()) * MS };
  }

  private *setState({ id, state }: Omit<FlowRun, 'name'>): Task<boolean> {
    return (yield* this.pool.query('UPDATE flow_run SET state = $2 WHERE id = $1', [id, state])).count > 0;
  }

  private *overview(): Task<Overview> {
    const { deployment, intervalUs } = this.options;
    const isPaused = yield* this.schedule();
    const runs = recordsOf<FlowRun>(yield* this.pool.query('SELECT id, name, state FROM flow_run ORDER BY id DESC'));
    return { deployment, intervalUs, isPaused, runs, hasWorker: this.worker?.isClosed === false };
  }

  /** The first time of the schedule from this one on. */
  private dueMs(fromMs: number): number {
    const intervalMs = this.options.intervalUs / MS;
    return Math.ceil(fromMs / intervalMs) * intervalMs;
  }

  private nowMs(): number {
    return this.options.startWallMs + Math.floor(this.host.wallUs() / MS);
  }
}

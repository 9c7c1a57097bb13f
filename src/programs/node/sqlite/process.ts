/** SQLite in one simulated process. The drivers inside the process's `vm` context call it with plain values. */

import { MS, type Us } from '../../../sim/time.ts';
import type { FileCall } from '../../kernel/calls.ts';
import { CODE, FLAG, isError, primary } from './codes.ts';
import { Connection, type Execution, type Observer, type Opening } from './connection.ts';
import { Engine } from './engine.ts';
import { type Definition, Functions } from './functions.ts';
import type { WalIndex } from './wal-index.ts';
import type { Build } from './wasm.ts';

/** The pauses of SQLite's busy handler. The last one repeats. */
const BUSY_DELAYS_MS = [1, 2, 5, 10, 15, 20, 25, 25, 25, 50, 50, 100];

/** What the native builds have and this one lacks, by the error that SQLite gives for it. */
const LACKS: readonly (readonly [message: RegExp, sql: RegExp, what: string])[] = [
  [/^no such module: fts[34]/, /./, 'FTS3 or FTS4 in SQLite'],
  [/^no such module: geopoly/, /./, 'Geopoly in SQLite'],
  [/^no such function: (soundex|vector\w*)$/i, /./, 'soundex() or a vector function in SQLite'],
  [/^near "(LIMIT|ORDER)": syntax/i, /^\s*(UPDATE|DELETE)\b/i, 'LIMIT or ORDER BY in an UPDATE or DELETE of SQLite'],
  [/^near "ALTER": syntax/i, /^\s*ALTER\s+TABLE\b/i, "libSQL's ALTER COLUMN"],
];

const UTF_16 = 'a database of SQLite in UTF-16';
const ASKS_FOR_UTF_16 = /^\s*pragma\s+(\w+\.)?encoding\W+utf-?16/i;

/** What a process offers to SQLite, outside its `vm` context. */
export interface ProcessHost {
  readonly isAlive: boolean;
  readonly indexes: Map<number, WalIndex>;
  file(call: FileCall): unknown;
  random(): number;
  unixMs(): number;
  /** Holds up the event loop. */
  block(us: Us): void;
  after(us: Us, action: () => void): void;
  /** Gives `job` a thread of the pool, until it calls `release`. */
  inThread(job: (release: () => void) => void): void;
  /** Whether the thread that has come last gets a connection first. */
  overtakes(): boolean;
  /** Runs code of the program as a turn, at once or after its due timers. */
  enter(action: () => void): void;
  complete(action: () => void): void;
}

/** What it offers from inside. */
export interface Guest {
  folder(): string;
  /** The user's line, or '' if nobody will read it. */
  site(): string;
  /** The first ends the run, and the second is listed in its result. */
  refuse(what: string, remedy: string): void;
  lacks(what: string): void;
}

/** Work of an asynchronous driver on a thread of the pool. */
export interface Job {
  readonly connection: Connection;
  /** '' if it runs no statement. */
  readonly sql: string;
  readonly site: string;
  /** Returns a code. It is called again as long as it meets a lock and the connection's timeout lasts. */
  work(): number;
  done(): void;
}

export interface RunningJob extends Job {
  hasWaited: boolean;
  isFailing: boolean;
  last: Execution | undefined;
}

/** What the run hears of a process. */
export interface ProcessWatcher {
  opened(connection: Connection, driver: string): void;
  /** As in `Observer`, with the job to which the statement belongs, if any. */
  begins(execution: Execution, job: RunningJob | undefined): boolean;
  ended(execution: Execution, job: RunningJob | undefined): void;
  /** A job is about to start or to answer. It may be held, and then `go` is called in a later event. */
  stops(when: 'before' | 'after', job: RunningJob, go: () => void): void;
}

/** What a program gets when it asks for SQLite: either that, or the command that installs it. */
export type Started = SqliteProcess | { readonly install: string };

/** The jobs of one connection, which runs one at a time, and the threads that wait with them. */
interface Lane {
  readonly jobs: RunningJob[];
  readonly threads: (() => void)[];
  isTaken: boolean;
}

export class SqliteProcess implements Observer {
  readonly engine: Engine;
  private readonly host: ProcessHost;
  private readonly guest: Guest;
  private readonly watcher: ProcessWatcher;
  private readonly functions: Functions;
  private readonly lanes = new Map<Connection, Lane>();
  /** The job that is in SQLite now, and for how long SQLite has wanted to sleep in this attempt. */
  private attempt: { readonly job: RunningJob; readonly isLast: boolean; sleptUs: Us } | null = null;

  constructor(build: Build, host: ProcessHost, guest: Guest, watcher: ProcessWatcher) {
    this.host = host;
    this.guest = guest;
    this.watcher = watcher;
    this.engine = new Engine(build, {
      indexes: host.indexes,
      file: (call) => host.file(call),
      folder: () => guest.folder(),
      random: () => host.random(),
      unixMs: () => host.unixMs(),
      sleep: (us, isForOtherProcess) => this.sleep(us, isForOtherProcess),
      metUtf16: () => guest.refuse(UTF_16, 'make the database anew, in UTF-8'),
    });
    this.functions = new Functions(this.engine);
  }

  /** False once a fault has killed the process in the middle of a call. */
  get isAlive(): boolean {
    return this.host.isAlive;
  }

  open(driver: string, name: string, opening: Opening): Connection {
    if (opening.flags & FLAG.SHAREDCACHE || /^file:.*[?&]cache=shared/.test(name))
      this.guest.lacks('the shared cache of SQLite');
    const connection = new Connection(this.engine, this, name, opening);
    if (connection.isOpen) this.watcher.opened(connection, driver);
    return connection;
  }

  define(connection: Connection, definition: Definition): number {
    return this.functions.define(connection, definition);
  }

  begins(execution: Execution): boolean {
    const job = this.attempt?.job;
    execution.site = job?.site ?? this.guest.site();
    if (ASKS_FOR_UTF_16.test(execution.sql)) this.guest.lacks(UTF_16);
    return this.watcher.begins(execution, job) && job?.isFailing !== true;
  }

  ended(execution: Execution): void {
    const { attempt } = this;
    const { message } = execution.connection.failure;
    if (!this.host.isAlive) return;
    if (execution.statement === null) execution.site = attempt?.job.site ?? this.guest.site();
    if (attempt !== null) attempt.job.last = execution;
    const lack =
      isError(execution.code) && LACKS.find(([error, sql]) => error.test(message) && sql.test(execution.sql));
    if (lack) {
      // By these words a program that dies of the error is known to be without fault.
      const { failure } = execution.connection;
      execution.connection.failure = { ...failure, message: `${message} (${lack[2]} is not simulated)` };
      this.guest.lacks(lack[2]);
    }
    this.watcher.ended(execution, attempt?.job);
  }

  willRetry(code: number): boolean {
    return primary(code) === CODE.BUSY && this.attempt !== null && !this.attempt.isLast && this.attempt.sleptUs > 0;
  }

  submit(given: Job): void {
    const job: RunningJob = { ...given, hasWaited: false, isFailing: false, last: undefined };
    const lane = this.lanes.get(job.connection) ?? { jobs: [], threads: [], isTaken: false };
    this.lanes.set(job.connection, lane);
    this.watcher.stops('before', job, () => {
      lane.jobs.push(job);
      this.host.inThread((release) => {
        lane.threads.push(release);
        if (lane.isTaken) job.hasWaited = true;
        this.next(lane);
      });
    });
  }

  private next(lane: Lane): void {
    if (lane.isTaken || lane.threads.length === 0) return;
    lane.isTaken = true;
    const job = lane.jobs.length > 1 && this.host.overtakes() ? lane.jobs.pop()! : lane.jobs.shift()!;
    this.attemptJob(job, 0, 0, Infinity, () => {
      lane.isTaken = false;
      lane.threads.shift()!();
      this.watcher.stops('after', job, () => this.host.complete(job.done));
      this.next(lane);
    });
  }

  /**
   * A real thread sleeps inside SQLite while others run. Here the sleeps of an attempt take no time and only show how
   * long the connection would wait. The job keeps its thread and its connection, and tries again for that long.
   */
  private attemptJob(job: RunningJob, count: number, waitedUs: Us, timeoutUs: Us, end: () => void): void {
    const attempt = { job, isLast: waitedUs >= timeoutUs, sleptUs: 0 };
    let retries = false;
    this.host.enter(() => {
      this.attempt = attempt;
      retries = this.willRetry(job.work());
      this.attempt = null;
    });
    if (!this.host.isAlive) return;
    if (retries) {
      const delayUs = Math.min((BUSY_DELAYS_MS[count] ?? BUSY_DELAYS_MS.at(-1)!) * MS, attempt.sleptUs - waitedUs);
      job.hasWaited = true;
      this.host.after(delayUs, () => this.attemptJob(job, count + 1, waitedUs + delayUs, attempt.sleptUs, end));
    } else end();
  }

  private sleep(us: Us, isForOtherProcess: boolean): void {
    if (this.attempt !== null) this.attempt.sleptUs += us;
    else if (!isForOtherProcess) this.host.block(us);
    else {
      this.guest.refuse(
        'a synchronous wait for a lock that another process holds in SQLite',
        'no other process can run during a synchronous call; keep no transaction open across an await, or run one process',
      );
    }
  }
}

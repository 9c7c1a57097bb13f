import { hash } from 'node:crypto';
import { UserError } from '../../../plan/user-error.ts';
import type { Repeatable, Server, ServerRun } from '../server.ts';
import type { Script } from '../sql/sql-files.ts';
import { Databases, type RunState } from './databases.ts';
import { FAULTS } from './faults.ts';
import { Installation, type Settings } from './install.ts';
import { MysqlProcess } from './process.ts';
import { RealMysql } from './real.ts';
import { type Database, type Snapshot, Tables, unloggedEnginesIn } from './tables.ts';
import { SqlError } from './thread.ts';

/** `setup` runs in this database until it names another. Programs get copies of it under the names that they log in with. */
const TEMPLATE = 'firedrill_template';
/** MySQL's defaults. */
const [CONNECTIONS_MAX, IDLE_SECONDS] = [151, 28_800];

/** All that a run starts from, as plain data. */
interface Start {
  readonly snapshot: Snapshot;
  readonly template: Database;
  readonly usual: string | undefined;
}

/** One MySQL over all runs. It keeps the snapshot that each of them starts from. */
export class MysqlServer implements Server {
  readonly product = 'mysql';
  readonly version: string;
  readonly faults = FAULTS;
  readonly usesDisk = false;
  digest: string;
  private readonly real: RealMysql;
  private readonly tables: Tables;
  private readonly limits: Pick<RunState, 'port' | 'connectionsMax' | 'idleSeconds'>;
  private snapshot: Snapshot = new Map();
  private template: Database = {
    schema: { options: 'CHARACTER SET utf8mb4', entities: new Map() },
    contents: new Map(),
  };
  /** The database with the schema, once a script or a program has named it. */
  private usual: string | undefined;
  private latest: RunState | undefined;
  private process: MysqlProcess | undefined;
  private isMigrating = false;

  constructor(port: number, settings: Settings, bin: string | undefined) {
    const installation = new Installation(bin, settings);
    const { max_connections = CONNECTIONS_MAX, wait_timeout = IDLE_SECONDS } = settings;
    this.version = installation.version;
    this.real = new RealMysql(installation);
    this.tables = new Tables(this.real);
    this.limits = { port, connectionsMax: Number(max_connections), idleSeconds: Number(wait_timeout) };
    this.digest = hash('sha256', JSON.stringify([port, settings]));
  }

  /** Starts the real server, and takes what the scripts do into the snapshot. */
  setUp(scripts: readonly Script[], unixMs: number): void {
    const { real, tables } = this;
    real.start();
    const databases = new Databases(real, tables, this.template, undefined);
    const first = { name: 'setup', text: `CREATE DATABASE ${TEMPLATE}; USE ${TEMPLATE}` };
    const last = [first, ...scripts].reduce((database, script) => databases.run(script, database, unixMs * 1_000), '');
    this.digest = hash('sha256', JSON.stringify([this.digest, scripts.map(({ text }) => text)]));
    this.freeze(last);
  }

  /**
   * Takes what happens during `migration` into the snapshot. It makes one run on this server, or repeats the effect of an
   * earlier one, and returns its digest.
   */
  async migrate(migration: (repeatable: Repeatable<Start>) => Promise<string>): Promise<void> {
    let isDone = false;
    const effect = (): Start => {
      if (!isDone && !this.latest?.counts.sessions)
        throw new UserError(
          'mysql: the migration program has ended without connecting to the database',
          'give it the URL under `env`, as the services get it',
        );
      this.stopLatest();
      if (!isDone) this.freeze(this.latest!.databases.main);
      isDone = true;
      return { snapshot: this.snapshot, template: this.template, usual: this.usual };
    };
    const repeat = (start: Start): void => {
      Object.assign(this, start);
      this.tables.restore(new Map());
      isDone = true;
    };
    this.isMigrating = true;
    const digest = await migration({ state: this.version + this.digest, effect, repeat });
    this.digest = hash('sha256', this.digest + digest);
    this.isMigrating = false;
    effect();
  }

  get caveat(): string {
    const steps =
      'MySQL ran each statement in one step up to a lock wait, and never purged deleted rows during a run, so races inside a statement or with the purge were not tested.';
    const engines = unloggedEnginesIn(this.snapshot).join(' and ');
    return engines === '' ? steps : `${steps} What a crash does to tables of ${engines} is not simulated.`;
  }

  beginRun(): ServerRun {
    const { real, tables } = this;
    this.reset();
    const run: RunState = {
      real,
      tables,
      databases: new Databases(real, tables, this.template, this.usual),
      ...this.limits,
      counts: { sessions: 0, transactions: 0 },
      isLatest: () => this.latest === run,
    };
    this.latest = run;
    return { start: (host) => (this.process = new MysqlProcess(host, run)) };
  }

  /** The first run has shown which databases the programs log in with. */
  afterFirstRun(): void {
    if (this.isMigrating || this.latest === undefined) return;
    const { made, used } = this.latest.databases;
    this.snapshot = new Map([...this.snapshot, ...made.map((name) => [name, this.template] as const)]);
    this.usual = [...used].find((name) => this.snapshot.has(name)) ?? this.usual;
  }

  close(): void {
    this.real.stop();
  }

  private reset(): void {
    const { real, tables } = this;
    this.stopLatest();
    try {
      if (real.isRunning) tables.restore(this.snapshot);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      // The last run has left something that cannot be undone in place, such as a read-only database.
      real.stop();
    }
    if (!real.isRunning) {
      real.start();
      tables.clear();
      tables.restore(this.snapshot);
    }
    real.holdPurge();
  }

  /** A run that has ended with an error may have left sessions open. */
  private stopLatest(): void {
    this.process?.stop('end-of-run');
    this.process = undefined;
    if (this.real.isRunning) this.real.release();
  }

  /**
   * Everything is made again from its definition, as after a run that has changed it. So all runs find the same pages and
   * the same text of definitions, and what cannot be restored shows now.
   */
  private freeze(main: string): void {
    const { tables } = this;
    try {
      const made = tables.snapshot();
      tables.restore(new Map());
      tables.restore(made);
      tables.forgetSchemas();
      const all = new Map(tables.snapshot());
      const hasTables = (name: string): boolean => (all.get(name)?.contents.size ?? 0) > 0;
      const name = [main, TEMPLATE, ...all.keys()].find(hasTables) ?? main;
      this.template = all.get(name) ?? this.template;
      this.usual = name === TEMPLATE || !all.has(name) ? undefined : name;
      all.delete(TEMPLATE);
      this.snapshot = all;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      throw new UserError(
        `mysql: the schema cannot be made again from its definitions, as each run needs it: ${error.message}`,
        'drop or correct that table, view or routine at the end of `setup` or `migrate`',
      );
    }
  }
}

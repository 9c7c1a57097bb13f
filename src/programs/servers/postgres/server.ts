import { hash } from 'node:crypto';
import { UserError } from '../../../plan/user-error.ts';
import type { Server, ServerFault, ServerRun } from '../server.ts';
import type { Script } from '../sql/sql-files.ts';
import { type Admin, asAdmin, quoted, SqlError } from './admin.ts';
import type { Clock } from './backend.ts';
import type { DataFiles } from './data-files.ts';
import type { Engine } from './engine.ts';
import { FAULT, FAULTS } from './faults.ts';
import { ADMIN_DATABASE, create, existingLogins, type Login, Names, saveTemplate } from './names.ts';
import { PostgresProcess } from './process.ts';
import { assumedDatabase, runScript, sectionsOf } from './scripts.ts';
import { connectionsMax, notSimulated, type Settings } from './settings.ts';

const WARM_UP = 'EXPLAIN SELECT count(*) + 1 FROM pg_class JOIN pg_index ON indrelid = oid WHERE relname = now()::text';
const ALTERED = "SELECT name, setting FROM pg_file_settings WHERE sourcefile LIKE '%/postgresql.auto.conf'";
const OF_ROLES_AND_DATABASES = `SELECT DISTINCT split_part(line, '=', 1) AS name, '' AS setting
  FROM pg_db_role_setting, unnest(setconfig) AS line ORDER BY 1`;
const microsecondsOf = (name: string): string =>
  `(extract(epoch FROM current_setting('${name}')::interval) * 1e6)::int8`;
const TIMES = `SELECT ${microsecondsOf('wal_writer_delay')} AS "walWriterUs",
  ${microsecondsOf('authentication_timeout')} AS "authenticationUs",
  current_setting('superuser_reserved_connections')::int - 1 AS "reservedSlots"`;
const NEED_PROCESSES: readonly string[] = [FAULT.crash, FAULT.slow, FAULT.failover];

export interface Configuration {
  readonly version: string;
  readonly port: number;
  /** The time at which `setup` begins. */
  readonly startUnixMs: number;
  readonly settings: Settings;
}

/** All that a step of the preparation leaves behind, as plain data: in the real server, and in what firedrill knows of it. */
export interface Prepared {
  readonly files: DataFiles;
  readonly clock: Clock;
  readonly database: string;
  readonly adminSessions: number;
  readonly created: readonly Partial<Login>[];
}

/** Gives what an earlier process has kept of the scripts, or else what `run` returns. */
export type ScriptCache = (run: () => Prepared) => Prepared;

const SUPERUSERS = `SELECT rolname FROM pg_roles WHERE rolsuper AND rolname <> 'postgres' AND oid >= 16384`;

/** One PostgreSQL over all runs. It keeps the snapshot that each of them starts from. */
export class Postgres implements Server {
  readonly product: string;
  caveat?: string;
  readonly version: string;
  readonly faults: readonly ServerFault[];
  readonly usesDisk = false;
  digest: string;
  private readonly engine: Engine;
  private readonly port: number;
  private readonly settings: Settings;
  private times = { walWriterUs: 0, authenticationUs: 0, reservedSlots: 0 };
  /** It moves on with the work of the preparation. */
  private clock: Clock;
  private logins: readonly Login[] = [];
  /** The database that has the schema: `postgres`, unless a dump or a migration program has named another. */
  private database = 'postgres';
  private names: Names | null = null;
  private readonly namesSuperuser: boolean;
  /** The roles in the snapshot that firedrill has made superusers. */
  private superusers: readonly string[] = [];
  private migrating: PostgresProcess | undefined;
  private isMigrating = false;
  private adminSessions = 0;

  /** `engine` runs an empty database. */
  constructor(engine: Engine, configuration: Configuration, scripts: readonly Script[], cache?: ScriptCache) {
    const { version, startUnixMs, settings, port } = configuration;
    this.engine = engine;
    this.product = engine.isEmbedded ? 'pglite' : 'postgresql';
    this.version = version;
    this.faults = FAULTS.filter(({ kind }) => !engine.isEmbedded || !NEED_PROCESSES.includes(kind));
    if (engine.isEmbedded)
      this.caveat = 'PGlite runs one transaction at a time, so races between transactions were not tested.';
    this.port = port;
    this.namesSuperuser = scripts.some(({ text }) => /\bSUPERUSER\b/i.test(text));
    this.settings = settings;
    this.clock = { wallUs: startUnixMs * 1_000, monotonicUs: 0 };
    this.digest = hash('sha256', JSON.stringify([settings, scripts.map(({ text }) => text)]));
    const run = (): this => {
      for (const script of scripts) this.setUp(script);
      this.copyToTemplate();
      return this;
    };
    if (cache === undefined) run();
    else this.adopt(cache(() => run().prepared()));
    this.saveSchema();
  }

  /** How far the preparation has come, in milliseconds since 1970. */
  get unixMs(): number {
    return Math.ceil(this.clock.wallUs / 1_000);
  }

  /** Takes what happens during `migration` into the snapshot. It makes one run on this server, and returns its digest. */
  async migrate(migration: () => Promise<string>): Promise<void> {
    this.isMigrating = true;
    this.digest = hash('sha256', this.digest + (await migration()));
    if (this.isMigrating) this.endMigration();
    this.saveSchema();
  }

  /** Inside {@link migrate}, in the place of the run. */
  repeat(prepared: Prepared): void {
    this.isMigrating = false;
    this.engine.reopen();
    this.names = new Names(this.engine, this.logins);
    this.names.created.push(...prepared.created);
    this.adopt(prepared);
  }

  /** It may be called inside {@link migrate}, after the run. PGlite gives nothing that could be repeated. */
  endMigration(): Prepared | undefined {
    this.isMigrating = false;
    this.clock = this.migrating?.clock() ?? this.clock;
    const used = [...(this.names?.used ?? [])];
    if (used.length === 0)
      throw new UserError(
        'postgres: the migration program has ended without connecting to the database',
        'give it the URL under `env`, as the services get it',
      );
    this.database = used.find((name) => name !== 'postgres') ?? 'postgres';
    this.copyToTemplate();
    return this.engine.isEmbedded ? undefined : this.adopt(this.prepared());
  }

  private copyToTemplate(): void {
    if (!this.engine.isEmbedded) this.admin(ADMIN_DATABASE, (admin) => saveTemplate(admin, this.database));
  }

  private prepared(): Prepared {
    // Copying the template has written the pages of unlogged tables, which a checkpoint leaves out.
    this.admin(ADMIN_DATABASE, (admin) => admin.query('CHECKPOINT'));
    const { clock, database, adminSessions } = this;
    return { files: this.engine.files!(), clock, database, adminSessions, created: this.names?.created ?? [] };
  }

  /** The server starts anew from the files also where it has just made them, so that a cache changes no result. */
  private adopt(prepared: Prepared): Prepared {
    const { files, clock, database, adminSessions } = prepared;
    this.engine.replaceFiles!(files);
    this.engine.restart!();
    Object.assign(this, { clock, database, adminSessions });
    return prepared;
  }

  beginRun(): ServerRun {
    const { port, times, isMigrating: isMigration } = this;
    const listening = { port, connectionsMax: connectionsMax(this.settings), ...times };
    if (isMigration) this.engine.reopen();
    else this.engine.reset();
    const { engine } = this;
    const names = new Names(engine, this.logins);
    const isLatest = (): boolean => this.names === names;
    const counts = { starts: 0, sessions: 0, transactions: 0 };
    const run = {
      engine,
      names,
      ...listening,
      usualDatabase: this.database,
      counts,
      isMigration,
      isLatest,
      written: 0,
    };
    this.names = names;
    return {
      start: (host) => {
        const process = new PostgresProcess(host, run);
        if (isMigration) this.migrating = process;
        return process;
      },
    };
  }

  /** The first run has shown which users and databases the programs log in with. */
  afterFirstRun(): void {
    const created = this.names?.created ?? [];
    if (this.isMigrating || created.length === 0) return;
    this.engine.reopen();
    this.admin(ADMIN_DATABASE, (admin) => {
      for (const login of created) create(admin, login);
    });
    this.freeze();
  }

  private setUp(given: Script): void {
    // PGlite cannot undo SET with a transaction, so there each statement runs alone.
    const script = this.engine.isEmbedded ? { ...given, isAtomic: false } : given;
    const sections = sectionsOf(script);
    const assumed = this.engine.isEmbedded || this.database !== 'postgres' ? undefined : assumedDatabase(sections);
    if (assumed !== undefined) this.moveTo(assumed);
    for (const { database = this.database, pieces } of sections) {
      try {
        this.admin(database, (admin) => runScript(admin, script, pieces));
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
        throw new UserError(`postgres: ${script.name}: ${error.message}`, 'create the database before \\connect');
      }
      if (database !== 'postgres' && database !== ADMIN_DATABASE) this.database = database;
    }
  }

  /** Unless the database exists, it becomes a copy of what has been set up so far, and the set-up goes on there. */
  private moveTo(database: string): void {
    this.admin(ADMIN_DATABASE, (admin) => {
      if (admin.query('SELECT FROM pg_database WHERE datname = $1::name', [database]).length > 0) return;
      admin.query(`CREATE DATABASE ${quoted(database)} TEMPLATE postgres STRATEGY file_copy`);
      this.database = database;
    });
  }

  /** The roles that exist only because a login or a dump has named them, up to the present run. Each is a superuser. */
  madeSuperusers(): string[] {
    return [...this.superusers, ...(this.names?.created ?? []).flatMap(({ user }) => user ?? [])];
  }

  private saveSchema(): void {
    if (!this.engine.isEmbedded) this.applySettings();
    const [times] = this.admin(ADMIN_DATABASE, (admin) => admin.query(TIMES));
    this.times = times as typeof this.times;
    this.freeze();
  }

  /** What ALTER SYSTEM has set takes a restart, which a production server has had since. */
  private applySettings(): void {
    const rows = this.admin(ADMIN_DATABASE, (admin) => admin.query(ALTERED));
    if (rows.length > 0) {
      // Copying the template has written the pages of unlogged tables, which a checkpoint leaves out.
      this.admin(ADMIN_DATABASE, (admin) => admin.query('CHECKPOINT'));
      this.engine.restart?.();
    }
    const ofSessions = this.admin(ADMIN_DATABASE, (admin) => admin.query(OF_ROLES_AND_DATABASES));
    const altered = Object.fromEntries([...rows, ...ofSessions].map((row) => [row['name'], row['setting']]));
    const ignored = notSimulated(this.settings, altered);
    if (ignored.length > 0) this.caveat = `These settings of PostgreSQL are not simulated: ${ignored.join(', ')}.`;
  }

  private freeze(): void {
    this.logins = this.admin(ADMIN_DATABASE, (admin) => {
      // Loading a dump makes its owners superusers too. Where a script has the word, they may be meant to be.
      const owners = this.namesSuperuser || this.names !== null ? [] : admin.query(SUPERUSERS);
      this.superusers = [...this.madeSuperusers(), ...owners.map((row) => String(row['rolname']))];
      return existingLogins(admin);
    });
    // The first login to a database writes a cache file, and the first statements read its catalog. No run should pay for that.
    for (const name of new Set(this.logins.map(({ database }) => database)))
      this.admin(name, (admin) => admin.query(WARM_UP));
    this.admin(ADMIN_DATABASE, (admin) => admin.query('CHECKPOINT'));
    this.engine.freeze();
  }

  /** Each session has a seed of its own, so that two scripts do not generate the same UUIDs. */
  private admin<Result>(database: string, action: (admin: Admin) => Result): Result {
    const timed = (admin: Admin): Result => {
      const result = action(admin);
      this.clock = admin.clock;
      return result;
    };
    return asAdmin(this.engine, database, this.clock, timed, ++this.adminSessions);
  }
}

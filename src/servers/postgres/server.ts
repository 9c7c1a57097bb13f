import { hash } from 'node:crypto';
import { UserError } from '../../plan/user-error.ts';
import type { Server, ServerFault, ServerRun } from '../server.ts';
import { type Admin, asAdmin } from './admin.ts';
import type { Clock } from './backend.ts';
import type { Engine } from './engine.ts';
import { FAULT, FAULTS } from './faults.ts';
import { ADMIN_DATABASE, create, existingLogins, type Login, Names, saveTemplate } from './names.ts';
import { PostgresProcess } from './process.ts';
import { runScript, type Script } from './scripts.ts';

const WARM_UP = 'EXPLAIN SELECT count(*) + 1 FROM pg_class JOIN pg_index ON indrelid = oid WHERE relname = now()::text';
const NEED_PROCESSES: readonly string[] = [FAULT.crash, FAULT.slow];

export interface Configuration {
  readonly version: string;
  readonly port: number;
  readonly connectionsMax: number;
  /** The time at which every run starts. */
  readonly startUnixMs: number;
  /** What else changes its behaviour, for the digest. */
  readonly options: unknown;
}

/** One PostgreSQL over all runs. It keeps the snapshot that each of them starts from. */
export class Postgres implements Server {
  readonly product: string;
  readonly caveat?: string;
  readonly version: string;
  readonly faults: readonly ServerFault[];
  readonly usesDisk = false;
  digest: string;
  private readonly engine: Engine;
  private readonly listening: Pick<Configuration, 'port' | 'connectionsMax'>;
  private readonly clock: Clock;
  private logins: readonly Login[] = [];
  /** The database that has the schema: `postgres`, unless a migration program has named another. */
  private database = 'postgres';
  private names: Names | null = null;
  private isMigrating = false;
  private adminSessions = 0;

  /** `engine` runs an empty database. */
  constructor(
    engine: Engine,
    { version, startUnixMs, options, ...listening }: Configuration,
    scripts: readonly Script[],
  ) {
    this.engine = engine;
    this.product = engine.isEmbedded ? 'pglite' : 'postgresql';
    this.version = version;
    this.faults = FAULTS.filter(({ kind }) => !engine.isEmbedded || !NEED_PROCESSES.includes(kind));
    if (engine.isEmbedded)
      this.caveat = 'PGlite runs one transaction at a time, so races between transactions were not tested.';
    this.listening = listening;
    this.clock = { wallUs: startUnixMs * 1_000, monotonicUs: 0 };
    this.digest = hash('sha256', JSON.stringify([options, scripts.map(({ text }) => text)]));
    for (const script of scripts) this.admin(this.database, (admin) => runScript(admin, script));
    this.saveSchema();
  }

  /** Takes what happens during `migration` into the snapshot. It makes one run on this server, and returns its digest. */
  async migrate(migration: () => Promise<string>): Promise<void> {
    this.isMigrating = true;
    this.digest = hash('sha256', this.digest + (await migration()));
    this.isMigrating = false;
    const used = [...(this.names?.used ?? [])];
    if (used.length === 0)
      throw new UserError(
        'postgres: the migration program has ended without connecting to the database',
        'give it the URL under `env`, as the services get it',
      );
    this.database = used.find((name) => name !== 'postgres') ?? 'postgres';
    this.saveSchema();
  }

  beginRun(): ServerRun {
    const { engine, listening, isMigrating: isMigration } = this;
    if (isMigration) engine.reopen();
    else engine.reset();
    const names = new Names(engine, this.logins);
    const isLatest = (): boolean => this.names === names;
    const counts = { starts: 0, sessions: 0, transactions: 0 };
    const run = { engine, names, ...listening, usualDatabase: this.database, counts, isMigration, isLatest };
    this.names = names;
    return { start: (host) => new PostgresProcess(host, run) };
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

  private saveSchema(): void {
    if (!this.engine.isEmbedded) this.admin(ADMIN_DATABASE, (admin) => saveTemplate(admin, this.database));
    this.freeze();
  }

  private freeze(): void {
    this.logins = this.admin(ADMIN_DATABASE, existingLogins);
    // The first login to a database writes a cache file, and the first statements read its catalog. No run should pay for that.
    for (const name of new Set(this.logins.map(({ database }) => database)))
      this.admin(name, (admin) => admin.query(WARM_UP));
    this.admin(ADMIN_DATABASE, (admin) => admin.query('CHECKPOINT'));
    this.engine.freeze();
  }

  /** Each session has a seed of its own, so that two scripts do not generate the same UUIDs. */
  private admin<Result>(database: string, action: (admin: Admin) => Result): Result {
    return asAdmin(this.engine, database, this.clock, action, ++this.adminSessions);
  }
}

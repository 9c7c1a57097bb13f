import { UserError } from '../../../plan/user-error.ts';
import type { Script } from '../sql/sql-files.ts';
import { type Admin, asAdmin, quoted } from './admin.ts';
import type { Clock } from './backend.ts';
import type { Engine } from './engine.ts';
import { runScript } from './scripts.ts';

/** A copy of the database as `setup` and `migrate` have left it. Nobody may connect to it. */
const TEMPLATE = 'firedrill_template';
/** firedrill's own statements run here, so that they never keep a user's database from being copied or dropped. */
export const ADMIN_DATABASE = 'template1';

/** Above the seeds of the sessions that set the server up, so that starting data gets other UUIDs than those. */
const LOAD_SEED = 1_000_000;

/** PostgreSQL cuts names at 63 bytes, and so does the type `name`. */
const FIND = `SELECT EXISTS (SELECT FROM pg_roles WHERE rolname = $1::name) AS role,
  EXISTS (SELECT FROM pg_database WHERE datname = $2::name) AS database`;

export interface Login {
  readonly user: string;
  readonly database: string;
}

/** Keeps a copy of `database` for the databases that programs will name. */
export function saveTemplate(admin: Admin, database: string): void {
  admin.query(`DROP DATABASE IF EXISTS ${TEMPLATE}`);
  admin.query(`CREATE DATABASE ${TEMPLATE} TEMPLATE ${quoted(database)} STRATEGY file_copy ALLOW_CONNECTIONS false`);
  copyProperties(admin, database, TEMPLATE);
}

/** CREATE DATABASE copies the contents of its template, but not its settings, owner and privileges. */
function copyProperties(admin: Admin, from: string, to: string): void {
  const both = 'pg_database AS source, pg_database AS copy WHERE source.datname = $1::name AND copy.datname = $2::name';
  admin.query(
    `INSERT INTO pg_db_role_setting SELECT copy.oid, setrole, setconfig
     FROM pg_db_role_setting, ${both} AND setdatabase = source.oid`,
    [from, to],
  );
  admin.query(
    `UPDATE pg_database SET datdba = source.datdba, datacl = source.datacl, datconnlimit = source.datconnlimit
     FROM ${both} AND pg_database.oid = copy.oid`,
    [from, to],
  );
}

/** The users and databases of one run. Any name that a program logs in with exists, as in a container made for it. */
export class Names {
  /** What had to be created, in order. Taken into the snapshot, it costs later runs nothing. */
  readonly created: Partial<Login>[] = [];
  /** The databases that programs have connected to, in order. */
  readonly used = new Set<string>();
  private readonly engine: Engine;
  private readonly users: Set<string>;
  private readonly databases: Set<string>;
  /** Starting data, each with the databases that need it no more. */
  private readonly scripts = new Map<Script, Set<string>>();
  private loads = 0;

  constructor(engine: Engine, inSnapshot: readonly Login[]) {
    this.engine = engine;
    this.users = new Set(inSnapshot.map(({ user }) => user));
    this.databases = new Set(inSnapshot.map(({ database }) => database));
  }

  /**
   * Runs a script in `database`. Without one it is for the database that the programs use. The first run does not know
   * that yet, so the script also runs in each database that is first used later.
   */
  load(script: Script, clock: Clock, usual: string, database?: string): void {
    const others = [...this.databases].filter((name) => name !== 'postgres' && name !== ADMIN_DATABASE);
    const first = database ?? (usual === 'postgres' && others.length === 1 ? others[0]! : usual);
    if (database !== undefined && !this.engine.isEmbedded) this.makeExist({ user: 'postgres', database }, clock);
    this.runIn(first, script, clock);
    if (database === undefined && usual === 'postgres' && !this.engine.isEmbedded)
      this.scripts.set(script, new Set([first, ADMIN_DATABASE]));
  }

  /** The databases that programs use or will use. `postgres` comes last, and only if it is used or there is no other. */
  get ofPrograms(): string[] {
    if (this.engine.isEmbedded) return ['postgres'];
    const own = [...this.databases].filter((name) => !/^(postgres|template[01])$/.test(name)).sort();
    return own.length === 0 || this.used.has('postgres') ? [...own, 'postgres'] : own;
  }

  provide(login: Login, clock: Clock): void {
    const { database } = login;
    this.used.add(database);
    if (this.engine.isEmbedded) {
      if (this.used.size === 1) return;
      throw new UserError(
        `programs use the databases ${[...this.used].join(' and ')}, and PGlite has one`,
        'give each a postgres() of its own',
      );
    }
    this.makeExist(login, clock);
    for (const [script, done] of this.scripts) {
      if (!done.has(database)) this.runIn(database, script, clock);
      done.add(database);
    }
  }

  /** A failover may have lost the users and databases that this run has created. */
  forget(): void {
    for (const { user = '', database = '' } of this.created) {
      this.users.delete(user);
      this.databases.delete(database);
    }
  }

  private runIn(database: string, script: Script, clock: Clock): void {
    asAdmin(this.engine, database, clock, (admin) => runScript(admin, script), LOAD_SEED + this.loads++);
  }

  private makeExist({ user, database }: Login, clock: Clock): void {
    if (this.users.has(user) && this.databases.has(database)) return;
    asAdmin(this.engine, ADMIN_DATABASE, clock, (admin) => {
      const [exists] = admin.query(FIND, [user, database]);
      const missing = {
        // PostgreSQL reserves some names, and then rejects the login itself.
        ...(!exists!['role'] && !this.users.has(user) && !/^(pg_.*|public|none)$/.test(user) && { user }),
        ...(!exists!['database'] && !this.databases.has(database) && { database }),
      };
      create(admin, missing);
      if (Object.keys(missing).length > 0) this.created.push(missing);
    });
    this.users.add(user);
    this.databases.add(database);
  }
}

export function create(admin: Admin, { user, database }: Partial<Login>): void {
  if (user !== undefined) admin.query(`CREATE ROLE ${quoted(user)} SUPERUSER LOGIN`);
  if (database === undefined) return;
  admin.query(`CREATE DATABASE ${quoted(database)} TEMPLATE ${TEMPLATE} STRATEGY file_copy`);
  copyProperties(admin, TEMPLATE, database);
}

/** Logins that together name every user and every database. */
export function existingLogins(admin: Admin): Login[] {
  return admin.query(
    `SELECT rolname AS user, 'postgres' AS database FROM pg_roles
     UNION ALL SELECT 'postgres', datname FROM pg_database WHERE datallowconn`,
  ) as unknown as Login[];
}

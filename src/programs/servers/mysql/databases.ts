/** Gives programs the databases that they name, and runs the user's own SQL: starting data, and the query of `atEnd`. */
import { UserError } from '../../../plan/user-error.ts';
import type { Script } from '../sql/sql-files.ts';
import { shortened } from '../sql/text.ts';
import { SYSTEM_DATABASES, withoutTriggers } from './catalog.ts';
import type { RealMysql } from './real.ts';
import { filled, piecesOf, shapeOf, unsupportedIn } from './sql-text.ts';
import type { Database, Tables } from './tables.ts';
import { rowsOf, SqlError, Thread } from './thread.ts';
import { literal } from './values.ts';
import { failureIn, type Result } from './wire.ts';

/** Every program is root, so a script's accounts are not needed. Nor is a dump's position in the log of its server. */
const SKIPPED =
  /^(GRANT|REVOKE|FLUSH|(CREATE|ALTER|DROP) (USER|ROLE)|SET (PASSWORD|DEFAULT ROLE|@@GLOBAL\.GTID_PURGED))\b/i;
const DEFINER =
  /(?<=^(?:\/\*!\d*|\*\/|[\s=]|CREATE|OR|REPLACE|ALGORITHM|UNDEFINED|MERGE|TEMPTABLE)*)DEFINER\s*=\s*[^\s*]+/i;
/** MySQL has no way to load rows without firing triggers, so a script may ask firedrill for that. */
const TRIGGERS = /^SET @firedrill_triggers = ([01])$/i;
/** `sql()` uses it where no program has named a database. */
const UNNAMED = 'app';

/** What lasts for a whole run, over all restarts of the host. */
export interface RunState {
  readonly real: RealMysql;
  readonly tables: Tables;
  readonly databases: Databases;
  readonly port: number;
  readonly connectionsMax: number;
  /** `wait_timeout`. */
  readonly idleSeconds: number;
  readonly counts: { sessions: number; transactions: number };
  /** False once a later run has reset the server, which can happen while an async `atEnd` waits. */
  isLatest(): boolean;
}

export class Databases {
  /** Those that programs have used, in the order of their first use, and those among them that had to be made. */
  readonly used = new Set<string>();
  readonly made: string[] = [];
  private readonly real: RealMysql;
  private readonly tables: Tables;
  /** A database that a program names and the server lacks becomes a copy of this one. */
  private readonly template: Database;
  private readonly usual: string | undefined;
  /** Starting data that waits until a program has named its database. */
  private readonly pending: Script[] = [];
  private seed = 0;

  constructor(real: RealMysql, tables: Tables, template: Database, usual: string | undefined) {
    this.real = real;
    this.tables = tables;
    this.template = template;
    this.usual = usual;
  }

  get main(): string {
    return [...this.used][0] ?? this.usual ?? UNNAMED;
  }

  /** A program names a database. If the name is not valid, the server reports that. */
  use(name: string, unixUs: number): void {
    if (!/^[^/\\.]{0,63}[^/\\. ]$/.test(name) || SYSTEM_DATABASES.includes(name)) return;
    this.prepare(name, unixUs);
    this.used.add(name);
  }

  load(script: Script, unixUs: number, database = this.usual): void {
    if (database === undefined) return void this.pending.push(script);
    this.provide(database);
    this.run(script, database, unixUs);
  }

  /** Returns the database that the script has ended in. */
  run({ name, text }: Script, database: string, unixUs: number): string {
    return this.inSession(database, unixUs, (ask) => {
      const current = (): string => String(rowsOf(ask('COMMIT; SELECT DATABASE() AS name'))[0]!['name'] ?? database);
      let restoreTriggers: (() => void) | undefined;
      for (const piece of piecesOf(text)) {
        const triggers = TRIGGERS.exec(piece.text)?.[1];
        if (triggers !== undefined) {
          const name = current();
          restoreTriggers?.();
          restoreTriggers = triggers === '0' ? withoutTriggers((sql) => this.real.ask(sql), name) : undefined;
        }
        const place = (): string => `mysql: ${name}:${text.slice(0, piece.from).split('\n').length}`;
        const shape = shapeOf(piece.text);
        if (shape === '' || SKIPPED.test(shape)) continue;
        const unsupported = unsupportedIn(piece.text, shape);
        if (unsupported !== '')
          throw new UserError(`${place()}: MySQL's ${unsupported} cannot be used here`, 'take it out');
        try {
          ask(
            /^CREATE\b/i.test(shape)
              ? piece.text.slice(0, 300).replace(DEFINER, '') + piece.text.slice(300)
              : piece.text,
            shape,
          );
        } catch (error) {
          if (!(error instanceof SqlError)) throw error;
          const remedy = /^SET (@@)?(GLOBAL|PERSIST)/i.test(shape)
            ? 'give it to mysql() under `settings`'
            : 'correct the statement';
          throw new UserError(`${place()}: ${error.message}\n  in: ${shortened(piece.text)}`, remedy);
        }
      }
      const last = current();
      restoreTriggers?.();
      return last;
    });
  }

  query(text: unknown, params: unknown, database: string | undefined, unixUs: number): unknown[] {
    if (typeof text !== 'string' || !Array.isArray(params))
      throw new UserError(
        'sql() takes a host, a string and an array of parameters',
        "call it as sql('db', 'SELECT ?', [1])",
      );
    const name = database ?? this.main;
    if (database === undefined && this.used.size === 0) this.prepare(name, unixUs);
    const values = params.map((each) => (Array.isArray(each) ? each.map(literal).join(', ') : literal(each)));
    try {
      return this.inSession(name, unixUs, (ask) => rowsOf(ask(filled(text, values))));
    } catch (error) {
      // This class is an error in the statement or the database's name, and says nothing about the system under test.
      if (!(error instanceof SqlError) || !error.failure.state.startsWith('42')) throw error;
      throw new UserError(
        `sql(): ${error.message}\n  in database ${name}: ${shortened(text)}`,
        'correct the statement',
      );
    }
  }

  private prepare(name: string, unixUs: number): void {
    this.provide(name);
    for (const script of this.pending.splice(0)) this.run(script, name, unixUs);
  }

  private provide(name: string): void {
    const { tables, template } = this;
    if (this.used.has(name) || tables.has(name)) return;
    tables.add(name, template);
    this.made.push(name);
  }

  private inSession<Outcome>(
    database: string,
    unixUs: number,
    action: (ask: (sql: string, shape?: string) => readonly Result[]) => Outcome,
  ): Outcome {
    const { real, tables } = this;
    const seed = ++this.seed;
    const thread = new Thread();
    const ask = (sql: string, shape = shapeOf(sql)): readonly Result[] => {
      tables.saw(sql, shape, '');
      return real.inFittingFile(shape, () => thread.ask(sql, unixUs));
    };
    try {
      const failure = failureIn(real.logIn(thread, { database }).subarray(4));
      if (failure !== undefined) throw new SqlError(failure);
      thread.ask(
        `SET autocommit = 1, pseudo_thread_id = 0, rand_seed1 = ${seed * 7_919}, rand_seed2 = ${seed * 104_729}`,
        unixUs,
      );
      return action(ask);
    } finally {
      if (real.isRunning) real.release([thread]);
    }
  }
}

/** SQLite in one run: it follows the programs' connections for traces, checks and queries. */

import { posix } from 'node:path';
import { addNotice } from '../../plan/facts/notices.ts';
import { UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import type { Owner } from '../../programs/kernel/owner.ts';
import { CODE, isError, primary, type Value } from '../../programs/node/sqlite/codes.ts';
import type { Connection, Execution } from '../../programs/node/sqlite/connection.ts';
import { SqlError } from '../../programs/node/sqlite/copy.ts';
import type { ProcessWatcher } from '../../programs/node/sqlite/process.ts';
import type { Syscalls } from '../../programs/node/syscalls.ts';
import type { SessionState } from '../../programs/servers/server.ts';
import { POINT } from '../../programs/servers/sqlite/store.ts';
import type { Us } from '../../sim/time.ts';
import { partsOf } from '../../system/definition/hosts.ts';
import type { Queries } from '../../system/definition/servers.ts';
import type { Surroundings } from '../../system/run/parts.ts';
import { SqliteData } from './data.ts';
import { Steering } from './steering.ts';
import { errorOf, outcomeOf, shortened, textOf, verbOf } from './words.ts';

/** So that the outcome still fits on the line. The record's `data` has the whole text. */
const LINE_SQL_MAX = 100;
const KEEPS_LOCK = /^\s*pragma\s+(\w+\.)?locking_mode\s*[=(]\s*['"]?exclusive/i;
const ATTACHES = /^\s*attach\b.*\bas\s+["'`]?(\w+)/is;
const NOT_SEARCHED = 'so its data is not searched for races';

interface Session {
  readonly number: number;
  readonly host: number;
  readonly program: Syscalls & Owner;
  readonly connection: Connection;
  transaction: { readonly number: number; readonly sinceUs: Us; readonly site: string } | null;
  hasWritten: boolean;
  statement: string;
  /** Of an asynchronous driver, those that have not answered yet. */
  jobs: number;
}

export class SqliteRun {
  /** By host. Only hosts whose programs use SQLite have any. */
  private readonly data = new Map<number, SqliteData>();
  private readonly around: Surroundings;
  private readonly sessions = new Map<Connection, Session>();
  /** In the first run of a system, the files that were opened. */
  private readonly learned: Map<number, string[]> | undefined;
  private counts = { sessions: 0, transactions: 0 };

  /** `known` has, by host, the files that the system's first run has opened. That run itself adds to them. */
  constructor(around: Surroundings, known: Map<number, string[]>, isFirst: boolean) {
    this.around = around;
    around.servers.embedded = this.data;
    this.learned = isFirst ? known : undefined;
    for (const [host, paths] of known) for (const path of paths) this.dataOf(host).paths.add(path);
  }

  watch(host: number, program: Syscalls & Owner): ProcessWatcher {
    const { engine, installations, servers } = this.around;
    const [data, isService] = [this.dataOf(host), host < engine.plan.cluster.replicaCount];
    const { steer } = servers;
    const steering =
      steer && isService ? new Steering(engine, installations[host]!.kernel!, program, data, steer) : null;
    const steeringOf = ({ path }: Connection) => (data.paths.has(path) && !data.locked.has(path) ? steering : null);
    return {
      opened: (connection, driver) => this.opened(host, program, connection, driver),
      begins: (execution, job) => job !== undefined || (steeringOf(execution.connection)?.begins(execution) ?? true),
      ended: (execution, job) => {
        const outcome = program.isRecording ? outcomeOf(execution) : '';
        this.ended(execution, outcome);
        steering?.ended(execution, job, outcome);
      },
      stops: (when, job, go) => {
        const session = this.sessions.get(job.connection);
        if (session !== undefined) session.jobs += when === 'before' ? 1 : -1;
        const own = job.sql === '' ? null : steeringOf(job.connection);
        if (own === null) go();
        else own.stops(when, job, go);
      },
    };
  }

  /** The open transactions, for the built-in checks. */
  transactions(): (SessionState & { readonly server: string; readonly isEmbedded: true })[] {
    return this.alive().flatMap(({ number, host, connection, transaction, statement, jobs }) => {
      if (transaction === null || jobs > 0) return [];
      const names = { server: posix.basename(connection.path) || ':memory:', client: this.nameOf(host) };
      const state = 'idle in transaction';
      return [{ ...names, session: number, statement, site: '', state, transaction, locks: [], isEmbedded: true }];
    });
  }

  /** The first database that SQLite's own check finds damaged. */
  damaged(): { on: string; file: string; problem: string } | undefined {
    for (const [host, data] of this.data)
      for (const path of data.paths) {
        let problem = 'ok';
        try {
          problem = String(
            data.withCopy(path, (copy) => copy.query('PRAGMA integrity_check(1)'))[0]!['integrity_check'],
          );
        } catch (error) {
          if (!(error instanceof SqlError)) throw error;
          // An index may need a function of the program, which the copy lacks.
          if (([CODE.CORRUPT, CODE.NOTADB] as number[]).includes(primary(error.code))) problem = error.message;
          else this.caveat(`The integrity of ${relative(path)} was not checked: ${error.message}`);
        }
        if (problem !== 'ok') return { on: this.nameOf(host), file: relative(path), problem: shortened(problem, 200) };
      }
    return undefined;
  }

  /** `sql()` of `atEnd`. What is not about SQLite goes to the servers. */
  readonly sql: Queries['sql'] = (place, text, params) =>
    (this.query(place, text, params) ?? this.around.servers.queries.sql(place, text, params)) as never;

  private query(place: string, text: string, params: readonly unknown[] = []): object[] | undefined {
    const [name, ...named] = String(place).split('/');
    const parts = partsOf(this.around.definition);
    const host = parts.findIndex(([each]) => each === name);
    const file =
      named.length > 0
        ? named.join('/')
        : [parts[host]?.[1]]
            .flat()
            .map((each) => Object(each).sqlite?.file)
            .find(Boolean);
    if (!this.around.installations[host]?.units.length || (file === undefined && !this.data.has(host)))
      return undefined;
    const data = this.dataOf(host);
    const known = [...data.paths].map((each) => `${name}/${relative(each)}`);
    const path = file === undefined ? (known.length === 1 ? [...data.paths][0] : undefined) : posix.resolve(HOME, file);
    if (path === undefined || !(data.paths.has(path) || data.exists(path))) {
      const remedy = known.length > 0 ? `name one of ${known.join(', ')}` : 'a database in memory cannot be queried';
      throw new UserError(`sql(): ${place} does not name one SQLite database on the disk of ${name}`, remedy);
    }
    try {
      const rows = data.withCopy(path, (copy) => copy.query(text, params.map(toSql)));
      return rows.map((row) => Object.fromEntries(Object.entries(row).map(([key, value]) => [key, fromSql(value)])));
    } catch (error) {
      // The faults may have damaged the database, and that is a finding.
      if (
        !(error instanceof SqlError) ||
        primary(error.code) !== CODE.ERROR ||
        this.around.engine.plan.faults.length > 0
      )
        throw error;
      throw new UserError(`sql(): ${error.message}`, `correct the statement: ${shortened(text, LINE_SQL_MAX)}`);
    }
  }

  private nameOf(host: number): string {
    return this.around.world.machines[host]!.name;
  }

  private caveat(text: string): void {
    addNotice(this.around.world, 'caveats', { sentence: text });
  }

  private alive(): Session[] {
    for (const [connection, { program }] of this.sessions)
      if (!program.isAlive || !connection.isOpen) this.sessions.delete(connection);
    return [...this.sessions.values()];
  }

  private dataOf(host: number): SqliteData {
    const { world, installations } = this.around;
    const users = () => {
      const own = this.alive().filter((each) => each.host === host);
      const isAtRest = own.every(({ transaction, jobs }) => transaction === null && jobs === 0);
      return { isAtRest, connections: own.map(({ connection }) => connection) };
    };
    if (!this.data.has(host)) this.data.set(host, new SqliteData(world.machines[host]!, installations[host]!, users));
    return this.data.get(host)!;
  }

  private opened(host: number, program: Session['program'], connection: Connection, driver: string): void {
    const { path, engine } = connection;
    const session = { host, program, connection, transaction: null, hasWritten: false, statement: '', jobs: 0 };
    const name = this.nameOf(host);
    this.sessions.set(connection, { number: ++this.counts.sessions, ...session });
    this.caveat(`The WebAssembly build of SQLite ${engine.build.version} stood in for the native part of ${driver}`);
    if (path === '') this.caveat(`${name} has a SQLite database in memory, which no fault reaches, ${NOT_SEARCHED}`);
    else this.add(host, path);
    if (Object(Object(this.around.definition.services[name])).instances > 1 && path !== '')
      this.caveat(`Each instance of ${name} has its own disk, so they do not share ${relative(path)}`);
  }

  private add(host: number, path: string): void {
    const { paths } = this.dataOf(host);
    this.learned?.set(host, [...paths.add(path)]);
    paths.add(path);
  }

  private ended(execution: Execution, outcome: string): void {
    const { world, servers } = this.around;
    const { connection, statement, sql, site, code } = execution;
    const session = this.sessions.get(connection)!;
    const { host } = session;
    const [listener, verb] = [servers.faults.listener, verbOf(sql)];
    if (connection.isInTransaction)
      session.transaction ??= { number: ++this.counts.transactions, sinceUs: world.nowUs, site };
    session.statement = sql;
    session.hasWritten ||= !isError(code) && statement?.isReadOnly === false && !/^(BEGIN|PRAGMA)$/.test(verb);
    listener?.passes(host, POINT.statement, verb, host);
    if (isError(code)) listener?.rejects(host, errorOf(execution));
    else if (verb === 'PRAGMA' || verb === 'ATTACH') this.noteSetting(session, sql);
    if (world.trace.recording) this.narrate(session, execution, outcome);
    if (connection.isInTransaction) return;
    if (session.hasWritten && !isError(code) && verb !== 'ROLLBACK') listener?.passes(host, POINT.commit, verb, host);
    Object.assign(session, { transaction: null, hasWritten: false });
  }

  private noteSetting({ host, connection }: Session, sql: string): void {
    const attached = connection.fileOf(ATTACHES.exec(sql)?.[1] ?? 'main');
    if (attached) this.add(host, attached);
    if (!KEEPS_LOCK.test(sql) || connection.path === '') return;
    this.dataOf(host).locked.add(connection.path);
    this.caveat(`${this.nameOf(host)} keeps ${relative(connection.path)} locked, ${NOT_SEARCHED}`);
  }

  private narrate({ host, number, transaction }: Session, execution: Execution, outcome: string): void {
    const { world, installations } = this.around;
    const { site, connection } = execution;
    const text = textOf(execution);
    const line = text.toUpperCase() === outcome ? outcome : `${shortened(text, LINE_SQL_MAX)} -> ${outcome}`;
    const source = site || installations[host]!.units[0]!.image.name;
    world.machines[host]!.traceLine(source, `session ${number} of ${this.nameOf(host)}: ${line}`);
    const data = {
      ...{ type: 'statement', server: 'sqlite', session: number, client: host, site, text, outcome },
      state: connection.isInTransaction ? 'transaction' : 'idle',
      sentUs: world.nowUs,
      ...(isError(execution.code) &&
        execution.wasInTransaction &&
        !connection.isInTransaction && { mishap: 'rollback' }),
      ...(transaction !== null && { transaction: transaction.number }),
    };
    Object.assign(world.trace.records.at(-1)!, { data });
  }
}

const relative = (path: string): string => (path.startsWith(`${HOME}/`) ? path.slice(HOME.length + 1) : path);

function toSql(value: unknown): Value {
  if (Number.isSafeInteger(value) || typeof value === 'boolean') return BigInt(value as number);
  if (value === null || value === undefined) return null;
  if (typeof value !== 'object' || value instanceof Uint8Array) return value as Value;
  return value instanceof Date ? value.toISOString() : JSON.stringify(value);
}

function fromSql(value: Value): unknown {
  if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) return Number(value);
  return value instanceof Uint8Array ? Buffer.from(value) : value;
}

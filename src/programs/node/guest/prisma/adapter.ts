import type { Loose } from '../loader/files.ts';
import { NOWHERE } from '../runtime/life.ts';
import { type Call, state, turnOf } from './calls.ts';
import type { Connection, Result } from './connection.ts';
import { closed, NativeError } from './errors.ts';
import type { Pool } from './pool.ts';
import { builtInReaders, guessType, readerOf, TYPE_QUERY, textOf } from './values.ts';

/** The driver adapter through which the WebAssembly engine reaches PostgreSQL. It has the methods of all releases. */

interface Query {
  readonly sql: string;
  readonly args: readonly unknown[];
  readonly argTypes?: readonly unknown[];
}

/** Lends a connection for one statement. */
type Lend = <Value>(call: Call, use: (connection: Connection) => Promise<Value>) => Promise<Value>;

/** What the engine sends around the statements of a transaction. The native one sends these as simple queries. */
const CONTROL = /^(BEGIN|COMMIT|ROLLBACK|SET TRANSACTION ISOLATION LEVEL .*)$/;

export function isAtLeast(version: string, major: number, minor: number): boolean {
  const [first = 0, second = 0] = version.split('.').map(Number);
  return first > major || (first === major && second >= minor);
}

export class Adapter {
  pool: Pool | undefined;
  schema: string | undefined;
  /** The engine reports these as P2036 with their index, and the stand-in then puts them in its answer. */
  readonly errors: NativeError[] = [];
  private readonly readers: ReturnType<typeof builtInReaders>;
  /** Before Prisma 6.6, the engine sends BEGIN itself. */
  private readonly sendsBegin: boolean;
  private readonly serverErrorKind: string;

  constructor(version: string) {
    this.readers = builtInReaders(isAtLeast(version, 5, 15));
    this.sendsBegin = isAtLeast(version, 6, 6);
    this.serverErrorKind = isAtLeast(version, 6, 4) ? 'postgres' : 'Postgres';
  }

  /** The object that the engine calls. */
  bound(): object {
    const lend: Lend = async (call, use) => {
      const pool = this.pool!;
      const connection = await pool.take(call);
      return use(connection).finally(() => pool.give(connection));
    };
    const idle = { origin: NOWHERE };
    const begin = (level?: string) => this.answer(idle, (call) => this.begin(call, level));
    return {
      ...this.queryable(idle, lend),
      getConnectionInfo: () => ({ ok: true, value: { schemaName: this.schema, supportsRelationJoins: true } }),
      startTransaction: begin,
      transactionContext: async () => ({ ok: true, value: { ...this.queryable(idle, lend), startTransaction: begin } }),
      executeScript: (sql: string) => this.answer(idle, (call) => lend(call, (each) => each.query({ sql }, call))),
      dispose: async () => ({ ok: true }),
    };
  }

  /** `usual` is the call to which work belongs that the engine begins by itself, such as the rollback after a timeout. */
  private async answer(usual: Call, work: (call: Call) => Promise<unknown>): Promise<object> {
    const call = state().working ?? usual;
    const outcome = await work(call).then(
      (value) => ({ ok: true, value }),
      (error) => ({ ok: false, error: this.describe(error) }),
    );
    await turnOf(call);
    return outcome;
  }

  private describe(error: Loose): object {
    if (error instanceof Error) return this.describe(new NativeError(undefined, error.message));
    if (error instanceof NativeError) return { kind: 'GenericJs', id: this.errors.push(error) - 1 };
    return { kind: this.serverErrorKind, ...error };
  }

  private queryable(usual: Call, lend: Lend): object {
    const running = (finish: (result: Result, connection: Connection, call: Call) => unknown) => (query: Query) =>
      this.answer(usual, (call) =>
        lend(call, async (connection) => {
          const { sql, args, argTypes } = query;
          const values = args.map((value, at) => textOf(value, argTypes?.[at] ?? guessType(value, call.body)));
          const statement = CONTROL.test(sql) ? { sql } : { sql, values, oids: call.rawTypes?.get(sql) ?? [] };
          return finish(await connection.query(statement, call), connection, call);
        }),
      );
    return {
      provider: 'postgres',
      adapterName: '@prisma/adapter-pg',
      queryRaw: running((result, connection, call) => this.read(result, connection, call)),
      executeRaw: running(({ count }) => count),
    };
  }

  private async read({ columns, rows }: Result, connection: Connection, call: Call): Promise<object> {
    for (const { oid } of columns) {
      if (this.readers.has(oid)) continue;
      const found = await connection.query({ sql: TYPE_QUERY, values: [String(oid)] }, call);
      this.readers.set(oid, readerOf(found.rows[0] ?? []));
    }
    const readers = columns.map(({ oid }) => {
      const reader = this.readers.get(oid)!;
      if (typeof reader !== 'string') return reader;
      if (rows.length > 0) throw { kind: 'UnsupportedNativeDataType', type: reader };
      return this.readers.get(25) as Exclude<typeof reader, string>;
    });
    return {
      columnNames: columns.map(({ name }) => name),
      columnTypes: readers.map(([type]) => type),
      rows: rows.map((row) => row.map((text, at) => (text === null ? null : readers[at]![1](text)))),
    };
  }

  private async begin(call: Call, level: string | undefined): Promise<object> {
    const pool = this.pool!;
    let held: Connection | null = await pool.take(call);
    const lend: Lend = (_, use) => (held === null ? Promise.reject(closed()) : use(held));
    /** Also for a transaction that the engine has given up, whose connection would otherwise never come back. */
    const release = async (): Promise<object> => {
      const connection = held;
      held = null;
      if (connection?.isInTransaction) await connection.query({ sql: 'ROLLBACK' }, call).catch(() => {});
      if (connection !== null) pool.give(connection);
      return { ok: true };
    };
    try {
      const first = this.sendsBegin ? ['BEGIN', ...(level ? [`SET TRANSACTION ISOLATION LEVEL ${level}`] : [])] : [];
      for (const sql of first) await held.query({ sql }, call);
    } catch (error) {
      await release();
      throw error;
    }
    call.rollBack = release;
    const options = { usePhantomQuery: false };
    return {
      ...this.queryable(call, lend),
      options,
      commit: release,
      rollback: release,
      dispose: () => ({ ok: true }),
    };
  }
}

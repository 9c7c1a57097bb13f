import { method } from '../runtime/packet.ts';
import type { Result, Row } from '../sql/relation.ts';
import type { Definition } from './tables/table.ts';

export const POSTGRES_PORT = 5432;

export interface Login {
  /** `postgres` is a superuser, and may take the reserved slots. */
  readonly user: string;
  readonly password?: string;
  /** Absent: the server's one database. */
  readonly database?: string;
  readonly application?: string;
}

export interface Query {
  /** The client's own number for the connection. */
  readonly connection: number;
  /** With the first query of a connection, which so costs no round trip of its own. */
  readonly login: Login | null;
  readonly sql: string;
  readonly params: Row;
}

/** Failures have the SQLSTATE as their code. A message that begins with `FATAL:` has ended the session. */
export const QUERY = method<Query, Result>('postgres.query');
export const DISCONNECT = method<number, void>('postgres.disconnect');
/** Whether the server accepts connections, as `pg_isready` asks: it needs no slot. */
export const IS_READY = method<null, boolean>('postgres.ready');
/** What `pg_dump` reads from the system catalogs. */
export const SCHEMA = method<null, { tables: Definition[]; sequences: Map<string, number> }>('postgres.schema');
/** Fails on a server that is no standby. */
export const PROMOTE = method<null, void>('postgres.promote');

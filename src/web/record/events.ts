/** What the hook in the recorded processes writes down, and how `record` instructs it. */

/** The variable that carries the `HookSettings` to the hook, as JSON. */
export const HOOK_VARIABLE = 'FIREDRILL_RECORD';

/** In a saved database, this line precedes the writes of a transaction that a test held open. */
export const UNCOMMITTED = '-- The test made these changes in a transaction that it did not commit.';

export interface HookSettings {
  /** The folder of the raw recording. */
  readonly folder: string;
  readonly allowsRemote: boolean;
  readonly dataBytesMax: number;
  /** Every `pg_dump` of this machine, the newest first, because one cannot read a server that is newer than itself. */
  readonly pgDumps: readonly string[];
  /** The command that prints the keys of a Redis. */
  readonly redisDump: readonly string[];
  /** The command that prints the collections of a MongoDB. */
  readonly mongoDump: readonly string[];
  /** The command that prints a MySQL database. */
  readonly mysqlDump: readonly string[];
}

export type Header = readonly [name: string, value: string];

/** A request that a recorded process has answered. */
export interface SeenRequest {
  readonly kind: 'request';
  /** On the machine's monotonic clock, which orders the events of all processes. */
  readonly atUs: number;
  readonly unixMs: number;
  /** 0 for a request without a socket, such as one of `inject()`. */
  readonly port: number;
  readonly method: string;
  readonly url: string;
  readonly headers: readonly Header[];
  /** In base64. */
  readonly body: string;
  readonly status: number;
  readonly answerHeaders: readonly Header[];
  readonly answer: string;
  /** Such as `INSERT users` and `SET session:1`. */
  readonly writes: readonly string[];
  /** Short values that it gave to a store. They show which parts of its path are parameters. */
  readonly parameters: readonly string[];
  /** The path as the router has it, such as `/users/:id`, if the framework tells. */
  readonly pattern?: string | undefined;
  /** Present if it used a store. In a scene only requests change the data, and its start is saved. */
  readonly scene?: string | undefined;
}

export interface Peer {
  readonly host: string;
  readonly port: number;
  /** For a Unix socket. */
  readonly path?: string | undefined;
}

export type Protocol = 'postgres' | 'redis' | 'mongodb' | 'mysql' | 'smtp' | 'http' | 'unknown';

interface SeenCall {
  readonly kind: 'call';
  readonly method: string;
  readonly url: string;
  readonly status: number;
  readonly type: string | undefined;
  /** Otherwise the process had not seen a request yet. */
  readonly isInRequest: boolean;
  readonly answer: string;
}

interface SeenProcess {
  readonly kind: 'process';
  readonly atUs: number;
  readonly env: Readonly<Record<string, string>>;
  readonly argv: readonly string[];
  readonly cwd: string;
}

export type Seen =
  | SeenRequest
  | SeenCall
  | SeenProcess
  | ({ readonly kind: 'server'; readonly protocol: Protocol; readonly isInRequest: boolean } & Peer)
  /** A file such as `.env`, which the simulation hides from programs. */
  | { readonly kind: 'file'; readonly path: string; readonly text: string }
  /** A message by SMTP, with the start of the request that came before it. */
  | { readonly kind: 'mail'; readonly afterUs: number; readonly text: string }
  /** A word of an SQL statement. A table that no statement names needs no rows. */
  | { readonly kind: 'word'; readonly word: string }
  /** A SQLite database that a request has used: its absolute path, or `:memory:`. */
  | { readonly kind: 'sqlite'; readonly file: string }
  | ({ readonly kind: 'remote' } & Peer)
  | { readonly kind: 'huge'; readonly store: string }
  | { readonly kind: 'problem'; readonly text: string };

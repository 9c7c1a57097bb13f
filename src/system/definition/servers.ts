import { UserError } from '../../plan/user-error.ts';
import type { OutsideRequest } from '../../programs/servers/outside/protocol.ts';
import type { OutsideRun } from '../../programs/servers/outside/run.ts';
import type { Server } from '../../programs/servers/server.ts';
import type { Mail } from '../../programs/servers/smtp/mail.ts';

/** The options of a system that also hold for a server's own programs, such as a migration. */
export interface LoadingOptions {
  readonly substitutes?: Readonly<Record<string, URL | string>>;
  readonly strictModules?: boolean;
}

/** A real server as an entry of `services`: what `postgres()` and `redis()` return. */
export interface ServerPart {
  /** The name of the function that made it. */
  readonly server: string;
  readonly options?: object;
  /** Loads the server's code and starts the real server. It is called once for each host that has this entry. */
  prepare(
    host: string,
    services: Readonly<Record<string, unknown>>,
    startUnixMs?: number,
    loading?: LoadingOptions,
  ): Promise<Server>;
}

export function isServerPart(part: unknown): part is ServerPart {
  return typeof Object(part).server === 'string' && typeof Object(part).prepare === 'function';
}

/** What `atEnd` can ask the servers, after their last restart. */
export interface Queries {
  /**
   * Runs SQL on a `postgres()` or `mysql()` host, or on `host/database`, and returns the rows of its last statement. `params`
   * fill `$1` and so on, or each `?` on MySQL.
   */
  // biome-ignore lint/suspicious/noExplicitAny: only the caller knows the columns
  sql<Row = Record<string, any>>(host: string, text: string, params?: readonly unknown[]): Row[];
  /** Runs a command on a `redis()` host and returns its reply. */
  // biome-ignore lint/suspicious/noExplicitAny: only the caller knows the reply
  command<Reply = any>(host: string, ...words: readonly (string | number)[]): Reply;
  /**
   * The documents of a collection on a `mongodb()` host, or on `host/database`. `filter` may also be a pipeline. It takes
   * an ObjectId as `{ $oid: '...' }`, and the documents have it as text.
   */
  // biome-ignore lint/suspicious/noExplicitAny: only the caller knows the fields
  documents<Document = Record<string, any>>(host: string, collection: string, filter?: object): Document[];
  /** The messages that all `smtp()` hosts have accepted, or the one named, in order. */
  mail(host?: string): Mail[];
}

/** What `atEnd` can ask the outside APIs. */
export interface OutsideQueries {
  /** The requests that have reached the handler of an `outside` host, whether or not their answers arrived. */
  requests(host: string): readonly OutsideRequest[];
}

export function requestsTo(name: string, outside: ReadonlyMap<number, OutsideRun>): readonly OutsideRequest[] {
  const runs = [...outside.values()];
  const found = runs.find(({ machine }) => machine.name === name);
  if (found !== undefined) return found.requests;
  throw new UserError(
    `requests(): ${name} is not an outside host`,
    runs.length === 0 ? 'add it under `outside`' : `name one of ${runs.map(({ machine }) => machine.name).join(', ')}`,
  );
}

import type { Entry, Program } from '../../system/definition/programs.ts';

/**
 * Starting data in Extended JSON: documents by collection, as in `{ 'shop.products': [{ name: 'mug' }] }`, or a command
 * with its `$db`. A URL or a path names a JSON file that has one of these, or a list of them.
 */
export type MongoSource = Readonly<Record<string, unknown>> | URL | string;

/** The options of `mongodb()`. */
export interface MongoOptions {
  /** The state from which every run starts. It is loaded once, and a list is loaded in order. */
  readonly setup?: MongoSource | readonly MongoSource[];
  /** The project's own migration program. It runs once after `setup`, as a client in a simulation without faults. A list runs in order. */
  readonly migrate?: Entry | Program | readonly (Entry | Program)[];
  /** Passwords by user. With them, a login is needed. Without them, any user may log in with a password that is in a service's `env`. */
  readonly users?: Readonly<Record<string, string>>;
  /** The name of the replica set. The default is the one that a URL in a service's `env` asks for, or `rs0`. */
  readonly replicaSet?: string;
  /** By default, runs start with the collections and indexes that the first run has created. `false` tests a first deployment. */
  readonly keepsSchema?: boolean;
  /** The default is 27017. */
  readonly port?: number;
  /** The `mongod` program or its folder. By default it is looked for in `FIREDRILL_MONGODB`, `PATH` and the usual folders. */
  readonly bin?: string;
}

import type { Backend, Identity } from './backend.ts';
import type { DataFiles } from './data-files.ts';

/** What runs the SQL: the processes of a real PostgreSQL, or PGlite. */
export interface Engine {
  /** A crash empties these, so it cannot be replaced by ending all sessions. */
  readonly hasUnloggedTables: boolean;
  /** PGlite: it has one backend, one user and one database. */
  readonly isEmbedded: boolean;
  /** Starts from the snapshot, with the same transaction ids, OIDs and row order each time. */
  reset(): void;
  /** Starts from the snapshot. What happens up to the next `freeze` becomes a part of it. */
  reopen(): void;
  /** The present state becomes the snapshot. No session may be open. */
  freeze(): void;
  /** Ends every session at once. The next connection finds a server that has recovered. */
  crash(): void;
  /** Starts the server anew without emptying unlogged tables. All pages must have been written. */
  restart?(): void;
  /** Copies the files, as a replica has them. The result crashes the server, and puts the copy in their place. */
  replicate?(): () => void;
  files?(): DataFiles;
  /** Crashes the server, and puts these files in the place of its own. */
  replaceFiles?(files: DataFiles): void;
  connect(identity: Identity): Backend;
}

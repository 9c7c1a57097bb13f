import type { Entry, Program } from '../../system/definition/programs.ts';

/** SQL as text, or the URL of a `.sql` file or of a folder of migrations. */
export type SqlSource = string | URL;

/** The options of `postgres()`. */
export interface PostgresOptions {
  /** SQL that creates the state from which every run starts. It runs once, and a list runs in order. */
  readonly setup?: SqlSource | readonly SqlSource[] | { readonly migrate: Entry | Program };
  /** The project's own migration program. It runs once after `setup`, as a client in a simulation without faults. A list runs in order. */
  readonly migrate?: Entry | Program | readonly (Entry | Program)[];
  /** Lines of `postgresql.conf`, such as `{ max_connections: 20 }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** The default is 5432. */
  readonly port?: number;
  /** The `postgres` program or its folder. By default it is looked for in `FIREDRILL_POSTGRES`, `PATH` and the usual folders. */
  readonly bin?: string;
  /** The default is `server`. `pglite` needs no server and no compiler, and tests no races between transactions. */
  readonly engine?: 'server' | 'pglite';
}

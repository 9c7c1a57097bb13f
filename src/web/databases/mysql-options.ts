import type { Entry, Program } from '../../system/definition/programs.ts';
import type { SqlSource } from './postgres-options.ts';

/** The options of `mysql()`. */
export interface MysqlOptions {
  /** SQL that creates the state from which every run starts. It runs once, and a list runs in order. */
  readonly setup?: SqlSource | readonly SqlSource[];
  /** The project's own migration program. It runs once after `setup`, as a client in a simulation without faults. A list runs in order. */
  readonly migrate?: Entry | Program | readonly (Entry | Program)[];
  /** Lines of `my.cnf`, such as `{ transaction_isolation: 'READ-COMMITTED' }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** The default is 3306. */
  readonly port?: number;
  /** The `mysqld` program or its folder. By default it is looked for in `FIREDRILL_MYSQL`, `PATH` and the usual folders. */
  readonly bin?: string;
}

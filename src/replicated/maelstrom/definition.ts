import type { Isolation } from '../../engine/histories/workloads/transactions.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';

/** The only fault by default is `net.partition`, and the nodes are not restarted at the end. */
export interface MaelstromDefinition
  extends Pick<
    SystemDefinition,
    'name' | 'root' | 'faults' | 'strikes' | 'faultMsMax' | 'durationMs' | 'timeoutMs' | 'healQuorum' | 'finalRestart'
  > {
  /** Starts one node, from the folder of the config: `['node', 'raft.js']`. */
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly workload: 'lin-kv' | 'kafka' | 'txn-list-append';
  /** How many nodes there are, called `n0`, `n1` and so on. The default is 3. */
  readonly nodes?: number;
  /** The default is 3. */
  readonly clients?: number;
  /** For `kafka`: the number of keys. The default is 3. */
  readonly partitions?: number;
  /** For `kafka`: false leaves out `commit_offsets` and `list_committed_offsets`. */
  readonly commit?: boolean;
  /** For `kafka`: also sends `{ type: 'trim', key, before }`, which Maelstrom itself does not have. */
  readonly trim?: boolean;
  /** For `txn-list-append`. The default is `strict-serializable`. */
  readonly isolation?: Isolation;
}

/** The functions through which a ready workload reaches a user's system. docs/reference/workloads.md describes them. */
import type {
  Compacted,
  Delivery,
  ListStep,
  LogEntry,
  WatchEvent,
  WorkloadInput,
} from '../../engine/histories/workloads/attempt.ts';
import type { NodeState } from '../../system/definition/cluster.ts';

/** The argument of an adapter's function: the host name of the node to ask, and a signal that aborts at the timeout. */
export type Request<Fields = unknown> = Fields & { readonly node: string; readonly signal: AbortSignal };

/** What every adapter may have. An operation that throws has an unknown outcome. */
export interface Adapter {
  /** Whether an error means that the operation certainly had no effect, and never will. */
  // biome-ignore lint/suspicious/noExplicitAny: each client library has errors of its own
  notDone?(error: any): boolean;
  /** Whether an error means that the system gave an answer that it must never give. That fails the run. */
  // biome-ignore lint/suspicious/noExplicitAny: each client library has errors of its own
  wrong?(error: any): boolean;
  /** With `state: 'adapter'`, returns what this very node says about itself, or null while it cannot say. */
  state?(request: Request): Promise<NodeState | null>;
  /** Operations such as a snapshot or a membership change. The fault `action.NAME` runs one. With `via`, send it to that node only. */
  readonly actions?: Readonly<Record<string, (request: Request<{ via?: string }>) => Promise<unknown>>>;
  /** With `dump`: the node's own copy of the data, read without asking other nodes. All nodes must come to return the same. */
  dump?(request: Request): Promise<Readonly<Record<string, string>>>;
  /** With `fill`: makes `count` writes as cheaply as possible, to data that the workload does not read. */
  fill?(request: Request<{ count: number }>): Promise<unknown>;
}

/** The functions that the option `watch` needs. Each watch has a new name, `watcher`. */
export interface WatchAdapter<Item, Fields = unknown> extends Adapter {
  /** Opens a watch that begins at the position `from`, and leaves it open. */
  watch?(request: Request<Fields & { watcher: string; from: number }>): Promise<unknown>;
  /** Returns what has arrived since the last poll, without waiting. It throws if the watch has broken. */
  poll?(request: Request<Fields & { watcher: string; from: number }>): Promise<readonly Item[] | Compacted>;
  /** Closes a watch, also one that failed to open. */
  unwatch?(request: Request<{ watcher: string }>): Promise<unknown>;
}

/** For the workloads `key-value` and `register`. With `revisions`, a write returns its revision, or false if it changed nothing. */
export interface KeyValueAdapter extends WatchAdapter<WatchEvent> {
  /** With `readLevels`, some reads name one as `level`. */
  get(request: Request<{ key: string; level?: string }>): Promise<string | null>;
  put(request: Request<{ key: string; value: string }>): Promise<unknown>;
  /** Returns whether the key held `from`, and so now holds `to`. A store without it needs `cas: false` in the workload. */
  cas?(request: Request<{ key: string; from: string; to: string }>): Promise<boolean | number>;
  delete?(request: Request<{ key: string }>): Promise<unknown>;
  /** With `leaseMs`: puts a new key that expires, but not before that time. */
  lease?(request: Request<{ key: string; value: string }>): Promise<unknown>;
  /** Starts the key's lease again. Returns false if it has ended. */
  renew?(request: Request<{ key: string }>): Promise<boolean>;
}

/** For the workload `log`. With `partitions`, each request has a `partition`, counted from 0. */
export interface LogAdapter extends WatchAdapter<LogEntry, { partition?: number }> {
  /** Returns the entry's offset, if the system tells it. */
  append(request: Request<{ value: string; partition?: number }>): Promise<number | undefined>;
  /** Returns the next entries whose offset is at least `from`, and none only at the end of the log. */
  read(
    request: Request<{ from: number; partition?: number; level?: string }>,
  ): Promise<readonly LogEntry[] | Compacted>;
  /** Stores the offset of the last entry that the consumers have read. */
  commit?(request: Request<{ offset: number; partition?: number }>): Promise<unknown>;
  committed?(request: Request<{ partition?: number }>): Promise<number | null>;
  /** Allows the log to drop the entries whose offset is below `before`. */
  trim?(request: Request<{ before: number; partition?: number }>): Promise<unknown>;
}

/** For the workload `set`. */
export interface SetAdapter extends Adapter {
  add(request: Request<{ value: string }>): Promise<unknown>;
  list(request: Request<{ level?: string }>): Promise<readonly string[]>;
}

/** For the workload `lock`. Each attempt has a new owner. */
export interface LockAdapter extends Adapter {
  /** Returns false if the lock is taken, and otherwise a fencing token or true. */
  acquire(request: Request<{ owner: string }>): Promise<number | boolean>;
  /** Releases the lock if this owner holds it. */
  release(request: Request<{ owner: string }>): Promise<unknown>;
  /** Starts the lease again. Returns false if this owner has lost the lock. */
  renew?(request: Request<{ owner: string }>): Promise<boolean>;
}

/** For the workload `queue`. */
export interface QueueAdapter extends Adapter {
  enqueue(request: Request<{ value: string }>): Promise<unknown>;
  /** Takes one message from the node, or returns null. It must fetch nothing ahead. */
  receive(request: Request): Promise<Delivery | null>;
  /** Returns when the system has confirmed it, and false if that says that it has had no effect. */
  acknowledge(request: Request<{ message: string; receipt?: unknown }>): Promise<boolean | undefined>;
}

/** For the workload `transactions`. */
export interface TransactionAdapter extends Adapter {
  /** Does all steps in one transaction. Returns an item for each step, which for a read is the whole list. */
  transact(request: Request<{ steps: readonly ListStep[] }>): Promise<readonly (readonly string[] | null)[]>;
}

/** An operation for the adapter of a protocol. Answers after the first, or after the timeout, are ignored. */
export interface Call {
  /** Unique in a run. */
  readonly id: number;
  /** The host to ask. */
  readonly node: number;
  readonly input: WorkloadInput;
  ok(output?: unknown): void;
  /** The operation certainly had no effect, and never will. */
  notDone(reason?: string): void;
  /** The system gave an answer that it must never give. That fails the run. */
  wrong(reason: string): void;
}

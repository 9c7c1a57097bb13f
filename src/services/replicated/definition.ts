/** What users write to test a replicated system. docs/reference/workloads.md describes it. */
import type { ListStep, LogEntry, WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';

/** Operations that firedrill generates, records and checks. The adapter says how to do one of them. */
export type Workload<Adapter> = WorkloadKind & {
  readonly adapter: Adapter;
  /** How many clients work at once. The default is 3. */
  readonly clients?: number;
  /** The clients send a few operations together, once in so many milliseconds. The default is 250. */
  readonly everyMs?: number;
  /** After this time the outcome of an operation counts as unknown. The default is 2,000. */
  readonly timeoutMs?: number;
};

/** The argument of an adapter's function: the host name of the node to ask, and a signal that aborts at the timeout. */
export type Request<Fields = unknown> = Fields & { readonly node: string; readonly signal: AbortSignal };

/** What every adapter may have. An operation that throws has an unknown outcome. */
export interface Adapter {
  /** Whether an error means that the operation certainly had no effect, and never will. */
  // biome-ignore lint/suspicious/noExplicitAny: each client library has errors of its own
  notDone?(error: any): boolean;
  /** Operations such as a snapshot or a membership change. The fault `action.NAME` runs one. */
  readonly actions?: Readonly<Record<string, (request: Request) => Promise<unknown>>>;
}

/** For the workloads `key-value` and `register`. */
export interface KeyValueAdapter extends Adapter {
  get(request: Request<{ key: string }>): Promise<string | null>;
  put(request: Request<{ key: string; value: string }>): Promise<unknown>;
  /** Returns whether the key held `from`, and so now holds `to`. A store without it needs `cas: false` in the workload. */
  cas?(request: Request<{ key: string; from: string; to: string }>): Promise<boolean>;
}

/** For the workload `log`. */
export interface LogAdapter extends Adapter {
  /** Returns the entry's offset, if the system tells it. */
  append(request: Request<{ value: string }>): Promise<number | undefined>;
  /** Returns the next entries whose offset is at least `from`, and none only at the end of the log. */
  read(request: Request<{ from: number }>): Promise<readonly LogEntry[]>;
}

/** For the workload `set`. */
export interface SetAdapter extends Adapter {
  add(request: Request<{ value: string }>): Promise<unknown>;
  list(request: Request): Promise<readonly string[]>;
}

/** For the workload `lock`. Each attempt has a new owner. */
export interface LockAdapter extends Adapter {
  /** Returns false if the lock is taken, and otherwise a fencing token or true. */
  acquire(request: Request<{ owner: string }>): Promise<number | boolean>;
  /** Releases the lock if this owner holds it. */
  release(request: Request<{ owner: string }>): Promise<unknown>;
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
}

/** Where a node stands. The checks of a field that is left out are skipped. */
export interface NodeState {
  /** A node that is `removed` from the cluster need not catch up. */
  readonly role?: 'leader' | 'follower' | 'candidate' | 'learner' | 'removed';
  readonly term?: number;
  /** The position of the last committed entry. */
  readonly commit_number?: number;
  /** The position of the last entry in its log. */
  readonly op_number?: number;
  /** Anything else that your own properties need. */
  readonly extra?: Readonly<Record<string, unknown>>;
}

/** A node's answer to a status request. */
export interface StatusAnswer {
  readonly node: string;
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: as JSON.parse has it
  readonly json: any;
  /** The first sample with this name and these labels in Prometheus's text format. It throws if there is none. */
  metric(name: string, labels?: Readonly<Record<string, string>>): number;
}

/** A request that each node gets from its own host, so that no partition hides its state. */
export interface StatusRequest {
  readonly port: number;
  /** The path of an HTTP request, which is a POST if there is a `body`. */
  readonly path?: string;
  /** Without a `path` this text is sent as it is, and the answer ends when the node closes the connection. */
  readonly body?: string;
  /** The default is 200. */
  readonly everyMs?: number;
  /** Returns null while the node cannot say. */
  read(answer: StatusAnswer): NodeState | null;
}

/** Limits the faults that damage stored data. */
export interface Damage {
  /** How many nodes may be damaged in one run. The default is the largest minority, and at least 1. */
  readonly nodes?: number;
  /** Only files whose path matches are damaged. By default they are all files that a node has created. */
  readonly files?: RegExp;
}

/** What users write to test a replicated system. docs/reference/workloads.md describes it. */
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';

/** Operations that firedrill generates, records and checks. The adapter says how to do one of them. */
export type Workload<Adapter> = WorkloadKind & {
  readonly adapter: Adapter;
  /** How many clients work at once. Some seeds use fewer. The default is 3. */
  readonly clients?: number;
  /** How many operations each client has under way at once, all through its one adapter. The default is 1. */
  readonly inFlight?: number;
  /** Under a heavy load, each client has so many operations under way at once. The default is `inFlight`. */
  readonly inFlightMax?: number;
  /** The clients send a few operations together, once in so many milliseconds. The default is 250. */
  readonly everyMs?: number;
  /** After this time the outcome of an operation counts as unknown. The default is 2,000. */
  readonly timeoutMs?: number;
  /** The most writes in one burst. The default is 200, and 10,000 with `fill`. */
  readonly burstMax?: number;
  /** Some seeds pad values with letters and digits, up to this size. By default values have a few bytes. */
  readonly valueBytesMax?: number;
};

/** Where a node stands. The checks of a field that is left out are skipped. */
export interface NodeState {
  /** A `learner` has no vote. A `spare` has not joined yet, and like a `removed` node it need not catch up. */
  readonly role?: 'leader' | 'follower' | 'candidate' | 'learner' | 'spare' | 'removed';
  /** The host names of all voters. If the leader lists them, its lists say who is a member. */
  readonly voters?: readonly string[];
  readonly learners?: readonly string[];
  /** It must belong to one leader. */
  readonly term?: number;
  /** In place of `term`, where two nodes may lead with the same number, as in Paxos. Your own properties get its number as `term`. */
  readonly ballot?: { readonly number: number; readonly node: string | number };
  /** The position of the last committed entry. */
  readonly commit_number?: number;
  /** The position of the last entry in its log. */
  readonly op_number?: number;
  /** A hash of the applied entries, or of the data that they have made. It must be equal wherever `commit_number` is. */
  readonly digest?: string | number;
  /** The position of the last entry that `digest` covers. Report it if a node may apply an entry later than it commits it. */
  readonly applied_number?: number;
  /**
   * The terms in which its entries were made, up to `op_number`. A pair is the index and the term of the first entry of a
   * run with one term. Entries before the first pair count as held, as in a snapshot.
   */
  readonly log_terms?: readonly (readonly [index: number, term: number])[];
  /** The position of the last entry that it has synced, in its log or in a snapshot. */
  readonly synced_number?: number;
  /** The host name of the node to which it has granted its vote in its term, or null. */
  readonly vote?: string | null;
  /** Of a leader, by host name: the position up to which each peer has acknowledged its log. */
  readonly matches?: Readonly<Record<string, number>>;
  /** Anything else that your own properties need. */
  readonly extra?: Readonly<Record<string, unknown>>;
}

/** A node's answer to a status request. */
export interface StatusAnswer {
  readonly node: string;
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: as JSON.parse has it
  readonly json: any;
  /**
   * The first sample with this name and these labels in Prometheus's text format, or else `otherwise`. Without either it
   * throws, and the node's state is not known until a later reading.
   */
  metric(name: string, labels?: Readonly<Record<string, string>>, otherwise?: number): number;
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

/** Each is a path such as `node.log.commit`, or a sum such as `log.first + log.count - 1`. Of a list, the largest counts. */
export interface StateVariables {
  /** A function that gets the object with the state as its receiver or first argument. Without it, paths begin with globals. */
  readonly of?: string;
  /** A function after whose call the state is no longer valid, such as a destructor. */
  readonly until?: string;
  readonly role?: string;
  /** The role for each value of that variable. With null the node's state is not known. */
  readonly roles?: Readonly<Record<number, NonNullable<NodeState['role']> | null>>;
  readonly term?: string | readonly string[];
  /** In place of `term`. */
  readonly ballot?: { readonly number: string; readonly node: string };
  /** The id of the node for which it has voted in its term. */
  readonly vote?: string;
  /** The value of `vote` before it has voted, besides that with all bits set. The default is 0, unless a node has that id. */
  readonly noVote?: number;
  readonly commit_number?: string | readonly string[];
  readonly op_number?: string | readonly string[];
  /** An integer that holds a hash of the applied entries. */
  readonly digest?: string;
  readonly applied_number?: string | readonly string[];
  readonly synced_number?: string | readonly string[];
  readonly extra?: Readonly<Record<string, string | readonly string[]>>;
  /** For how long a thread may wait in the middle of an update, apart from waits for the disk. The default is 100. */
  readonly updateMsMax?: number;
}

/** Reads the state from the memory of a C, C++ or Go binary at every message (docs/reference/reading-state.md). */
export interface StateInMemory {
  readonly memory: 'hashicorp/raft' | 'etcd/raft' | StateVariables;
  /** Completes what was read, for example with a role that follows from several variables. */
  read?(state: NodeState, node: string): NodeState | null;
}

/** Limits the faults that damage stored data. */
export interface Damage {
  /** How many nodes may be damaged in one run. The default is the largest minority, and at least 1. */
  readonly nodes?: number;
  /** Only files whose path matches are damaged. By default they are all files that a node has created. */
  readonly files?: RegExp;
  /** The store repairs itself, so a damaged node must not crash, and must have all data at the end. */
  readonly repairs?: boolean;
}

/** The nodes that have one role, such as the controllers or the brokers. A node may be in several groups. */
export interface NodeGroup {
  readonly nodes: readonly string[];
  /** Exactly one group holds the quorum. Its nodes vote, and `state` is read from them. */
  readonly quorum?: boolean;
  /** Whether the workload sends its operations to these nodes. The default is true. */
  readonly clients?: boolean;
}

export const NODE_ROLES = ['leader', 'follower', 'candidate', 'learner', 'spare', 'removed'] as const;

/** The rules of each single state. A definition switches one off with `false` under its name. */
export const READY = {
  bounded: 'commit_number <= op_number',
  commit_number: 'commit_number never falls',
  term: 'term never falls',
  oneLeader: 'one leader in a term',
  digest: 'equal commits have equal digests',
  keepsTerm: 'a restart keeps the term',
  keepsVote: 'a restart keeps the vote',
  oneVote: 'one vote in a term',
  committedAgree: 'committed entries agree',
  logsMatch: 'logs match',
  keepsCommitted: 'committed entries stay',
  leaderComplete: 'a leader has all committed entries',
  onlyAppends: 'a leader only appends',
  ownTerm: 'a leader commits in its own term',
  majority: 'a commit has a majority',
  syncedMajority: 'a commit is synced',
  matchHeld: 'a peer has its match',
  keepsAcknowledged: 'a restart keeps acknowledged entries',
  matchSynced: 'a match is synced',
  elected: 'a leader has a majority of votes',
  newerLog: 'votes go to newer logs',
} as const;

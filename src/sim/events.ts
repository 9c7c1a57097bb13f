/** What programs do, as data. The search and the explanations read these, and sentences are made from them last. */
import type { Undone } from './disk/undone.ts';
import type { StopCause } from './host/journal.ts';

type FileChange = 'write' | 'fsync' | 'rename';

/** A step of I/O at which a fault can be aimed. It accompanies a coverage point. `peer` is the number of a host. */
export type IoEvent =
  | { readonly type: 'connect' | 'accept'; readonly peer: number }
  | { readonly type: 'send'; readonly peer: number; readonly isFirst: boolean }
  | { readonly type: 'connected' | 'shutdown' }
  | { readonly type: 'socket-error'; readonly code: string }
  | { readonly type: 'file'; readonly call: FileChange };

/** The user's own functions on a stack, the innermost first. `source` is a file and line, or ''. */
export type CodeStack = readonly { readonly name: string; readonly source: string }[];

/** A thread or a goroutine at the end of a run that hangs. */
export interface Waiter {
  readonly stack: CodeStack;
  readonly isAtLock: boolean;
}

/** A step of a Linux program. It accompanies a line of a recorded trace. */
export type ProgramEvent = ProgramStep & {
  readonly stack?: CodeStack;
  /** Of a write or a sync: the path that the file had before it was deleted or replaced. */
  readonly formerPath?: string | undefined;
};

type ProgramStep =
  | { readonly type: 'failpoint'; readonly name: string }
  | {
      readonly type: 'hold';
      readonly tid: number;
      readonly us: number;
      readonly address: string;
      readonly earlier: CodeStack;
    }
  | { readonly type: 'sleep' | 'wake'; readonly isGoroutine: boolean; readonly operation: string }
  | { readonly type: 'waits'; readonly waiters: readonly Waiter[] }
  | {
      readonly type: 'answer' | 'send';
      readonly address: string;
      readonly port: number;
      readonly bytes: number;
      /** What a person can read of the message, or '' for a binary one. */
      readonly excerpt: string;
    }
  | {
      readonly type: 'write';
      readonly path: string;
      readonly bytes: number;
      /** The values of a workload that are among those bytes. */
      readonly values: readonly string[];
    }
  | {
      readonly type: 'truncate' | 'remove';
      readonly path: string;
      readonly fromBytes: number;
      readonly toBytes: number;
      /** The values of a workload that are among the discarded bytes. */
      readonly values: readonly string[];
    }
  | { readonly type: 'short-write'; readonly path: string; readonly bytes: number; readonly storedBytes: number }
  | { readonly type: 'lookup' | 'create'; readonly path: string }
  | { readonly type: 'sync-begin' | 'sync-end'; readonly path: string; readonly isRange?: boolean }
  | { readonly type: 'rename'; readonly path: string; readonly to: string }
  | { readonly type: 'failure'; readonly call: string; readonly path: string; readonly errno: string }
  /** Any other call that has failed. `file` is '' unless it has named one. `reason` is what only the simulator knows. */
  | {
      readonly type: 'failed-call';
      readonly call: string;
      readonly file: string;
      readonly errno: string;
      readonly reason: string;
    }
  | { readonly type: 'delay'; readonly tid: number; readonly call: string; readonly path: string; readonly us: number };

/** What the supervisor sees of a program. */
type LifeEvent =
  | { readonly type: 'print'; readonly line: string }
  /** An `exit` is that of a Linux program, with an error that nobody asked for. Any other with an error is an `error-exit`. */
  | { readonly type: 'exit' | 'error-exit' | 'clean-exit'; readonly code?: number; readonly signal?: string }
  | { readonly type: 'restart' | 'signal' | 'crash' | 'denial' | 'killed-in-call' | 'kubelet' | 'assertion' };

/** What the runtime of a Node program sees. `quoted` is the end of its line, where that quotes the program's data. */
export type RuntimeEvent = { readonly quoted?: string } & (
  | { readonly type: 'file-call'; readonly call: string; readonly file: string; readonly errno?: string }
  | { readonly type: 'slow-call' | 'request' | 'failed-request' | 'message' | 'body' | 'body-end' }
  | { readonly type: 'response'; readonly status: number }
  | { readonly type: 'close' | 'peer-close' | 'abandoned-request' }
  | { readonly type: 'network-error'; readonly errno: string; readonly peer: string }
  /** A program that hangs has waited so long for a call, or for the answer to what is quoted. */
  | { readonly type: 'pending-call' | 'pending-answer'; readonly us: number; readonly what?: string }
  | { readonly type: 'open-handles'; readonly what: string }
);

/** A fault takes effect or ends. Another fault may have injected it, so the plan need not have it. */
export interface FaultEvent {
  readonly type: 'fault' | 'fault-end';
  readonly hosts: readonly number[];
  readonly fault: {
    readonly label: string;
    readonly kind: string;
    readonly durationUs: number;
    readonly params: Readonly<Record<string, number | string>>;
  };
}

/** What firedrill does in the place of an operator, and what a simulated person decides. */
type OperatorEvent =
  | { readonly type: 'last-restart'; readonly losesPower: boolean }
  | { readonly type: 'decision'; readonly words: string };

/** The end of everything that runs on a host. */
interface HostStop {
  readonly type: 'stop';
  readonly cause: StopCause;
}

/** One of the operations that contradict each other. */
export interface OperationEvent {
  readonly type: 'operation';
  readonly client: number;
  readonly node: string | undefined;
  readonly callUs: number;
  readonly returnUs: number | null;
  /** Whether it is an acknowledged change, and the value that it stores. */
  readonly isWrite: boolean;
  readonly value: string | undefined;
  /** From 1, in the order of the calls. */
  readonly number: number;
  readonly words: string;
  readonly label: readonly string[];
}

/** A client of a workload has its answer, or has given up. */
export interface OutcomeEvent {
  readonly type: 'outcome';
  readonly op: string;
  /** The name of an action. */
  readonly action?: string;
  readonly node: string | undefined;
  readonly isOk: boolean;
  readonly isUnknown: boolean;
  /** The request and its outcome, in a few words each. */
  readonly label: readonly string[];
  /** Whether it shows that the system accepts writes. */
  readonly isProgress: boolean;
  readonly callUs: number;
  readonly value: string | undefined;
}

/** A fault hits a node on which an action of the adapter is under way, or has just been answered. */
interface Interruption {
  readonly type: 'interruption';
  readonly label: string;
  readonly action: string;
  readonly when: 'during' | 'just after';
}

/** One node's part of {@link LogsAround}. */
export interface LogRow {
  /** With a time, if this is not its present state. */
  readonly node: string;
  /** Null where its log has ended. The term is null if the node has not reported it, as for an entry in a snapshot. */
  readonly entries: readonly ({
    readonly term: number | null;
    readonly isCommitted: boolean;
    readonly isUnsynced: boolean;
  } | null)[];
  /** The rest of its state. */
  readonly words: string;
}

/** The logs of the nodes around one index. The entries of each row begin at `from`. */
export interface LogsAround {
  readonly index: number;
  readonly from: number;
  readonly rows: readonly LogRow[];
}

/** A state that a node has reported. */
interface SeenState {
  readonly host: number;
  readonly atUs: number;
  readonly words: string;
}

/** The state `last` breaks a rule of the log, by itself or together with `earlier`. It is noted on the node that is blamed. */
interface BrokenRule {
  readonly type: 'broken-rule';
  readonly rule: string;
  readonly last: SeenState;
  /** Of the thread that has reported `last`. */
  readonly stack: CodeStack;
  readonly earlier: SeenState | undefined;
  /** The node that has relied on a message of the blamed one, and by when it had that message. */
  readonly promise: { readonly to: number; readonly byUs: number } | undefined;
  readonly logs: LogsAround | undefined;
}

/** What firedrill notes about a host for explanations. */
export type NoteEvent =
  | BrokenRule
  /** The node reports another state than before. */
  | {
      readonly type: 'state';
      readonly role: string | undefined;
      readonly term: number | undefined;
      /** In words, if the node reports one. `term` is then its number. */
      readonly ballot?: string | undefined;
      readonly commit: number | undefined;
      readonly op: number | undefined;
      readonly voters: readonly string[] | undefined;
      /** Of the thread that has reported it through a hook. */
      readonly stack?: CodeStack | undefined;
    }
  /** The node reports this digest of its entries up to `position`. */
  | { readonly type: 'digest'; readonly position: number; readonly digest: string }
  /** The node reports that it leads. `voters` are the hosts that firedrill knows to vote. */
  | {
      readonly type: 'election';
      readonly term: number | undefined;
      readonly ballot?: string | undefined;
      readonly voters: readonly number[];
    }
  /** A power loss has taken a change that was never synced. */
  | { readonly type: 'loss'; readonly undone: Undone }
  /** firedrill begins a phase of its checks. With `healing` it ends all faults. */
  | { readonly type: 'phase' | 'healing'; readonly words: string }
  /** The state of an alert's rule when a property about that alert failed, or something that has happened to a node. */
  | { readonly type: 'rule' | 'node'; readonly words: string }
  /** What the history shows of the beginning of a problem. */
  | { readonly type: 'course'; readonly atUs: number; readonly words: string }
  /** A value is in a log twice, or has moved as if others were. */
  | { readonly type: 'duplicate'; readonly value: string; readonly hasOnlyMoved: boolean }
  | { readonly type: 'suppression'; readonly label: string }
  /** An injected bug acts again, where only its first time is a mark. */
  | { readonly type: 'mutant' }
  /** A modelled store answers a request about a key. */
  | { readonly type: 'key-answer'; readonly key: string; readonly hasWritten: boolean }
  /** An exit, a crash or a fatal line that nothing excuses. */
  | { readonly type: 'fatal'; readonly line: string }
  | { readonly type: 'split-read' }
  /** A program has mapped this file, and can store into it without a call. */
  | { readonly type: 'mapping'; readonly file: string }
  /** Files that have ended with their container or pod. */
  | { readonly type: 'discard'; readonly paths: readonly string[] }
  /** The times of the plan count from here. */
  | { readonly type: 'origin' };

/** A period in which a disk would have kept a value through any power loss. */
export interface DurableCopy {
  readonly host: number;
  /** The file that had it first, or last if the period has ended. */
  readonly path: string;
  readonly fromUs: number;
  readonly untilUs?: number;
  readonly endedBy?: 'removal' | 'rename' | 'truncation' | 'hole' | 'overwrite';
}

/** What became of an acknowledged value that a finding names. `node` is the one that its client asked. */
interface ValueLife {
  readonly type: 'value-life';
  readonly value: string;
  readonly node: string;
  readonly acknowledgedUs: number;
  readonly copies: readonly DurableCopy[];
  /** The disks showed few values or none. This one is known only because no disk stored anything during its write. */
  readonly areOthersUnseen?: boolean;
}

/** An outside host has answered a request, or a fault has turned the request away. */
export interface RequestEvent {
  readonly type: 'outside-request';
  /** The name of the sender, and when its request arrived. */
  readonly client: string;
  readonly sentUs: number;
  readonly operation: string;
  readonly objects: readonly string[];
  readonly isRead: boolean;
  readonly isDelete: boolean;
  /** The header that makes it conditional and its value, or else ''. */
  readonly condition: string;
  readonly expected: string;
  /** Of the server's own answer. The status is 0 if the request has not reached the server. */
  readonly status: number;
  readonly etag: string;
  /** The answer and what has become of it, in words. */
  readonly outcome: string;
  /** The kind of the fault that has hit it, or ''. */
  readonly fault: string;
  /** It is a list, whose page firedrill has cut short. */
  readonly isShortPage?: true;
  /** The values of a workload that are in its body. */
  readonly values: readonly string[];
  /** The objects whose names are in its body, and were in no earlier write that has succeeded. */
  readonly names: readonly string[];
}

export type TraceEvent =
  | RequestEvent
  | OperationEvent
  | OutcomeEvent
  | Interruption
  | ProgramEvent
  | LifeEvent
  | RuntimeEvent
  | FaultEvent
  | OperatorEvent
  | HostStop
  | NoteEvent
  | ValueLife;

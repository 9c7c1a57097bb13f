/** What a program may ask of its host to start further Node processes and threads, and to talk to them. */

/** One end of a connection between two programs of a host. Its messages are plain values, and may hold further ends. */
export interface Channel {
  /** What has been sent to it. `null` is the last entry once the other end is closed. */
  readonly inbox: unknown[];
  /** False if either end is closed. */
  send(message: object): boolean;
  close(): void;
}

/** A structured clone on its way. `attached` has the ports and the shared memory that its bytes refer to. */
export interface Packed {
  readonly bytes: Uint8Array;
  readonly attached: readonly (readonly [kind: string, value: unknown, offset?: number, length?: number])[];
  /** The ports that were transferred. */
  readonly ports: readonly Channel[];
}

/** Where a standard stream leads: to the parent, to the host's log, or nowhere. */
export type Standard = Channel | 'log' | null;

/** What a child and its host tell the parent. The exit code comes last. */
export interface Report {
  readonly isOnline?: true;
  readonly signal?: string;
  /** What a thread has died of, and where that was thrown. */
  readonly error?: Packed;
  readonly site?: string;
  readonly exitCode?: number;
}

/** How a child process or a worker thread begins. A thread is a program of its own too, which ends with its parent. */
export interface Birth {
  readonly parentPid: number;
  /** The entry file, unless there is `code`, and the arguments. */
  readonly argv: readonly string[];
  /** `argv` is the command line of a Linux program. */
  readonly isTool?: boolean;
  readonly execArgv: readonly string[];
  readonly code?: string | undefined;
  readonly env: Readonly<Record<string, string>>;
  readonly folder: string;
  readonly stdio: readonly Standard[];
  readonly ipc?: { readonly channel: Channel; readonly serialization: string } | undefined;
  readonly reports: Channel;
  /** The ends that were made for it. They are its own from the start. */
  readonly ends: readonly Channel[];
  readonly thread?: {
    readonly id: number;
    /** The process that it belongs to, and how many threads that has started. */
    readonly process: { readonly pid: number; threads: number };
    readonly port: Channel;
    readonly data: Packed;
  };
}

/** `StreamEnd` and `StreamEvents` are those of syscalls.ts. */
export interface Processes<StreamEnd, StreamEvents> {
  /** Undefined for a program that its host has started. */
  readonly birth: Birth | undefined;
  /** Whether the definition lists this Linux program under `tools`. */
  isTool(name: string): boolean;
  channel(): readonly [Channel, Channel];
  /** Makes an end this program's, and calls `wake` when its inbox has grown. With null, the program gives the end up. */
  listen(end: Channel, wake: (() => void) | null): void;
  /** Returns the pid, or 0 if the host has too many children. */
  spawn(birth: Birth): number;
  /** Prepares a connected socket for another process. The sender goes on with the end that this returns, and sends that. */
  share(end: StreamEnd, unread: readonly (Uint8Array | 'end' | 'reset')[]): StreamEnd;
  /** Takes a socket that another process has sent. */
  adopt(sent: StreamEnd, accept: (end: StreamEnd) => StreamEvents): void;
}

/** The variable by which Node tells a process that it is a worker of a cluster. */
export const CLUSTER_ID = 'NODE_UNIQUE_ID';

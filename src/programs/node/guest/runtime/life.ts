import type { Closable } from '../../../kernel/calls.ts';
import type { Syscalls } from '../../syscalls.ts';

/** Something that a program has open, such as a socket. */
export interface Opened {
  /** Whether it keeps the program running. */
  readonly isHolding: boolean;
  /** For traces: Node's name for its kind, the line that made it, and the other end of a connection. */
  readonly description: { readonly type: string; readonly site: string; readonly peer: string };
}

/** Where a promise was made, and in the job of which other promise. */
export interface Job {
  /** V8 captures the frames at once, and makes objects of them only when the stack is read. */
  readonly stack?: unknown;
  readonly cause: Job | undefined;
  readonly depth: number;
}

/** The user's line behind what a program does, and the same with a second line for a statement to a server. */
export interface Origin {
  readonly site: string;
  readonly statement: string;
}

export const NOWHERE: Origin = { site: '', statement: '' };

/** Code under `guest` is bundled and runs inside a realm. Whatever it remembers of a program hangs from its life. */
export class Life {
  readonly host: Syscalls;
  readonly startedUs: number;
  readonly startedUnixMs: number;
  /** Sockets and requests that keep the program running. Timers are counted by Node's library. */
  holds = 0;
  readonly handles = new Set<Opened>();
  isOver = false;
  /** Whether it has run code in a further `vm` context. */
  hasContexts = false;
  folder: string;
  umask = 0o022;
  /** While a run is recorded: the program's line that led to the callback that is running. */
  origin = NOWHERE;
  /** While a run is recorded: the promise whose job is running. */
  job: Job | undefined;
  /** Tells the run what `exposeState` reads. */
  afterTurn: (() => void) | undefined;
  /** What it holds of the real process, to be let go at its end. */
  readonly borrowed: Closable[] = [];
  readonly values = new Map<unknown, unknown>();

  constructor(host: Syscalls) {
    this.host = host;
    this.folder = host.folder;
    this.startedUs = host.loopUs();
    this.startedUnixMs = host.unixMs();
  }
}

export let life: Life;

export function setLife(next: Life | undefined): void {
  life = next as Life;
}

/** A value that each life makes for itself when it first needs it. */
export function perLife<Value>(make: () => Value): () => Value {
  return () => {
    if (!life.values.has(make)) life.values.set(make, make());
    return life.values.get(make) as Value;
  };
}

/** A value that is made when it is first needed, and then serves all lives of the realm. */
export function perRealm<Value>(make: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= make());
}

export type Callback = (...args: unknown[]) => unknown;

/** The state of processes and threads. All of it is simulated, and real Linux knows only their memory and registers. */

import type { Closable } from '../../kernel/calls.ts';
import { Intake } from '../../kernel/intake.ts';
import type { IntervalTimer } from '../clock.ts';
import { Descriptors } from '../files/descriptors.ts';
import type { OpenFile } from '../files/open-file.ts';
import { Breakpoints } from '../tracing/breakpoints.ts';
import type { Tracee } from '../tracing/tracee.ts';
import { type Listener, type Wait, WaitQueue } from '../waiting.ts';
import { Credentials } from './credentials.ts';
import type { Job } from './job.ts';

export interface SignalAction {
  readonly handler: number;
  readonly flags: number;
  readonly restorer: number;
  readonly mask: bigint;
}

export interface PendingSignal {
  readonly number: number;
  /** Its `siginfo_t`. */
  readonly info: Buffer;
}

/** A mapping of System V memory. */
export interface Mapping {
  readonly length: number;
  readonly segment: number;
}

/** Code from a file. The byte at `offset` in the file is at `address` in memory. */
export interface CodeMapping {
  /** As the program sees it, and on the real machine. */
  readonly path: string;
  readonly real: string;
  readonly address: number;
  readonly length: number;
  readonly offset: number;
}

/**
 * Called before a thread runs the instruction at a breakpoint, with the index of its address among those that were set.
 * The thread passes, or passes and removes the breakpoint, or is held for so many nanoseconds while other threads run.
 */
export type OnHit = (thread: Thread, index: number) => 'pass' | 'remove' | number;

/** What `io_setup` makes. */
export interface AioContext {
  /** An `io_event` for each finished request that the program has not fetched yet. */
  readonly events: Buffer[];
  unfinished: number;
  /** How many requests can be unfinished or not yet fetched. */
  readonly capacity: number;
  readonly changes: WaitQueue;
}

export class Process {
  readonly pid: number;
  readonly job: Job;
  readonly startedNs: number;
  /** Null for the first process of a job, and for an orphan that nobody has adopted. */
  parent: Process | null;
  group: number;
  session: number;
  readonly threads = new Set<Thread>();
  readonly descriptors = new Descriptors();
  /** By address. Processes that share their memory share this object. */
  mappings = new Map<number, Mapping>();
  breakpoints = new Breakpoints<OnHit>();
  code: readonly CodeMapping[];
  readonly aioContexts = new Map<number, AioContext>();
  /** Its unfinished requests of io_uring. */
  readonly requests = new Set<Closable & { readonly line?: ((result: number) => string) | undefined }>();
  readonly credentials: Credentials;
  folder: string;
  umask: number;
  niceness: number;
  executable: string;
  executableInode: number | undefined;
  /** The name of its command, which may be that of a link or a script. */
  startedAs: string;
  argv: readonly Buffer[];
  env: readonly Buffer[];
  /** The soft and hard limits that the program has set, by resource. */
  readonly limits: Map<number, { readonly rlim_cur: bigint; readonly rlim_max: bigint }>;
  readonly actions: Map<number, SignalAction>;
  pending: PendingSignal[] = [];
  /** Notified when a signal becomes pending, even a blocked one. */
  readonly signalled = new WaitQueue();
  /** By the id of `timer_create`. The timer of `alarm` has {@link ALARM_TIMER}. */
  readonly timers = new Map<number, IntervalTimer>();
  parentDeathSignal = 0;
  /** Whether it adopts the orphans among its descendants, as pid 1 does. */
  isSubreaper = false;
  /** Notified when one of its children calls exec, stops, continues or ends. */
  readonly childChanges = new WaitQueue();
  /** The status that `wait` has not reported yet. */
  unreported: number | null = null;
  isStopped = false;
  hasExecuted = false;
  hasTriedExec = false;
  hasListened = false;
  hasAccepted = false;
  hasConnected = false;
  readonly intake: Intake;
  /** Another process has sent it one of the signals with which a process is told to end. */
  wasAskedToEnd = false;
  hasEnded = false;
  /** The simulated time that its system calls have taken. It stands in for processor time. */
  usedNs = 0;

  constructor(pid: number, job: Job, parent: Process | null, nowNs: number) {
    this.pid = pid;
    this.job = job;
    this.parent = parent;
    this.startedNs = nowNs;
    this.intake = new Intake(job.surroundings);
    this.group = parent?.group ?? pid;
    this.session = parent?.session ?? pid;
    this.folder = parent?.folder ?? job.launch.folder;
    this.credentials = parent?.credentials.copy() ?? new Credentials(job.container?.options.user);
    this.umask = parent?.umask ?? 0o022;
    this.niceness = parent?.niceness ?? 0;
    this.executable = parent?.executable ?? '';
    this.executableInode = parent?.executableInode;
    this.startedAs = parent?.startedAs ?? '';
    this.code = parent?.code ?? [];
    this.argv = parent?.argv ?? [];
    this.env = parent?.env ?? [];
    this.limits = new Map(parent?.limits);
    this.actions = new Map(parent?.actions);
    if (parent !== null) this.descriptors.inherit(parent.descriptors);
  }

  get parentPid(): number {
    return this.parent?.pid ?? (this.pid === INIT_PID ? 0 : INIT_PID);
  }
}

/** Only the first process of a container has it. */
export const INIT_PID = 1;
export const ALARM_TIMER = -1;

export class Thread implements Listener {
  readonly tid: number;
  readonly process: Process;
  readonly tracee: Tracee;
  name = '';
  /** The number of its latest system call. */
  call = -1;
  callBefore = -1;
  /** What that call waits for. */
  wait: Wait | null = null;
  /** The file on which that call waits. It stays open even if another thread closes its descriptor. */
  file: OpenFile | undefined;
  timeout: Closable | null = null;
  hasTimedOut = false;
  /** How often in a row it has made that call before. */
  repeats = 0;
  /** It has hit a breakpoint, and has not run the instruction there yet. */
  isAtBreakpoint = false;
  holdNs = 0;
  /** Asked at the end of a hold. The thread goes on when this gives 0. */
  nextHoldNs: (() => number) | undefined;
  /** It has spun while its process had requests of io_uring under way, and has not waited for one with a call since. */
  spinsOnRing = false;
  isQueued = false;
  hasEnded = false;
  blocked = 0n;
  /** The mask to put back when a call such as `ppoll` is over. */
  blockedBefore: bigint | null = null;
  /** Whether it has entered its handler of a segmentation fault, and has not returned from it. */
  isHandlingFault = false;
  pending: PendingSignal[] = [];
  signalStack: { readonly address: number; readonly size: number } | null = null;
  /** The addresses that `set_tid_address` and `set_robust_list` were given. */
  clearsAt = 0;
  robustListAt = 0;
  /** The instances of io_uring that it has registered, by their slots. */
  readonly rings = new Map<number, OpenFile>();
  private readonly enqueue: (thread: Thread) => void;

  constructor(tid: number, process: Process, tracee: Tracee, enqueue: (thread: Thread) => void) {
    this.tid = tid;
    this.process = process;
    this.tracee = tracee;
    this.enqueue = enqueue;
  }

  wake(): void {
    if (this.isQueued || this.hasEnded) return;
    this.isQueued = true;
    this.enqueue(this);
  }

  stopWaiting(): void {
    if (this.wait?.on !== undefined) for (const queue of this.wait.on) queue.listeners.delete(this);
    this.timeout?.close();
    this.wait = this.timeout = null;
    this.hasTimedOut = false;
  }
}

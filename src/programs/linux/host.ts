import type { CodeStack } from '../../sim/events.ts';
import { DOMAIN, mix3, scale } from '../../sim/mix.ts';
import { BusyTime } from './busy-time.ts';
import { FineClock } from './clock.ts';
import { Copies } from './files/copies.ts';
import { Watches } from './files/inotify.ts';
import { MappedFiles } from './files/mapped-files.ts';
import type { Pipe } from './files/pipe.ts';
import type { TcpSocket, TcpTable } from './net/tcp.ts';
import type { UnixSocket, UnixTable } from './net/unix.ts';
import { roundUp } from './struct.ts';
import type { Surroundings } from './surroundings.ts';
import { Futexes } from './tasks/futexes.ts';
import type { CodeMapping, Process, Thread } from './tasks/tasks.ts';
import type { Addon } from './tracing/addon.ts';
import type { MemoryFile } from './tracing/memory-file.ts';
import { WaitQueue } from './waiting.ts';

/** Pids differ between the boots of a host, so that a stale pid file names no process. */
const PIDS_OF_BOOT = 1_000;
/** What programs are told, whatever the real machine has. */
export const MEMORY_BYTES = 4 * 2 ** 30;
export const KERNEL_RELEASE = '6.1.0-firedrill';

/** The numbers enter keys. */
const CHOICES = { thread: 0, preemption: 1, lateness: 2, spin: 3, work: 4, request: 5, lateRequest: 6 } as const;

/** A segment of System V shared memory. */
export interface Segment {
  key: number;
  readonly size: number;
  readonly memory: MemoryFile;
}

/** Told how threads and processes end, before they do. `status` is what `wait` reports. */
export interface Endings {
  endThread(thread: Thread, status: number): void;
  endProcess(process: Process, status: number): void;
}

/** What the Linux programs of a host share, from the start of its kernel to its end. */
export class LinuxHost implements TcpTable, UnixTable {
  readonly surroundings: Surroundings;
  readonly addon: Addon;
  readonly clock: FineClock;
  readonly mapped: MappedFiles;
  readonly strace: Endings;
  readonly copies = new Copies();
  readonly busy = new BusyTime();
  readonly unlocked = new WaitQueue();
  /** Notified when a thread begins a wait that no signal ends, such as one for the disk. */
  readonly held = new WaitQueue();
  readonly watches = new Watches();
  readonly futexes = new Futexes();
  /** With those that have ended and wait for their parents. */
  readonly processes = new Map<number, Process>();
  readonly threads = new Map<number, Thread>();
  readonly bound = new Set<TcpSocket>();
  readonly named = new Map<string, UnixSocket>();
  /** By inode number. */
  readonly namedPipes = new Map<number, Pipe>();
  readonly segments = new Map<number, Segment>();
  /** The real memory of the instances of io_uring, and the number of their requests so far. */
  readonly ringMemories = new Set<MemoryFile>();
  requestCount = 0;
  readonly ringCompletions = new WaitQueue();
  /** Told of each executable and library before its code runs, so that they can set breakpoints in it. */
  readonly onCode: ((thread: Thread, code: CodeMapping) => void)[] = [];
  /** Told of each new thread before it runs. */
  readonly onThread: ((thread: Thread) => void)[] = [];
  /** Puts a thread into the scheduler's queue. */
  readonly enqueue: (thread: Thread) => void;
  /** The thread that runs, or that ran last. */
  running: Thread | undefined;
  /** Whether the kernel is carrying out what that thread has submitted earlier, so that its stack says nothing. */
  isInBackground = false;
  /** Whoever knows which code is the user's own replaces these. The first is for the trace. */
  runningStack: () => CodeStack = () => [];
  crashStack: () => CodeStack = () => [];
  /** A thread is about to get a signal that usually means a crash. With `exitCode`, its process is about to end badly. */
  onTrouble: ((thread: Thread, signal: number, exitCode?: number) => void) | undefined;
  private readonly incarnation: number;
  private pids: number;
  private ids = 0;
  private draws = 0;

  constructor(surroundings: Surroundings, addon: Addon, strace: Endings, enqueue: (thread: Thread) => void) {
    this.surroundings = surroundings;
    this.addon = addon;
    this.enqueue = enqueue;
    this.clock = new FineClock(surroundings);
    this.mapped = new MappedFiles(addon, surroundings.files.files, surroundings.machine.disk, surroundings.agenda);
    this.strace = strace;
    this.incarnation = surroundings.machine.incarnation;
    this.pids = PIDS_OF_BOOT * this.incarnation;
  }

  nextPid(): number {
    return this.pids++;
  }

  /** For pipes, sockets and other things that need a number. */
  nextId(): number {
    return ++this.ids;
  }

  /** A number below `count`. It is keyed by the time, so that one more choice somewhere does not shift all later ones. */
  choose(what: keyof typeof CHOICES, count: number, forWhom = 0): number {
    const { world, machine } = this.surroundings;
    const key = CHOICES[what] | (forWhom << 8);
    return scale(mix3(world.seed, DOMAIN.linuxThreads, machine.id, key, this.clock.nowNs | 0), 0, count - 1);
  }

  randomBytes(length: number): Buffer {
    const { world, machine } = this.surroundings;
    const bytes = Buffer.allocUnsafe(roundUp(length, 4));
    for (let at = 0; at < length; at += 4)
      bytes.writeInt32LE(mix3(world.seed, DOMAIN.linuxRandom, machine.id, this.incarnation, this.draws++) | 0, at);
    return bytes.subarray(0, length);
  }

  /** Gives back the real memory that no process can use any more. */
  tidy(): void {
    if (this.threads.size > 0) return;
    this.mapped.dropAll();
    for (const { memory } of this.segments.values()) memory.close();
    this.segments.clear();
    for (const memory of this.ringMemories) memory.close();
    this.ringMemories.clear();
  }
}

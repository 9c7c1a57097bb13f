import type { PaddedBytes } from './padded.ts';
import type { Us } from './time.ts';

/**
 * What the world and a process know of each other. A process is a state machine that runs to completion: one input,
 * one handler call, and everything that it does to the world goes through its {@link Host}.
 */

/**
 * The part of a message that the network reads. A system builds all its messages with one object shape that begins
 * with these fields. Messages are immutable once sent.
 */
export interface Message {
  readonly kind: string;
  /** A small integer that represents `kind` in hashes and random choices. Never change it. */
  readonly tag: number;
  /** Two 32-bit numbers that identify the message's subject, such as a client and its request. They key its random fate. */
  readonly id0: number;
  readonly id1: number;
  /** Digest of the content, folded into the trace hash: a 32-bit integer. */
  readonly digest: number;
  /** Size on the wire, for bandwidth. */
  readonly sizeBytes: number;
}

/** A disk request and its result. The kernel passes this object to `Process.onDisk`. */
export interface DiskOp {
  readonly kind: 'read' | 'write' | 'fsync';
  readonly file: string;
  readonly offsetBytes: number;
  readonly lengthBytes: number;
  /** A number that the process chooses to identify the request. */
  readonly token: number;
  /** A second number for the process's own use. */
  readonly tag: number;
  /** For a write, the bytes to write, or null if they are padded. For a successful read, a new array with the bytes. */
  bytes: Uint8Array | null;
  /** Empty after success. `ENOENT`: the file is gone; `EIO`: reported device error; `ENOSPC`: no room. */
  error: '' | 'EIO' | 'ENOSPC' | 'ENOENT';
  /** Releases the bytes of this read, so that a later read can reuse their memory. */
  release?(): void;
}

/** Log levels as the journal of the host shows them. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/**
 * The interface through which a process acts. Protocol code must not reach other hosts, the real time or randomness
 * in any other way.
 */
export interface Host {
  /** Number of this host in the world. */
  readonly id: number;
  /** How often a process was started on this host, from 1. */
  readonly incarnation: number;
  /** Sends to another host, or to itself (delivered as a message of its own, never within the handler). */
  send(to: number, message: Message): void;
  /**
   * Arms timer `timer` (0..63) to fire once after a delay in [delayUsMin, delayUsMax] of this host's monotonic clock;
   * the delay is a random choice keyed by (host, incarnation, timer, key, attempt). Arming again replaces the earlier deadline.
   */
  setTimer(timer: number, delayUsMin: Us, delayUsMax: Us, key: number): void;
  cancelTimer(timer: number): void;
  isArmed(timer: number): boolean;
  /** This host's monotonic clock. It may drift, but never jumps or goes back. */
  monotonicUs(): Us;
  /** This host's wall clock, in µs since virtual time 0. It may drift, jump in both directions, or freeze. */
  wallUs(): Us;
  /** Asynchronous disk requests; each ends in one `onDisk` call unless the process dies first. */
  read(file: string, offsetBytes: number, lengthBytes: number, token: number, tag: number): void;
  /** Pass a `Uint8Array`. firedrill's own systems use `PaddedBytes` for data that is mostly zeros. */
  write(file: string, offsetBytes: number, bytes: Uint8Array | PaddedBytes, token: number, tag: number): void;
  fsync(file: string, token: number, tag: number): void;
  /** Directory operations take effect in the cache at once and are durable after the next `fsync` of the file. */
  createFile(file: string, sizeBytes: number): '' | 'ENOSPC';
  removeFile(file: string): void;
  fileExists(file: string): boolean;
  fileSizeBytes(file: string): number;
  /** The rarer directory operations. A rename replaces a file of the new name; names come in ascending order. */
  readonly disk: {
    renameFile(file: string, to: string): void;
    truncateFile(file: string, sizeBytes: number): void;
    files(): string[];
  };
  /** Like `read`, but bypasses the page cache. Dirty pages of the range are written first. */
  readDirect(file: string, offsetBytes: number, lengthBytes: number, token: number, tag: number): void;
  /** Ends this process, for example after a disk error. No message or write of the current handler leaves the host. */
  exit(reason: string): never;
  /** Writes a line to the host's log. The text is a function, so that it costs nothing when the log is not recorded. */
  log(level: LogLevel, text: () => string): void;
  /** Records that a coverage point was reached. The name must be a string literal. */
  reached(mark: string): void;
  /**
   * Whether to take a rare but legal path, often called buggify. Each `name` is switched on in some runs, and is then
   * true for some combinations of host and `key`.
   */
  may(name: string, key: number): boolean;
}

/** A program that runs on a host. Each start creates a new instance, so only the disk survives a crash. */
export interface Process {
  onStart(): void;
  onMessage(from: number, message: Message): void;
  onTimer(timer: number): void;
  onDisk(op: DiskOp): void;
  /** A process that runs many timers on one timer of the host lists them here, so that faults can aim at them. */
  timersDueInUs?(): readonly Us[];
  /** The host is about to be paused. If `stopsOnlyPrograms` says so, its kernel may go on answering packets meanwhile. */
  beforePause?(stopsOnlyPrograms: () => boolean): void;
}

/** What a host's kernel does for connections, whether its process runs or not. */
export interface NetworkStack {
  /** Sees each message first; true keeps it from the process. */
  takes(from: number, message: Message): boolean;
  /** The process has ended while the host has power. */
  closeAll(ended: Process): void;
}

export type ProcessFactory = (host: Host) => Process;

/**
 * Thrown by a process whose own assertion failed. The kernel stops that process before anything that the handler did
 * leaves the host (R15), writes the log line and counts it. `site` is a literal of the source (R23).
 */
export class ProcessAssertion extends Error {
  readonly code: 'process-assertion';
  readonly site: string;

  constructor(site: string, text: string) {
    super(text);
    this.code = 'process-assertion';
    this.site = site;
  }
}

/** Thrown by `Host.exit`: the process ends itself with an error message, without an assertion having failed. */
export class ProcessExit extends Error {
  readonly code: 'process-exit';

  constructor(text: string) {
    super(text);
    this.code = 'process-exit';
  }
}

/** Listeners on the wire and on the disks, for checkers and recorders. They never change anything. */
export interface Tap {
  onSend(from: number, to: number, message: Message): void;
  onDeliver(from: number, to: number, message: Message): void;
}

/** Thrown when firedrill itself is at fault: never a verdict about the system under test (exit code 70). */
export class SimulatorBug extends Error {
  readonly code: 'simulator-bug';

  constructor(text: string) {
    super(text);
    this.code = 'simulator-bug';
  }
}

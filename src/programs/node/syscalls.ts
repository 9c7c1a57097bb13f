import type { Diagnosis } from '../../plan/diagnosis.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { RuntimeEvent } from '../../sim/events.ts';
import type { Us } from '../../sim/time.ts';
import type {
  Address,
  Bound,
  Closable,
  DatagramPort,
  FileCall,
  FileChange,
  StreamEnd,
  StreamEvents,
} from '../kernel/calls.ts';
import type { Processes } from './processes.ts';
import type { Scripts, Sources } from './sources.ts';

/**
 * All that a program's realm and its host know of each other. Only plain values and callbacks cross: a promise made
 * outside the realm would not be heard within the event.
 */

/** What one life of a program may ask of its host. After its end, nothing has an effect. */
export interface Syscalls {
  readonly hostname: string;
  readonly address: string;
  readonly pid: number;
  readonly env: Readonly<Record<string, string>>;
  /** The working folder at the start. */
  readonly folder: string;
  readonly argv: readonly string[];
  readonly processes: Processes<StreamEnd, StreamEvents>;
  /** Whether anybody reads {@link note}s: finding their place in the source is dear. */
  readonly isRecording: boolean;
  /** Whether a stack is kept for each promise, so that a hang can be explained. */
  readonly followsPromises: boolean;
  /** The program's own readings of the clocks. Time may pass before each. */
  monotonicUs(): Us;
  unixMs(): number;
  /** The monotonic time for the event loop. It includes what has passed in this turn, and asking lets none pass. */
  loopUs(): Us;
  /** 32 bits. */
  random(): number;
  /** After a shared boot: 32 bits that do not depend on the seed. Undefined in any other run. */
  sharedRandom(): number | undefined;
  /** The delay counts from {@link loopUs}. Due timers run before I/O. */
  after(delayUs: Us, action: () => void): Closable;
  /** Runs in this instant, after the I/O that is ready. When a program spins on it, time passes. */
  soon(action: () => void): void;
  /** Runs `action` when one of four threads has worked for about `costUs`. */
  inPool(costUs: Us, action: () => void): void;
  /** As getaddrinfo in the thread pool: gives an address, `ENOTFOUND` or `EAI_AGAIN`. */
  lookup(name: string, done: (addressOrErrno: string) => void): void;
  /** The address of a host of the system, by name or address; null for any other. */
  resolve(name: string): string | null;
  /** Whether a real server such as PostgreSQL is there. Its host reports what it is sent. */
  isServer(at: Address): boolean;
  /** Every error, `ENETUNREACH` for an address that no host has too, comes later through `onError`. */
  connect(to: Address, events: StreamEvents, localPort?: number): StreamEnd;
  /** A string is an errno. Closing a Unix socket removes its file, as libuv does; the death of the program does not. */
  listen(at: Address, accept: (end: StreamEnd) => StreamEvents): Bound | string;
  bind(at: Address, receive: (from: Address, bytes: Uint8Array) => void): DatagramPort | string;
  /** Watches a file, or a folder and the names in it. A string is an errno. */
  watch(path: string, onChange: (change: FileChange, name: string) => void): Closable | string;
  fileNow(call: FileCall): unknown;
  fileLater(call: FileCall, done: (result: unknown) => void): void;
  /** Asked before a child, a thread, a `vm` context or a stand-in begins. If not, that is unsupported in this run. */
  isOffered(): boolean;
  /** Whether SQLite's WebAssembly build is installed. */
  hasSqlite(): boolean;
  /** Starts SQLite for this process. `Guest` and `Started` in src/programs/node/sqlite/process.ts are the types. */
  sqlite(guest: object): object;
  /** `site` is a file and line of the program, or ''. */
  /** Counts a piece of output. Past a limit it returns false, and the run ends as inconclusive. */
  mayPrint(text: string): boolean;
  print(line: string, site: string): void;
  note(text: string, site: string, event?: RuntimeEvent): void;
  sometimes(name: string, fact: boolean): void;
  asserted(name: string): void;
  violated(name: string, detail: string, site: string): void;
  /** An operation of the history begins; returns what ends it. Both take JSON. */
  invoke(input: string): (output: string) => void;
  /** The program of an outside API asks the run what to do with a request. Both directions are JSON. */
  ask(question: string): string;
  exit(code: number): void;
  crash(error: string, code: string, site: string, stack: FindingFacts): void;
  refuse(what: string, site: string, remedy?: string, diagnosis?: Diagnosis): void;
  /** Records a use of something that is not simulated. The program goes on, with an error that it may catch. */
  unsupported(what: string, site: string, diagnosis?: Diagnosis): void;
  /** Records an error of the loader. If the program dies of it, the project is at fault and the run has no verdict. */
  cannotLoad(message: string, site: string | null, remedy: string, diagnosis?: Diagnosis): void;
  /** Records a sentence about something that the run has not tested. */
  caveat(sentence: string): void;
  /** Records that a module form has run which Node rejects. */
  looseForm(form: string, site: string): void;
  /** Whether the host's disk decides what is at a path, and not the project's folder below it. */
  isOnDisk(path: string): boolean;
  /** While the loader sets this, reading a clock lets no time pass. */
  isClockHeld: boolean;
  /** Sends a signal to a program of this host; false when there is none. '' only asks. */
  kill(pid: number, signal: string): boolean;
  /** The source of a place in a script: `bank.ts:12:3`; null outside the program. */
  locate(script: string, line: number, column: number): string | null;
  /** Whether a line of a script only passes on the statement that its function was given. */
  isWrapper(script: string, line: number): boolean;
}

/** Whose `fetch` a program gets: ours, or that of the Node that runs the simulation. */
export type HttpKind = 'portable' | 'node';

/** What a realm offers to its host. */
export interface Guest {
  /** Starts a program. This is its first turn. */
  begin(syscalls: Syscalls): void;
  /** Calls into the program, then runs its ticks and promise jobs until it waits again. */
  takeTurn(action: () => void): void;
  /** Writes into a recorded trace what the program is waiting for. None of the program runs. */
  noteWaits(): void;
  /** Hears from V8 that a promise was rejected without a handler, or got one later. */
  onRejection(...report: unknown[]): void;
  /** Ends the hooks on the real process's promises that a turn has installed for `node:async_hooks`. */
  stopWatching(): void;
  signal(name: string): void;
  /** Undoes what the program did to the realm. False when that is not possible. */
  end(): boolean;
  /** Forgets the files of its program, between two lives, and takes those of another. */
  turnTo(files: Sources, scripts: Scripts): void;
}

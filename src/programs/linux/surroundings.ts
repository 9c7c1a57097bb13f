/** What Linux programs need of their host, and of whoever starts them. */

import type { CodeStack, ProgramEvent } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Agenda } from '../kernel/agenda.ts';
import type { CallWatcher } from '../kernel/call-watcher.ts';
import type { TurnClock } from '../kernel/clock.ts';
import type { FileRequests } from '../kernel/file-requests.ts';
import type { Intake } from '../kernel/intake.ts';
import type { Names } from '../kernel/names.ts';
import type { Project } from '../kernel/overlay.ts';
import type { Sockets } from '../kernel/sockets.ts';
import type { StateListener } from '../kernel/state-file.ts';
import type { Tree } from './files/tree.ts';

export interface LinuxConditions extends StateListener {
  readonly calls: CallWatcher;
  /** After how long a lookup of the host `named` (-1: of no host) on `host` fails; -1 when it does not. */
  lookupFailsUs(host: number, named: number): Us;
  /** Hears of each name that is asked of the name server. */
  onLookup?: ((host: number, name: string, isKnown: boolean) => void) | undefined;
  /** Hears of each call that sends data to a host, or receives data from one. */
  onMessage?: ((host: number, peer: number, isSent: boolean) => void) | undefined;
  onTransfer?: ((transfer: Transfer) => void) | undefined;
  /** For how long a fault holds up a thread at the system call that it is making. */
  threadDelayUs(host: number, isOnDisk: boolean): Us;
  /** Ends the run as inconclusive. */
  giveUp(reason: string): void;
  /** Has the run that is about to be given up made again, because it will then get further. */
  askForRepetition(): void;
}

export interface Surroundings {
  readonly world: World;
  readonly machine: Machine;
  readonly clock: TurnClock;
  readonly agenda: Agenda;
  readonly sockets: Sockets;
  readonly files: FileRequests;
  /** What is put here runs at the end of the current event. */
  readonly afterIo: (() => void)[];
  readonly conditions: LinuxConditions;
  readonly around: {
    readonly startUnixMs: number;
    readonly names?: Names;
    readonly crashes?: { hasFailedAnswer(host: number, port: number): boolean };
    route?(name: string): number | undefined;
    hostnameOf?(host: number): string | undefined;
  };
}

/** The name that programs find for their own host. */
export const hostnameIn = ({ around, machine }: Surroundings): string =>
  around.hostnameOf?.(machine.id) ?? machine.name;

export interface Ending {
  readonly code: number;
  /** The name of the signal that has killed the program, or ''. */
  readonly signal: string;
  /** The signal that has killed a descendant, if the exit code passes it on as a shell does. Otherwise ''. */
  readonly signalOfChild: string;
}

export interface ProcessEnd extends Ending {
  readonly isFirst: boolean;
  /** The name under which it was started, or '' for a part of a script. */
  readonly program: string;
  readonly name: string;
  readonly command: string;
  readonly executable: string;
  /** A `command` is a shell or a standard tool, such as `grep`. A `client` has opened a connection. */
  readonly role: 'server' | 'command' | 'client' | 'helper';
  readonly hasListened: boolean;
  readonly hasAccepted: boolean;
  readonly wasAsked: boolean;
  readonly livedUs: Us;
  readonly intake: Intake;
  /** What it has printed before this time is not about its end, because it has gone on with new input. */
  readonly servedUs: Us;
}

/** Where a thread has got a signal that usually means a crash. */
export interface CrashScene {
  readonly signal: string;
  /** The executable or library, or '' for a script. */
  readonly file: string;
  /** Symbols or offsets, without those of the C and C++ runtimes. The innermost comes first. */
  readonly functions: readonly string[];
  /** Whether the innermost function is in the symbol table of the executable, or of a library of the project. */
  readonly isInOwnCode: boolean;
  /** Whether frames of a runtime came before the innermost function. */
  readonly hasLeftRuntime: boolean;
}

/** One start of a program. */
export interface Launch {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly folder: string;
  /** The hosts to which connections to `localhost` go, by port. */
  readonly localhost: ReadonlyMap<number, number> | undefined;
  /** Without input, the program finds its standard input at its end. */
  readonly hasInput: boolean;
  /** The patterns that choose the user's own code. */
  readonly packages?: readonly string[] | undefined;
  /** False makes `io_uring_setup` fail. */
  readonly ioUring?: boolean | undefined;
  /** A JSON line as Antithesis' SDKs write it. */
  onAssertion?(line: string): void;
  onOutput(fd: 1 | 2, bytes: Uint8Array): void;
  /** A process writes to its standard error, which is a file or a pipe, as after `2> server.log`. */
  onRedirected?(bytes: Uint8Array): void;
  /** A process writes to any other file, which may be its log. */
  onFileWritten?(file: object, bytes: Uint8Array): void;
  /** Adds a step to a recorded trace. */
  note(text: string, event?: ProgramEvent): void;
  /** `isProbe` says that programs usually try this and do without it. */
  onUnsupported(what: string, isProbe: boolean, executable: string): void;
  /** A call has succeeded without the effect that it has on Linux. An error would stop programs that make it routinely. */
  onIgnored?(sentence: string): void;
  /** A call has got EIO or ENOSPC. */
  onDiskError?(): void;
  /** A process exits from its handler of SIGSEGV. */
  onExitInHandler?(): void;
  /** The running thread is about to get a signal that usually means a crash. */
  onCrashSignal?(pid: number): void;
  /** The same for any thread, and also for a signal that was sent. `read` works only during this call. */
  onCrashScene?(read: () => CrashScene): void;
  onListen?(command: string): void;
  /** A process has accepted a connection from another host. */
  onServed?(): void;
  /** Any process is about to end. If it `isRunning`, the running stack is its own. */
  onProcessEnd?(end: ProcessEnd, isRunning: boolean): void;
  /** The first process has ended, and with it all others that it has left running. */
  onEnd(end: ProcessEnd & { readonly leavesOthers: boolean }): void;
}

/** A program that has been started, with all its descendants. */
export interface Started {
  /** From now on none of its threads runs. */
  cutOff(): void;
  signal(name: string): void;
  /** Null ends the input. */
  input(bytes: Uint8Array | null): void;
  unreadInputBytes(): number;
  runningStack(): CodeStack;
  /** Ends the real processes. `onEnd` is not called. */
  vanish(): void;
  closeAll(): void;
}

/** An executable or library, as a program sees it and on the real machine. */
export interface CodeFile extends Pick<Launch, 'packages'> {
  readonly path: string;
  readonly real: string;
  /** Its real path then means nothing to the user. */
  readonly isInImage?: boolean;
}

/** What the rest of a run knows about a program that runs from an image. */
export interface ContainerFacts {
  readonly digest: string;
  /** A text that changes with its user, its volumes and its other options. */
  readonly settings: string;
  /** The digests of the images of the other containers in its pod, by their names. */
  readonly companions?: Readonly<Record<string, string>>;
  /** Further names of its host. */
  readonly names: readonly string[];
  readonly healthCheck: readonly string[];
  readonly dependsOn: Readonly<Record<string, string>>;
  /** Resolves a path from its working folder, through the links of the image. */
  placeOf(name: string): string;
  /** What lies below the disk of this host, for an operator's shell. */
  filesOn(host: Surroundings): Project;
  /** The mounted paths that programs have listed or asked for so far, including those that do not exist. */
  lookups(): string[];
}

/** The Linux programs that a definition names for one host. */
export interface Commands {
  /** The command of the service or client. Undefined for a Node program that only has tools. */
  readonly argv: readonly string[] | undefined;
  /** Its `entries` and `listings` have the paths that programs have asked about, and the folders that they have listed. */
  readonly tree: Pick<Tree, 'entry' | 'names' | 'loaded' | 'opened'> &
    Readonly<Record<'entries' | 'listings', ReadonlyMap<string, unknown>>>;
  /** The real folders that they see beside the system's and the project's. */
  readonly mounts?: readonly string[];
  /** Where the executables were found, and the variables that they get by default. */
  readonly launching: unknown;
  readonly container?: ContainerFacts;
  /** Whether the definition names this executable. */
  has(name: string): boolean;
  start(host: Surroundings, launch: Launch): Started;
  /** What has been loaded so far. The command comes first. */
  code(): CodeFile[];
  /** The real paths of the files that have been opened so far, by the paths that programs use. */
  readonly opened: ReadonlyMap<string, string>;
  /** The digests of the executables and libraries that have been loaded so far, and what matters of the machine. */
  environment(): Record<string, string>;
  /** The digests of all real files that have been loaded or opened so far. */
  files(): Record<string, string>;
  /** The present digest of the real file that programs see at this path, or `missing`. */
  digestAt(path: string): string;
}

/** Bytes that a program has sent to a host, or has read from one. */
export interface Transfer {
  readonly host: number;
  readonly peer: number;
  readonly isSent: boolean;
  /** Names one direction of a connection, in the same way at both ends. A datagram has none. */
  readonly stream: string | undefined;
  readonly bytes: Uint8Array;
}

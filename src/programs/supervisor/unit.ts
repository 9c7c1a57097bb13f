import type { Diagnosis } from '../../plan/diagnosis.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Us } from '../../sim/time.ts';
import type { Injected, Intake } from '../kernel/intake.ts';
import type { Owner } from '../kernel/owner.ts';
import type { Exit } from '../linux/last-words.ts';
import type { ProcessEnd } from '../linux/surroundings.ts';
import type { Birth } from '../node/processes.ts';
import type { Image } from '../node/realm/image.ts';
import type { ProcessWatcher } from '../node/sqlite/process.ts';
import type { Syscalls } from '../node/syscalls.ts';

/** A program as its host's supervisor knows it, over all its lives. */
export interface Unit {
  /** What the next life runs. */
  image: Image;
  readonly env: Readonly<Record<string, string>>;
  readonly args: readonly string[];
  /** The hosts to which connections to `localhost` go, by port. */
  readonly localhost?: ReadonlyMap<number, number>;
  readonly restart: 'no' | 'on-failure' | 'always';
  readonly restartUs: Us;
  /** Whether it is meant to keep running. */
  readonly isService?: boolean;
  /** For a child process or a worker thread, which has one life. */
  readonly birth?: Birth;
  /** A platform has started it in the container of a service, and judges its code. */
  readonly isProbe?: boolean;
  /** The life that a hook of its platform may have asked to end, without a signal. */
  stoppedLife?: number;
  /** Its first start waits for other services. */
  isHeld?: boolean;
  /** The commands of its Linux processes that have listened on a socket, in any life. */
  servers?: Set<string>;
  /** When it last accepted a connection of another host, in any life. */
  servedUs?: Us;
  /** Of its latest life in Node. A child begins with that of its parent. */
  intake?: Intake;
  lives: number;
  /** Of its latest life; null while that lasts, or has not begun. */
  exitCode: number | null;
}

/** What is known about the cause of a crash or an exit. */
export interface Cause extends Pick<Exit, 'names'>, Partial<Pick<Exit, 'isSilent'>> {
  /** As in an exit. Only `givesUp` may name it. */
  readonly reason?: string | undefined;
  /** The error that its message passes on, or that it is a programming error. A message is no proof of either. */
  readonly code: string;
  readonly startedUs: Us;
  /** For an exit on purpose: the injected error since which the process has taken no new input. */
  readonly follows?: Injected | undefined;
  /** It is a Node program that is starting, and cannot use another host. */
  readonly lacksPeer?: boolean;
}

/** Decides which ends of programs are explained. */
export interface CrashJudge {
  readonly disturbances: {
    noteSignal(host: number): void;
    /** A file call has failed with EIO or ENOSPC. */
    noteDiskError(host: number): void;
  };
  readonly hasFatalLines: boolean;
  readonly hasWorkload: boolean;
  isHarmless(line: string): boolean;
  /** Whether a program's command is known to work, so that its exit is no sign of a wrong definition. */
  hasStartedWell(unit: Unit): boolean;
  /** Whether the code of a child is only its answer to its parent. */
  isRoutine(end: Pick<ProcessEnd, 'name' | 'code' | 'role' | 'livedUs'>): boolean;
  /** Whether the answer that this host gets on a port of its own is an injected error of an outside host. */
  hasFailedAnswer(host: number, port: number): boolean;
  checkFatal(host: number, line: string): void;
  /** What a stream has had since its last newline. */
  printedPart(host: number, stream: object, text: string): void;
  /** A process of a service has exited, without a crash and without being told to. */
  exited(host: number, unit: Unit, exit: Exit, cause: Cause, origin?: FindingFacts): void;
  exitedInNode(host: number, unit: Unit, exit: Exit, cause: Cause): void;
  exitedOnSignal(host: number, exit: Exit): void;
}

export function causeOfExit({ excuse, names, reason, isSilent, isPlain }: Exit, startedUs: Us, intake: Intake): Cause {
  return { code: excuse, names, reason, isSilent, startedUs, follows: isPlain ? intake.lastError : undefined };
}

/** What a host needs of the run around it, and tells it. */
export interface RunContext {
  readonly startUnixMs: number;
  readonly crashes: CrashJudge;
  /** Whether the run is a scenario, with an operator. */
  readonly isOperated?: boolean;
  /** Follows a process that begins to use SQLite. */
  readonly sqlite: { watch(host: number, program: Syscalls & Owner): ProcessWatcher };
  /** Returns '' if a program may have what is simulated only in part, and otherwise the caveat to report. */
  readonly fallbacks: { ask(): string };
  /** Fills the settings that the plan has chosen into arguments or variables. */
  withSettings<Texts extends object>(texts: Texts): Texts;
  /** Whether a real server such as PostgreSQL runs on a host. */
  isServer(host: number): boolean;
  /** Whether the run wants to hear of the coverage points in the code of a host's programs. */
  hearsCode(host: number): boolean;
  /** Whether a host runs the adapter of a workload, whose operations all end by their timeouts. */
  isAdapter?(host: number): boolean;
  /** The host to which a name leads now, if it is an alias or a platform balances it over several. */
  route?(name: string): number | undefined;
  print(host: number, line: string): void;
  /** Whether a fault that can keep a host from using the others was in effect at some moment between two times. */
  hadFault(host: number, fromUs: Us, untilUs: Us): boolean;
  /** What was thrown, why, and where. `place` has further arguments of the finding, such as the function. */
  crashed(host: number, unit: Unit, error: string, cause: Cause, site: string, place?: FindingFacts): void;
  /** A program has ended with a code other than 0, and nobody had told it to stop. */
  failed(host: number, unit: Unit, code: number): void;
  refused(host: number, what: string, site: string, remedy?: string, diagnosis?: Diagnosis): void;
  /** A program was given an error for something that is not simulated. */
  unsupported(what: string, site: string, nodeHost?: number): void;
  /** Hears of the errors that firedrill gives a program, including those that it catches. */
  onDenial?: (diagnosis: Diagnosis) => void;
  /** A program has died of an error that firedrill gave it. */
  diedOf(host: number, problem: string, remedy?: string, diagnosis?: Diagnosis): void;
  violated(host: number, name: string, detail: string, site: string): void;
  invoke(host: number, input: unknown): (output: unknown) => void;
}

/** Marks of `sometimes`: one where it was called, one where its fact held. */
export const ASKED = 'asked:';
export const HELD = 'sometimes:';

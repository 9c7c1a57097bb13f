import type { ParamSpec } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { TraceEvent } from '../../sim/events.ts';
import type { StopCause } from '../../sim/host/journal.ts';
import type { Stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import type { StatementData } from '../../sim/trace.ts';
import type { Address, Bound, Closable, FileCall, StreamEnd, StreamEvents } from '../kernel/calls.ts';
import type { ServerData, Stop } from './data.ts';

/**
 * The contract between a run and a real server, such as PostgreSQL. The real process holds the data. Code of ours stands
 * before it on a simulated host, and owns sockets, time and randomness. Every call into the real process is synchronous.
 */

/** One real server behind one host. It is started once and serves any number of runs, one after the other. */
export interface Server {
  /** In lower case, as in `postgresql`. Bundles name it with its version and digest. */
  readonly product: string;
  readonly version: string;
  /** A digest of the schema and the options. */
  readonly digest: string;
  readonly faults: readonly ServerFault[];
  /** Whether disk faults reach it. If they do not, none are generated for its host. */
  readonly usesDisk: boolean;
  /** A sentence about what runs on this server cannot show. Every result repeats it. */
  readonly caveat?: string;
  /** Puts the server back into the state that every run starts from. */
  beginRun(): ServerRun;
  /** Called once, after the first run, which has no faults and is the same in every process. */
  afterFirstRun?(): void;
  /** Ends the real server before this process ends. No run may follow. */
  close?(): void;
}

/** What a database offers so that its migrations can be cached. */
export interface Repeatable<Effect> {
  /** Covers the server and all that it holds before the migration. */
  readonly state: string;
  /** What the migration that has just run has done, as plain data. */
  effect(): Effect;
  /** Does that again. */
  repeat(effect: Effect): void;
}

export interface ServerRun {
  /** Called whenever the simulated host starts: at time 0, and after each crash. */
  start(host: ServerHost): ServerProcess;
}

/** A server from one start of its host to the next crash. */
export interface ServerProcess {
  /** The host has crashed or lost power, or the run is over. Its sockets and timers are already gone. */
  stop(cause: StopCause | 'end-of-run'): void;
  /** A fault without a `point` begins. False means that there is nothing to hit now, and it is tried again later. */
  inject?(kind: string, params: FaultParams): boolean;
  /** A lasting fault is over. */
  heal?(kind: string): void;
  /** Answers a query of `atEnd`. The arguments are the user's, after the name of the host. */
  query(...args: unknown[]): unknown;
  /** Runs a file of starting data, in the part of the server that `place` names. Without this, each line is a query. */
  load?(script: { readonly name: string; readonly text: string }, place?: string): void;
  /** The open connections, for checks and metrics. Looking changes nothing. */
  sessions(): SessionState[];
  /** Its data, for the search for races. A server that has it also calls `ServerHost.stop` while it is steered. */
  readonly data?: ServerData | undefined;
}

export interface SessionState {
  readonly session: number;
  /** The name of the host at the other end. */
  readonly client: string;
  /** The last statement or command, and the user's line that sent it. The line is known only while a run is recorded. */
  readonly statement: string;
  readonly site: string;
  readonly state: 'idle' | 'active' | 'waiting' | 'idle in transaction';
  /** The open transaction: since when in true time, and the user's line that began it. */
  readonly transaction: { readonly sinceUs: Us; readonly site: string } | null;
  /** Locks that outlast a transaction, such as PostgreSQL's session-level advisory locks. */
  readonly locks: readonly string[];
}

export type FaultParams = FaultPlan['params'];

/** A kind of fault that only this server can suffer. It is part of the plan, so it replays and shrinks. */
export interface ServerFault {
  /** `product.what`, as in `postgres.reset-before`. */
  readonly kind: string;
  /** What it does, as a trace says it. */
  readonly words: string;
  /**
   * `instant` and `lasting` faults come at a time, through `ServerProcess.inject`. A fault with a point waits until the
   * server passes that point for the nth time, and `ServerHost.pass` returns it.
   */
  readonly when: 'instant' | 'lasting' | { readonly point: string };
  readonly isMidMessage?: true;
  readonly params?: readonly ParamSpec[];
  /** Generates its parameters. `faultMsMax` is the longest fault that the user wants. */
  draw?(random: Stream, faultMsMax: number): FaultParams;
  /** It is generated only when the user lists it under `faults`. */
  readonly isOptIn?: boolean;
}

/** What the simulated host offers to a server. Callbacks run only while this start of the host lasts. */
export interface ServerHost {
  readonly name: string;
  /** Whether anybody reads {@link note}s. It must not change what the server does. */
  readonly isRecording: boolean;
  /** Whether the run is a scenario, in which an operator logs in and reads the {@link log}. */
  readonly isOperated: boolean;
  log(line: string): void;
  /** True time, for traces only. */
  readonly nowUs: Us;
  monotonicUs(): Us;
  /** The host's wall clock, in microseconds since 1970. Clock faults move it. */
  unixUs(): number;
  /** 32 bits, from the seed. */
  random(): number;
  after(delayUs: Us, action: () => void): Closable;
  listen(port: number, accept: (end: StreamEnd) => StreamEvents): Bound;
  connect(to: Address, events: StreamEvents): StreamEnd;
  /** The address of a host of the system, or null. */
  resolve(name: string): string | null;
  /** The host at the other end of a connection. */
  peerOf(end: StreamEnd): { readonly id: number; readonly name: string };
  fileNow(call: FileCall): unknown;
  fileLater(call: FileCall, done: (result: unknown) => void): void;
  /** Adds a line to the trace. `site` is the user's file and line, or ''. `data` says the same for views. */
  note(text: string, site: string, data?: StatementData | TraceEvent): void;
  /**
   * The server passes a point at which faults may hit, such as "before a statement". `what` puts the occasion into one of
   * a few classes, such as `UPDATE orders`: each class is hit equally often, however rare it is. `end` is the client's
   * connection, because the client may be crashed at this point too. Returns the fault that hits now, if any.
   */
  pass(point: string, what: string, end?: StreamEnd): FaultPlan | undefined;
  /** Whether the run is the one from which faults are aimed, so that it wants to hear of {@link expires}. */
  readonly watchesExpiries: boolean;
  /** At the point that was passed last, a key, a lock or a lease was given so long to live. */
  expires(inUs: Us): void;
  /** Whether the run is a trial of the search for races. That holds from its start to its end. */
  readonly isSteered: boolean;
  /** A session of a steered server stands still, until the search lets it go on. That may be at once. */
  stop(stop: Stop): void;
  /** The server has answered a statement with an error. Those of the run without faults are shown to the user. */
  rejected(error: string): void;
  /** The parameters of a lasting fault while it is in force, also after a restart of the host. */
  inForce(kind: string): FaultParams | undefined;
  /** Whether the faults are over, so that a stop of the host is the last restart of all services. */
  readonly isHealed: boolean;
  /** Ends the run without a verdict, because `what` is not simulated. */
  unsupported(what: string, site: string, remedy?: string): void;
}

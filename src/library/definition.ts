import type { Operation, SequentialModel } from '../histories/sequential-model.ts';

/** The faults that are drawn unless a definition says otherwise. The last four only hit systems of Node programs. */
export const USUAL_FAULTS = [
  'net.partition',
  'net.flap',
  'net.degrade',
  'net.clog',
  'process.crash',
  'process.pause',
  'process.slow-cpu',
  'host.power-loss',
  'host.down',
  'disk.slow',
  'disk.stall',
  'disk.full',
  'clock.step',
  'clock.drift',
  'net.reset',
  'dns.failure',
  'process.terminate',
  'process.stall',
] as const;

/** The faults that the host of a client can suffer: `clientFaults: CLIENT_FAULTS`. */
export const CLIENT_FAULTS = [
  'process.crash',
  'process.terminate',
  'process.pause',
  'process.stall',
  'process.slow-cpu',
  'clock.step',
  'clock.drift',
] as const;

/** Errors of the device, for those who write storage: `faults: [...USUAL_FAULTS, ...DISK_ERRORS]`. */
export const DISK_ERRORS = ['disk.fsync-error', 'disk.write-error', 'disk.short-write', 'disk.read-error'] as const;

/** A kind of fault, as docs/faults.md lists it. */
export type Fault = (typeof USUAL_FAULTS)[number] | (typeof DISK_ERRORS)[number] | ServerFault;

/** A fault that only a real server or an outside API can suffer. The guide to each lists them. */
type ServerFault = `${'postgres' | 'redis' | 'outside'}.${string}`;

/** A fault at a time of your choice. What else it has (which packets, how slow) is drawn from the seed. */
export interface Strike {
  readonly fault: Fault;
  /** A service, or for one of `CLIENT_FAULTS` a client program. */
  readonly host: string;
  readonly atMs: number;
  /** 1,000 unless given. A crash, a reset or a power loss takes no time. For `process.terminate` it is the grace period. */
  readonly forMs?: number;
}

/** Says what is wrong. Failures of one `name` count as the same; the story follows the values in `details`. */
export type Fail = (name: string, details?: Readonly<Record<string, unknown>>) => void;

/** Operations of clients, in the order of their calls. */
export type History<Input = unknown, Output = unknown> = readonly Operation<Input, Output>[];

/** The simulated world as checks see it, from outside and without changing it. */
export interface World {
  /** True time, which no host knows. */
  readonly nowUs: number;
  /** The lines that a host has printed, in all its lives. */
  logs(host: string): string[];
  /** What a file would hold after a power loss, as UTF-8; '' when it would not exist. */
  durable(host: string, file: string): string;
  /** The same as bytes; null when it would not exist. */
  durableBytes(host: string, file: string): Uint8Array | null;
  readonly history: History;
}

/** The world after the services have lost power for the last time and come back. */
export interface Outcome extends World {
  /** Fails the run unless the history is linearizable. The model is `keyValueModel()` unless one is given. */
  check<State, Input, Output>(history: History, model?: SequentialModel<State, Input, Output>): void;
  readonly fail: Fail;
  /** Whether a fault hit this host at any time. */
  touched(host: string): boolean;
  /**
   * Whether a fault was in force, on any host or on the one named, during a request or an operation of `history`. A fault
   * counts for a while after its end: see docs/checks.md.
   */
  touched(
    request: History[number] | { readonly startUs: number; readonly endUs: number | null },
    host?: string,
  ): boolean;
}

/** The contract of a system whose hosts each run a `Part`. Keys are host names: lower-case letters, digits, dots and dashes. */
export interface Definition<Part> {
  /** Its name in plans and reports; `app` unless given. */
  readonly name?: string;
  /** They start first, and faults strike them. */
  readonly services: Readonly<Record<string, Part>>;
  /** They start 100 ms later, do their work and end. */
  readonly clients?: Readonly<Record<string, Part>>;
  /** Clients that start after the last restart of all services, to see what has survived. */
  readonly auditors?: Readonly<Record<string, Part>>;
  /** `USUAL_FAULTS` unless given. Without `host.power-loss` the last restart syncs the disks first. */
  readonly faults?: readonly Fault[];
  /** Faults of every run, beside the drawn ones; with `faults: []` the only ones. A run lasts until they are over. */
  readonly strikes?: readonly Strike[];
  /** The longest fault; 8,000 unless given. Make it longer than your leases and timeouts. */
  readonly faultMsMax?: number;
  /** For how long faults strike at least; 10,000 in a system without clients, else until the clients have ended. */
  readonly durationMs?: number;
  /** Calm after the faults and the clients, before the last restart; 0 unless given. */
  readonly settleMs?: number;
  /** How long clients may still take when the faults have ended; 600,000 unless given. */
  readonly timeoutMs?: number;
  /** Checks a run. It may be async. What it throws (`assert`, `expect`) fails the run. */
  atEnd?(outcome: Outcome): unknown;
}

/** What `defineSystem` and `defineProtocol` return: give it to `explore`, or export it from `firedrill.config.ts`. */
export interface DefinedSystem {
  readonly name: string;
}

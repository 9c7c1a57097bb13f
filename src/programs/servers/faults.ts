import { number } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import type { FaultParams, ServerFault } from './server.ts';

/** The parameter of a fault that slows a server down. */
export const DELAY = {
  params: [number('ms', 1, 1_000_000_000, 1_000)],
  /** Every order of magnitude is equally likely, because the program's timeouts are not known. */
  draw(random: Stream, faultMsMax: number) {
    const ceilingMs = Math.ceil(faultMsMax / (1 << random.int(0, 7)));
    return { ms: random.int(Math.ceil(ceilingMs / 2), ceilingMs) };
  },
};

/** How often a host passed a point with one class of occasions. `peer` is the host of the first such client, or -1. */
export interface Passage {
  readonly host: number;
  readonly point: string;
  readonly what: string;
  readonly peer: number;
  count: number;
  /** When it passed, the first times. */
  readonly timesUs: Us[];
  /** At its nth passing, a key, lock or lease was given so long to live. Only the first run reports these. */
  readonly expiries: { readonly nth: number; readonly atUs: Us; readonly inUs: Us }[];
}

export interface PassageListener {
  passes(host: number, point: string, what: string, peer: number): void;
  rejects(host: number, error: string): void;
}

/** A host that can suffer server faults. */
export interface FaultTarget {
  readonly faults: readonly ServerFault[];
  /** False when the server is down or has nothing to hit. */
  inject(kind: string, params: FaultParams): boolean;
  heal(kind: string): void;
}

/** The faults of all servers in one run, as the servers see them. */
export interface ServerFaults {
  /** By host. */
  readonly targets: Map<number, FaultTarget>;
  /** Hears of each point that a server passes, and of each error with which it answers a statement. */
  listener: PassageListener | undefined;
  readonly isBaseline: boolean;
  readonly isOver: boolean;
  /** See `ServerHost.pass`. With `groups`, a fault may also name one of those wider classes, and counts as a fault of `peer`. */
  pass(host: number, point: string, what: string, peer: number, groups?: readonly string[]): FaultPlan | undefined;
  /** Whether the fault with this label waits for a further occasion. */
  isArmed(label: string): boolean;
  /** See `ServerHost.expires`. */
  expires(inUs: Us): void;
  inForce(host: number, kind: string): FaultParams | undefined;
}

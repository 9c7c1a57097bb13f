import type { Report, Property as RunProperty } from '../../../engine/property.ts';
import type { Ledger } from '../../../sim/ledger.ts';
import type { Us } from '../../../sim/time.ts';
import type { VsrMessage } from '../message.ts';
import type { ClientObserver, ReplicaObservation, VsrObserver } from '../observe.ts';

/** A message that a handler has sent. It leaves the host when the handler has ended. */
export interface Unsent {
  readonly to: number;
  readonly message: VsrMessage;
}

/**
 * What a property may look at besides what it is told: durable bytes (never the memory of a process), the ledger of
 * injected damage, true time, and which replicas exist.
 */
export interface GroundTruth {
  nowUs(): Us;
  /** Hosts that run the server: voters first, then standbys. */
  readonly replicaCount: number;
  /** How many of them vote as the cluster begins; all where it is not given. */
  readonly voterCount?: number;
  readonly ledger: Ledger;
  readonly journalSlots: number;
  readonly slotBytes: number;
  /**
   * Bytes that would survive a power loss of the host at this moment; null where a sector is unreadable or absent. They
   * may be written to `into`, of that length, where it is given.
   */
  peekDurable(
    replica: number,
    file: string,
    offsetBytes: number,
    lengthBytes: number,
    into?: Uint8Array,
  ): Uint8Array | null;
  /** Op of the checkpoint that a power loss at this moment would leave whole; not given: what replicas announce counts. */
  checkpointOn?(replica: number): number;
  /** The file of the checkpoint that the superblock on the disk names; null without one. */
  checkpointFileOn?(replica: number): string | null;
  /** Write version of a sector's durable content, for memoisation. */
  durableVersion(replica: number, file: string, offsetBytes: number): number;
  /** Whether the host's process runs at this moment. */
  isUp(replica: number): boolean;
  /** What the running handler of a replica has sent; not given: the rules for replicas are not checked. */
  unsentBy?(replica: number): readonly Unsent[];
  /** Whether the disk has refused a request to this life of the replica; not given: nobody can say. */
  diskRefused?(replica: number, incarnation: number): boolean;
}

export type { Report };

/**
 * A property: an observer that is told what happened and reports what must not. Every hook is optional; each must cost
 * O(1) amortised, and keep a bounded window of state.
 */
export interface Property extends RunProperty, Partial<VsrObserver>, Partial<ClientObserver> {
  /** A message left a host (also one that the network then drops). */
  onSend?(from: number, to: number, message: VsrMessage): void;
  /** The answer to a ping reached its host. */
  onPong?(from: number, to: number, message: VsrMessage): void;
  /** Sampled after an event on the replica's host, when a field changed since the last sample. */
  onState?(now: ReplicaObservation): void;
  /** The process of a replica stopped; `cause` as the machine names it, `own-exit` when it ended by its own wish. */
  onStop?(replica: number, incarnation: number, cause: string): void;
  onStart?(replica: number, incarnation: number): void;
  /**
   * Acknowledged ops above `op` are lost with a recorded approval (R16): what they left behind is judged no more. Of the
   * replicas only `keepers` go on; the others may still hold lost ops.
   */
  onDeclaredLoss?(op: number, keepers: readonly number[]): void;
}

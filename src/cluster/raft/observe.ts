import type { Entry, Membership, Position } from './entry.ts';

/** A log as the properties may read it. */
export interface LogView {
  readonly base: Position;
  readonly entries: readonly Entry[];
  readonly membership: Membership;
}

/** What a server lets the properties know. They never answer. */
export interface RaftObserver {
  /** The log is replaced as a whole: read from the disk, or by a snapshot. */
  onLog(host: number, log: LogView): void;
  /** The vote leaves the host; one for itself, with the request for the others'. */
  onVote(host: number, term: number, candidate: number): void;
  /** It raises its term to run for it; `isAsked`: by the leader. */
  onCandidate(host: number, isAsked: boolean): void;
  onLeader(host: number, term: number, log: LogView): void;
  onResign(host: number): void;
  /** `log` ends with the new entry. */
  onAppend(host: number, log: LogView): void;
  /** Told by the storage itself, when the sync has returned. */
  onSynced(host: number, entries: readonly Entry[]): void;
  onCut(host: number, fromIndex: number): void;
  /** It hands an entry to its state machine, being in `term`. */
  onCommit(host: number, term: number, entry: Entry, log: LogView): void;
}

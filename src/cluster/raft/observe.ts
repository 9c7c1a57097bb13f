import type { Entry, Membership, Position } from './entry.ts';

/** A log as the properties may read it. */
export interface LogView {
  readonly base: Position;
  readonly entries: readonly Entry[];
  readonly membership: Membership;
}

/** A message as the properties may read it; `messages.ts` says what the fields mean for each kind. */
export interface Sent {
  readonly kind: string;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly ok: boolean;
  readonly round: number;
  readonly hint: number;
}

/** What a server lets the properties know. They never answer. */
export interface RaftObserver {
  /** With what it has read from its disk. */
  onStart(host: number, term: number, log: LogView): void;
  /** A leader's snapshot has replaced the log. */
  onInstall(host: number, term: number, log: LogView): void;
  onSend(host: number, to: number, message: Sent): void;
  /** Returns a number by which the confirmation names the read. */
  onReadBegin(): number;
  onReadConfirm(host: number, term: number, read: number, log: LogView): void;
  /** The vote leaves the host; one for itself, with the request for the others'. */
  onVote(host: number, term: number, candidate: number): void;
  /** It raises its term to run for it; `isAsked`: by the leader. */
  onCandidate(host: number, isAsked: boolean, log: LogView): void;
  onLeader(host: number, term: number, log: LogView): void;
  onResign(host: number): void;
  /** `log` ends with the new entry. */
  onAppend(host: number, log: LogView): void;
  /** Told by the storage itself, when the sync has returned. */
  onSynced(host: number, entries: readonly Entry[]): void;
  onTermSynced(host: number, term: number): void;
  /** The entries from the index of `by` on are about to go. */
  onCut(host: number, term: number, by: Entry): void;
  /** It hands an entry to its state machine, being in `term`. */
  onCommit(host: number, term: number, entry: Entry, log: LogView): void;
}

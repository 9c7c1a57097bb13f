import type { Host } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import type { Entry, Membership, Position, Snapshot } from './entry.ts';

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
  /** null where nobody checks the steps. */
  readonly steps: StepObserver | null;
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

export interface Received extends Sent {
  readonly commit: number;
  readonly diskId: number;
  readonly entries: readonly Entry[];
}

/** A server as the properties may read it between two of its steps. */
export interface ServerView {
  readonly host: Pick<Host, 'id' | 'monotonicUs' | 'isArmed'>;
  readonly options: { readonly electionTimeoutUs: Us; readonly trailingLogs: number };
  readonly role: string;
  readonly term: number;
  readonly votedFor: number;
  readonly leader: number;
  readonly commitIndex: number;
  readonly diskId: number;
  readonly log: LogView;
  readonly snapshot: Snapshot | null;
}

/** What the product around a server lets the properties know of each input, so that they can check the response. */
export interface StepObserver {
  onStart(server: ServerView): void;
  onReceive(server: ServerView, from: number, message: Received): void;
  /** `isSynced`: nothing is on its way to the disk. `waiting`: writes and reads of clients that it has not answered. */
  onHandled(server: ServerView, isSynced: boolean, waiting: number): void;
  onTimeout(server: ServerView): void;
  onRead(server: ServerView): void;
  onReadEnd(server: ServerView): void;
  onHandOver(server: ServerView, to: number): void;
  /** The product has made a snapshot up to `index` durable, and has told the server. */
  onSnapshot(server: ServerView, index: number): void;
}

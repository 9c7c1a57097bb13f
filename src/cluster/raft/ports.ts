import type { Host } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import type { Entry, Payload, Position, Snapshot } from './entry.ts';
import type { RaftObserver } from './observe.ts';

/** Timers from `end` on are the product's. */
export const RAFT_TIMER = { election: 0, heartbeat: 1, end: 2 } as const;

/** The rules of the protocol that a planted bug can take away (R27). */
export type Safeguard =
  | 'pre-vote'
  | 'one-vote-a-term'
  | 'vote-needs-log'
  | 'term-before-length'
  | 'votes-of-majority'
  | 'candidate-tries-again'
  | 'own-term-commits'
  | 'voters-commit'
  | 'leader-counts-synced'
  | 'cut-reverts-membership'
  | 'previous-term-checked'
  | 'cut-on-conflict-only'
  | 'commit-within-match'
  | 'old-leader-refused'
  | 'leader-keeps-entries'
  | 'lost-append-resent'
  | 'own-term-before-change'
  | 'one-change-at-a-time'
  | 'own-term-before-read'
  | 'majority-before-read'
  | 'stalled-leader-resigns'
  | 'demoted-leader-follows';

/** Stable storage. Changes become durable in the order in which they were asked for. */
export interface Storage<Command extends Payload> {
  saveVote(term: number, votedFor: number): void;
  /** Replaces whatever stood at their indexes, and behind them. */
  append(entries: readonly Entry<Command>[]): void;
  saveSnapshot(snapshot: Snapshot): void;
  replaceLog(base: Position, entries: readonly Entry<Command>[]): void;
  /** Calls back when all that was asked for so far is durable: at once, if it is. */
  whenDurable(done: () => void): void;
  /** Whether an entry can be read back, to be sent to a follower. */
  canRead(index: number): boolean;
}

/** What a server has found in its storage. */
export interface Recovered<Command extends Payload> {
  readonly term: number;
  readonly votedFor: number;
  /** Tells this data directory from earlier ones of the host. */
  readonly diskId: number;
  readonly snapshot: Snapshot | null;
  readonly base: Position;
  readonly entries: readonly Entry<Command>[];
}

/** The product above the protocol. It starts with the state of the recovered snapshot. */
export interface StateMachine<Command extends Payload> {
  /** Every committed entry, in order. */
  apply(entry: Entry<Command>): void;
  restore(snapshot: Snapshot): void;
  /** What it proposed and was not applied may yet be committed by another leader, or never. */
  onResign(): void;
}

export interface RaftOptions {
  /** Each wait is drawn between once and twice that long, as in HashiCorp Raft. */
  readonly electionTimeoutUs: Us;
  readonly heartbeatUs: Us;
  /** A leader that has not heard from a majority for so long resigns. Reads never rely on it. */
  readonly leaseUs: Us;
  readonly appendEntriesMax: number;
  /** Entries that compaction leaves, so that a follower which is a little behind needs no snapshot. */
  readonly trailingLogs: number;
  readonly chunkBytes: number;
}

/** All that a server is given. */
export interface Ports<Command extends Payload> {
  readonly host: Host;
  readonly options: RaftOptions;
  readonly storage: Storage<Command>;
  readonly machine: StateMachine<Command>;
  readonly observer: RaftObserver;
  /** Asked where a safeguard is about to act. */
  readonly guards: { waives(safeguard: Safeguard): boolean };
}

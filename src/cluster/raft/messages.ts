import type { Message } from '../../sim/api.ts';
import type { Entry, Payload, Snapshot } from './entry.ts';

/** Tags from here on are free for the product. */
export const RAFT_TAGS_END = 16;
const HEADER_BYTES = 64;

/** What the fields of a message mean for each kind. */
export const TAG = {
  /** `index`, `logTerm`: the candidate's last entry. `term` is the one it would run for, `round` its attempt. */
  preVote: 1,
  preVoteReply: 2,
  /** `ok`: the leader has asked for this election. */
  vote: 3,
  voteReply: 4,
  /** `index`, `logTerm`: the entry before `entries`. */
  append: 5,
  /** Accepted: the logs match up to `index`. Refused: `index` as asked; `logTerm` begins at `hint` in the follower's log. */
  appendReply: 6,
  /** `index`, `logTerm`: the last entry that the follower has acknowledged. */
  heartbeat: 7,
  heartbeatReply: 8,
  /** `chunk` holds the snapshot's bytes from `hint` on; `ok`: the last ones, which an `appendReply` answers. */
  snapshot: 9,
  /** `hint`: how many bytes the follower has. */
  snapshotReply: 10,
  timeoutNow: 11,
} as const;

const KINDS = [
  '',
  'pre-vote',
  'pre-vote-reply',
  'request-vote',
  'vote-reply',
  'append-entries',
  'append-reply',
  'heartbeat',
  'heartbeat-reply',
  'install-snapshot',
  'snapshot-reply',
  'timeout-now',
] as const;

const NO_ENTRIES: readonly never[] = [];

/** One shape for all kinds. What the constructor does not take is set before it is sent. */
export class RaftMessage<Command extends Payload = Payload> implements Message {
  readonly kind: string;
  readonly tag: number;
  readonly id0: number;
  id1: number;
  digest: number;
  sizeBytes = HEADER_BYTES;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly ok: boolean;
  round = 0;
  hint = 0;
  commit = 0;
  /** Of the sender's data directory. */
  diskId = 0;
  entries: readonly Entry<Command>[] = NO_ENTRIES;
  chunk: Snapshot | null = null;

  constructor(tag: number, term: number, index: number, logTerm: number, ok: boolean) {
    this.kind = KINDS[tag]!;
    this.tag = tag;
    this.id0 = term;
    this.id1 = index;
    this.digest = (Math.imul(index, 0x1_0001) + logTerm * 2 + (ok ? 1 : 0)) | 0;
    this.term = term;
    this.index = index;
    this.logTerm = logTerm;
    this.ok = ok;
  }

  inRound(round: number): this {
    this.round = round;
    this.id1 = round;
    return this.digesting(round);
  }

  hinting(hint: number): this {
    this.hint = hint;
    return this.digesting(hint);
  }

  committing(commit: number): this {
    this.commit = commit;
    return this.digesting(commit);
  }

  withEntries(entries: readonly Entry<Command>[]): this {
    this.entries = entries;
    for (const { term, command } of entries) {
      this.sizeBytes += 16 + (command?.sizeBytes ?? 0);
      this.digesting(command?.digest ?? term);
    }
    return this;
  }

  withChunk(chunk: Snapshot): this {
    this.chunk = chunk;
    this.sizeBytes += chunk.bytes.length;
    return this.digesting(chunk.bytes.length);
  }

  describe(): string {
    const { kind, term, index, entries, commit, round } = this;
    const parts = [
      `${kind} term=${term}`,
      index > 0 && `index=${index}`,
      entries.length > 0 && `entries=${entries.length}`,
      commit > 0 && `commit=${commit}`,
      round > 0 && `round=${round}`,
      kind.endsWith('-reply') && (this.ok ? 'ok' : 'refused'),
    ];
    return parts.filter((part) => part !== false).join(' ');
  }

  private digesting(word: number): this {
    this.digest = (Math.imul(this.digest, 31) + word) | 0;
    return this;
  }
}

import type { Us } from '../../sim/time.ts';
import type { Payload, Snapshot } from './entry.ts';
import { RaftMessage, TAG } from './messages.ts';
import type { RaftState } from './state.ts';

/** HashiCorp Raft's MaxRPCsInFlight. */
const IN_FLIGHT_MAX = 2;

/**
 * A leader's replication to one other server (paper §5.3). It probes with one message at a time until the logs are known
 * to match, and pipelines from then on (dissertation §10.2.2).
 */
export class Peer<Command extends Payload> {
  readonly id: number;
  /** The newest data directory of that host which has answered. */
  readonly diskId: number;
  matchIndex = 0;
  /** When it last answered, and the newest round of heartbeats that it has. */
  contactUs: Us;
  round = 0;
  private readonly state: RaftState<Command>;
  private nextIndex: number;
  private isProbing = true;
  /** The last index of each message that waits for its answer. */
  private inFlight: number[] = [];
  private sentUs: Us = 0;
  private sending: { readonly snapshot: Snapshot; offsetBytes: number } | null = null;

  constructor(state: RaftState<Command>, id: number, diskId: number) {
    this.state = state;
    this.id = id;
    this.diskId = diskId;
    this.nextIndex = state.log.lastIndex;
    this.contactUs = state.host.monotonicUs();
  }

  heartbeat(round: number): void {
    const { log, term, commitIndex } = this.state;
    const index = this.matchIndex < log.base.index ? 0 : this.matchIndex;
    const heartbeat = new RaftMessage(TAG.heartbeat, term, index, Math.max(0, log.termAt(index)), false);
    this.state.send(this.id, heartbeat.inRound(round).committing(commitIndex));
  }

  replicate(): void {
    const { host, log, term, commitIndex, options, ports } = this.state;
    while (this.nextIndex <= log.lastIndex && this.inFlight.length < (this.isProbing ? 1 : IN_FLIGHT_MAX)) {
      const previous = this.nextIndex - 1;
      this.sentUs = host.monotonicUs();
      if (previous < log.base.index) {
        this.sendChunk();
        return;
      }
      const entries = log.slice(this.nextIndex, host.may('smallest-append', previous) ? 1 : options.appendEntriesMax);
      const last = previous + entries.length;
      if (!ports.storage.canRead(last)) return;
      const append = new RaftMessage<Command>(TAG.append, term, previous, log.termAt(previous), false);
      this.state.send(this.id, append.withEntries(entries).committing(commitIndex));
      if (this.inFlight.push(last) > 1) host.reached('append-pipelined');
      if (!this.isProbing) this.nextIndex = last + 1;
    }
  }

  /** A transfer that has begun keeps its snapshot, or a leader that compacts often would never end one. */
  private sendChunk(): void {
    const { term, options, snapshot: newest } = this.state;
    if (this.sending === null || this.sending.offsetBytes === 0) this.sending = { snapshot: newest!, offsetBytes: 0 };
    const { snapshot, offsetBytes } = this.sending;
    const endBytes = offsetBytes + options.chunkBytes;
    const chunk = { ...snapshot, bytes: snapshot.bytes.subarray(offsetBytes, endBytes) };
    const message = new RaftMessage(
      TAG.snapshot,
      term,
      snapshot.index,
      snapshot.term,
      endBytes >= snapshot.bytes.length,
    );
    this.state.send(this.id, message.hinting(offsetBytes).withChunk(chunk));
    this.isProbing = true;
    this.inFlight = [snapshot.index];
  }

  onSnapshotReply({ index, hint }: RaftMessage): void {
    if (this.sending?.snapshot.index !== index || this.sending.offsetBytes === hint) return;
    this.sending.offsetBytes = hint;
    this.probe(this.nextIndex);
  }

  onAccepted(index: number): void {
    if (index <= this.matchIndex) return;
    this.matchIndex = index;
    if (this.isProbing) this.inFlight = [];
    while (this.inFlight.length > 0 && this.inFlight[0]! <= index) this.inFlight.shift();
    this.nextIndex = Math.max(this.nextIndex, index + 1);
    this.isProbing = false;
    this.sending = null;
  }

  onRefused({ index, logTerm, hint }: RaftMessage): void {
    const { log } = this.state;
    const isOutdated = this.isProbing ? index !== this.nextIndex - 1 : index <= this.matchIndex;
    if (isOutdated) return;
    // Where this log has entries of the follower's term, too, the two agree up to the last of them.
    let next = hint;
    while (logTerm >= 0 && next < index && log.termAt(next) === logTerm) next++;
    this.probe(Math.max(this.matchIndex + 1, next));
  }

  /** A peer that answers heartbeats and not its entries has not got them. One that is silent is sent nothing more. */
  onHeartbeatReply({ ok, round }: RaftMessage): void {
    const { state } = this;
    const { host, options, log } = state;
    this.round = Math.max(this.round, round);
    if (!ok) {
      host.reached('follower-forgot');
      this.matchIndex = 0;
      this.probe(log.lastIndex);
    } else if (this.inFlight.length > 0 && host.monotonicUs() - this.sentUs > options.heartbeatUs) {
      if (state.waives('lost-append-resent')) return;
      host.reached('append-resent');
      this.probe(this.isProbing ? this.nextIndex : this.matchIndex + 1);
    }
  }

  private probe(nextIndex: number): void {
    this.isProbing = true;
    this.inFlight = [];
    this.nextIndex = nextIndex;
    this.replicate();
  }
}

import type { Report } from '../../../engine/property.ts';
import type { Us } from '../../../sim/time.ts';
import type { Membership } from '../entry.ts';
import type { Received, Sent, ServerView } from '../observe.ts';
import { lastIndexOf, NO_ONE, termAt, votesIn } from './views.ts';

/** Election timeouts without a majority after which a leader must have resigned (dissertation §6.2). Its lease is half of one. */
const ALONE_MAX = 2;
/** The same for a leader whose disk makes no progress while the others commit. It waits for two. */
const STALLED_MAX = 3;

/** What the newest data directory of a follower has told this leader. */
interface Heard {
  readonly diskId: number;
  atUs: Us;
  round: number;
  index: number;
  /** The membership under which the leader has had to note that index; null where it may have forgotten it. */
  membership: Membership | null;
}

const isMember = ({ voters, nonVoters }: Membership, host: number): boolean =>
  voters.includes(host) || nonVoters.includes(host);

/** The duties of one leader in one term, by the messages that it has sent and got. */
export class Reign {
  readonly term: number;
  private readonly server: ServerView;
  private readonly report: Report;
  private readonly heard: (Heard | undefined)[] = [];
  /** The membership at the last look, and since when it has been that. New members get time to answer. */
  private membership: Membership;
  private sinceUs: Us;
  private round = 0;
  /** For each read that waits, the last round of heartbeats before it. */
  private readonly reads: number[] = [];
  private successor = NO_ONE;
  private handedUs: Us = 0;
  private handedAtIndex = 0;
  private urgedUs: Us = -1;
  /** How far its own disk has come, and since when the others have been committing beyond that. */
  private syncedIndex: number;
  private stalledUs: Us = Infinity;
  /** The same, by syncs of this term only. An earlier one may be of entries that were cut since. */
  private ownIndex = 0;

  constructor(server: ServerView, syncedIndex: number, report: Report) {
    this.syncedIndex = syncedIndex;
    this.server = server;
    this.report = report;
    this.term = server.term;
    this.membership = server.log.membership;
    this.sinceUs = server.host.monotonicUs();
  }

  onRead(): void {
    this.reads.push(this.round);
  }

  onReadEnd(): void {
    this.reads.shift();
  }

  onHandOver(to: number): void {
    const { host, log } = this.server;
    if (to === host.id || !log.membership.voters.includes(to)) this.fail('handed-over-to-no-successor');
    this.successor = to;
    this.handedUs = host.monotonicUs();
    this.handedAtIndex = lastIndexOf(log);
    const heard = this.heard[to];
    if (heard !== undefined) this.checkUrged(heard.diskId, heard.index);
  }

  onSynced(index: number): void {
    this.syncedIndex = index;
    this.ownIndex = index;
    this.stalledUs = Infinity;
  }

  onSend(to: number, { kind, round, index }: Sent): void {
    const heard = this.heard[to];
    if (kind === 'heartbeat') this.round = round;
    else if (kind === 'append-entries') {
      // Each such message is answered, so a leader that sends them may never come to rest.
      if (heard?.membership === this.server.log.membership && index < heard.index) this.fail('sent-what-is-held');
      if (index >= lastIndexOf(this.server.log)) this.fail('sent-what-is-held');
    } else if (kind === 'timeout-now') {
      this.urgedUs = this.server.host.monotonicUs();
      // A successor that lacks an entry deposes this leader, and cannot win.
      if ((heard?.index ?? 0) < lastIndexOf(this.server.log)) this.fail('successor-is-behind');
    }
  }

  /** Before the leader handles a reply of its term. */
  onReply(from: number, { kind, ok, index, round, diskId }: Received): void {
    const { host, log } = this.server;
    // A leader forgets a server that it has removed, also its data directory.
    for (const other of this.heard.keys()) if (!isMember(log.membership, other)) this.heard[other] = undefined;
    if (!isMember(log.membership, from)) return;
    const known = this.heard[from];
    if (known !== undefined && diskId < known.diskId) return;
    const heard = known?.diskId === diskId ? known : { diskId, atUs: 0, round: 0, index: 0, membership: null };
    this.heard[from] = heard;
    heard.atUs = host.monotonicUs();
    // The first reply from a new directory only tells the leader to begin anew, so the leader owes nothing to it.
    if (kind === 'heartbeat-reply') {
      if (this.isSettled() && heard === known) heard.round = Math.max(heard.round, round);
      if (!ok) heard.membership = null;
    } else if (kind === 'append-reply' && ok && index >= heard.index) {
      heard.index = index;
      heard.membership = heard === known ? log.membership : null;
    }
  }

  afterReply(from: number, { kind, ok, index, diskId }: Received): void {
    if (kind === 'append-reply' && ok && from === this.successor) this.checkUrged(diskId, index);
    if (kind === 'append-reply' && ok && index > this.server.commitIndex) this.checkCommitted(from, index);
    if (kind !== 'heartbeat-reply' || !this.isSettled()) return;
    const [oldest] = this.reads;
    const { log, commitIndex } = this.server;
    if (oldest === undefined || termAt(log, commitIndex) !== this.term) return;
    if (this.isMajority((each) => each.round > oldest)) this.fail('read-left-waiting');
  }

  /** A read does not wait for the next tick: its round of heartbeats begins at once (dissertation §6.4). */
  beforeTick(): void {
    if (this.reads[0] === this.round && this.server.log.membership.voters.length > 1) this.fail('read-not-begun');
  }

  onTick(): void {
    const { host, options, log, commitIndex } = this.server;
    const nowUs = host.monotonicUs();
    const dueUs = nowUs - ALONE_MAX * options.electionTimeoutUs;
    if (this.isHandingOver() && lastIndexOf(log) > this.handedAtIndex) this.fail('appends-during-hand-over');
    this.stalledUs = commitIndex > this.syncedIndex ? Math.min(this.stalledUs, nowUs) : Infinity;
    if (nowUs - this.stalledUs > STALLED_MAX * options.electionTimeoutUs) this.fail('leads-without-disk');
    if (!this.isSettled() || this.sinceUs > dueUs) return;
    if (!this.isMajority(({ atUs }) => atUs > dueUs)) this.fail('leads-without-majority');
    if (log.membership.voters.includes(host.id)) return;
    const isChanging = log.entries.some(({ index, membership }) => membership !== null && index > commitIndex);
    if (!isChanging) this.fail('leads-without-vote');
  }

  /** An entry of its own term that a majority holds is committed at once (paper §5.3). */
  private checkCommitted(from: number, index: number): void {
    const { log } = this.server;
    if (this.heard[from]?.membership !== log.membership || termAt(log, index) !== this.term || !this.isSettled())
      return;
    const holds = (heard: Heard): boolean => heard.membership === log.membership && heard.index >= index;
    if (this.isMajority(holds, this.ownIndex >= index)) this.fail('commit-withheld');
  }

  private checkUrged(diskId: number, index: number): void {
    const { log } = this.server;
    const isReady = index === lastIndexOf(log) && votesIn(log.membership, this.successor, diskId);
    const isNoted = this.heard[this.successor]?.membership === log.membership;
    if (isReady && isNoted && this.isHandingOver() && this.urgedUs < this.handedUs) this.fail('hand-over-not-made');
  }

  private isHandingOver(): boolean {
    const { host, options } = this.server;
    return this.successor !== NO_ONE && host.monotonicUs() - this.handedUs < options.electionTimeoutUs;
  }

  /** A leader may forget what it has heard of a server that left and came back. */
  private isSettled(): boolean {
    const { host, log } = this.server;
    if (log.membership === this.membership) return true;
    this.membership = log.membership;
    this.sinceUs = host.monotonicUs();
    for (const heard of this.heard) if (heard !== undefined) heard.round = 0;
    return false;
  }

  private isMajority(agrees: (heard: Heard) => boolean, agreesItself = true): boolean {
    const { membership, server } = this;
    let count = 0;
    for (const voter of membership.voters) {
      const heard = this.heard[voter];
      if (voter === server.host.id ? agreesItself : heard && votesIn(membership, voter, heard.diskId) && agrees(heard))
        count++;
    }
    return count * 2 > membership.voters.length;
  }

  private fail(site: string): void {
    this.report('INV-AVAIL', site, { replica: this.server.host.id, term: this.term });
  }
}

import type { Report } from '../../../engine/property.ts';
import { markErrorsOf } from '../../../sim/own-errors.ts';
import type { Us } from '../../../sim/time.ts';
import type { Received, Sent, ServerView, StepObserver } from '../observe.ts';
import { Reign } from './reign.ts';
import { holds, lastIndexOf, membershipsOf, NO_ONE, termAt, votesIn } from './views.ts';

/** The numbers of a server's two timers. */
const [ELECTION_TIMER, HEARTBEAT_TIMER] = [0, 1] as const;

/** One process of a server. */
class Life {
  /** The input that it is handling, or null for a timer, and its state before. */
  input: Received | null = null;
  from = NO_ONE;
  term = 0;
  role = '';
  votedFor = NO_ONE;
  /** Whether its log matched the leader's message, or was no newer than the candidate's. */
  fits = false;
  isLoyal = false;
  /** Requests that have not been answered yet. */
  owed = 0;
  hasAnswered = false;
  /** When it last heard from the leader of its term, or gave a vote. */
  contactUs: Us = -Infinity;
  syncedIndex = 0;
  reign: Reign | null = null;
}

/** What a server had when nothing was on its way to the disk. */
interface Synced {
  term: number;
  votedFor: number;
  baseIndex: number;
}

/**
 * The rules for servers (paper, figure 2; dissertation §3.10, §4.2, §9.6), checked at each step of each server. A cluster
 * often makes up for one server's mistake, and the other properties then see nothing until a second thing goes wrong.
 */
export class ServerRules implements StepObserver {
  private readonly report: Report;
  private readonly leaderOf: (term: number) => number | undefined;
  private readonly lives: Life[] = [];
  private readonly synced: (Synced | undefined)[] = [];

  constructor(report: Report, leaderOf: ServerRules['leaderOf']) {
    this.report = report;
    this.leaderOf = leaderOf;
  }

  /** Its data was deleted or damaged. */
  forget(host: number): void {
    this.synced[host] = undefined;
  }

  onStart({ host: { id: replica }, term, votedFor, log }: ServerView): void {
    const synced = this.synced[replica];
    this.lives[replica] = new Life();
    if (synced === undefined) return;
    if (term === synced.term && synced.votedFor !== NO_ONE && votedFor !== synced.votedFor)
      this.report('INV-PROMISE', 'vote-forgotten', { replica, term });
    if (log.base.index < synced.baseIndex) this.report('INV-PROMISE', 'compacted-entry-returned', { replica });
  }

  onReceive(server: ServerView, from: number, message: Received): void {
    const life = this.begin(server, message);
    const { kind, term, index, logTerm } = message;
    const { log, role, leader } = server;
    life.from = from;
    if (role === 'shutdown') return;
    if (kind === 'pre-vote' || kind === 'request-vote') {
      const last = lastIndexOf(log);
      life.fits = (logTerm - (termAt(log, last) ?? 0) || index - last) >= 0;
      life.isLoyal = leader !== NO_ONE && leader !== from && !message.ok;
      if (kind === 'pre-vote' || !(life.isLoyal || (role === 'leader' && term <= server.term))) life.owed++;
    } else if (isOfLeader(kind) && (kind !== 'timeout-now' || term < server.term)) {
      life.fits = holds(log, index, logTerm);
      life.owed++;
    } else if (term === server.term && isToLeader(kind)) life.reign?.onReply(from, message);
  }

  onTimeout(server: ServerView): void {
    this.begin(server, null).reign?.beforeTick();
  }

  onSynced(host: number, index: number): void {
    const life = this.lives[host];
    if (life === undefined) return;
    life.syncedIndex = index;
    life.reign?.onSynced(index);
  }

  onSend(replica: number, to: number, message: Sent): void {
    const life = this.lives[replica];
    const { kind, term, ok } = message;
    if (life === undefined) return;
    if (isOfLeader(kind)) {
      if (this.leaderOf(term) !== replica) this.report('INV-ELECT', 'led-without-election', { replica, term });
      life.reign?.onSend(to, message);
    } else if (kind !== 'pre-vote' && kind !== 'request-vote') {
      life.owed = Math.max(0, life.owed - 1);
      life.hasAnswered = true;
    }
    if (kind === 'pre-vote-reply' && life.input !== null) this.checkPreVote(replica, life, life.input, ok);
  }

  onHandled(server: ServerView, isSynced: boolean, waiting: number): void {
    const { host, role, term, leader } = server;
    const life = this.lives[host.id]!;
    const replica = host.id;
    this.noteReign(server, life);
    if (life.input === null) this.afterTimeout(server, life);
    else this.afterMessage(server, life, life.input);
    if (leader !== NO_ONE && this.leaderOf(term) !== leader) this.fail('follows-wrong-leader', replica, term);
    if (role !== 'leader' && waiting > 0) this.fail('clients-left-waiting', replica, term);
    if (role !== 'shutdown' && !host.isArmed(role === 'leader' ? HEARTBEAT_TIMER : ELECTION_TIMER))
      this.fail('no-timer-pending', replica, term);
    if (life.role === 'shutdown' && life.input !== null && (role !== 'shutdown' || term !== life.term))
      this.report('INV-MEMBERS', 'acts-after-shutdown', { replica, term });
    if (!isSynced) return;
    if (life.owed > 0) this.fail('request-unanswered', replica, term);
    life.owed = 0;
    const synced = (this.synced[replica] ??= { term, votedFor: NO_ONE, baseIndex: 0 });
    synced.term = term;
    synced.votedFor = server.votedFor;
    synced.baseIndex = server.log.base.index;
  }

  onRead(server: ServerView): void {
    const life = this.lives[server.host.id];
    if (life !== undefined) this.noteReign(server, life)?.onRead();
  }

  onReadEnd({ host }: ServerView): void {
    this.lives[host.id]?.reign?.onReadEnd();
  }

  onHandOver({ host }: ServerView, to: number): void {
    this.lives[host.id]?.reign?.onHandOver(to);
  }

  /** Otherwise the log grows for ever, or a follower that needs the compacted entries gets no snapshot. */
  onSnapshot({ host, log, options, snapshot, term }: ServerView, index: number): void {
    const isKept = (snapshot?.index ?? 0) >= Math.max(index, log.base.index);
    const isNewest = snapshot?.index === index;
    if (!isKept || (isNewest && log.base.index < index && log.entries.length > options.trailingLogs))
      this.fail('log-not-compacted', host.id, term);
  }

  /** A single voter becomes leader when its vote is synced, which is none of the steps that are checked. */
  private noteReign(server: ServerView, life: Life): Reign | null {
    if (server.role !== 'leader') life.reign = null;
    else if (life.reign?.term !== server.term) life.reign = new Reign(server, life.syncedIndex, this.report);
    return life.reign;
  }

  private begin(server: ServerView, input: Received | null): Life {
    const { host, term, role, votedFor } = server;
    const life = this.lives[host.id]!;
    this.noteReign(server, life);
    life.input = input;
    life.hasAnswered = false;
    life.term = term;
    life.role = role;
    life.votedFor = votedFor;
    return life;
  }

  private checkPreVote(replica: number, life: Life, { term }: Received, isGranted: boolean): void {
    if (isGranted && (life.isLoyal || !life.fits)) this.fail('pre-vote-granted-wrongly', replica, term);
    if (!isGranted && !life.isLoyal && life.fits && term > life.term) this.fail('pre-vote-withheld', replica, term);
  }

  private afterMessage(server: ServerView, life: Life, message: Received): void {
    const { kind, term, ok } = message;
    const replica = server.host.id;
    if (life.role === 'shutdown') return;
    const isIgnored = kind === 'pre-vote' || (kind === 'request-vote' && life.isLoyal);
    if (isIgnored && server.term !== life.term) this.fail('term-moved-by-challenger', replica, term);
    if (isIgnored) return;
    const isNewer = term > life.term && !(kind === 'pre-vote-reply' && ok);
    if (isNewer && (server.term < term || (server.term === term && server.role !== 'follower')))
      this.report('INV-PROMISE', 'newer-term-ignored', { replica, term });
    if (term === server.term && kind === 'request-vote') this.afterVoteRequest(server, life, isNewer);
    else if (term >= life.term && isOfLeader(kind)) this.afterLeader(server, life, message);
    else if (term === server.term) life.reign?.afterReply(life.from, message);
  }

  private afterVoteRequest({ host, term, votedFor }: ServerView, life: Life, isNewTerm: boolean): void {
    const former = isNewTerm ? NO_ONE : life.votedFor;
    const isDue = life.fits && (former === NO_ONE || former === life.from);
    if (isDue) life.contactUs = host.monotonicUs();
    if (isDue && votedFor !== life.from) this.report('INV-PROMISE', 'vote-not-recorded', { replica: host.id, term });
    if (!isDue && votedFor !== former) this.report('INV-PROMISE', 'voted-against-rules', { replica: host.id, term });
  }

  private afterLeader(server: ServerView, life: Life, { kind, term, index, commit, entries }: Received): void {
    const { host, log, role, leader, commitIndex } = server;
    life.contactUs = host.monotonicUs();
    if (kind === 'timeout-now') {
      if (server.term === term && votesIn(log.membership, host.id, server.diskId))
        this.fail('hand-over-ignored', host.id, term);
      if (server.term > term && !mayRun(server))
        this.report('INV-MEMBERS', 'ran-without-being-voter', { replica: host.id });
      return;
    }
    if (role !== 'follower' || leader !== life.from) this.fail('leader-not-followed', host.id, term);
    // Otherwise followers with slow disks cost the leader its majority, and stop all reads.
    if (kind === 'heartbeat' && !life.hasAnswered && this.synced[host.id]?.term === term)
      this.fail('heartbeat-waits-for-disk', host.id, term);
    if (kind === 'install-snapshot' || !life.fits) return;
    const last = entries[entries.length - 1];
    if (last !== undefined && !holds(log, last.index, last.term)) this.fail('entries-not-taken', host.id, term);
    if (commitIndex < Math.min(commit, index + entries.length)) this.fail('commit-not-followed', host.id, term);
  }

  private afterTimeout(server: ServerView, life: Life): void {
    const { host, role, term, options } = server;
    life.reign?.onTick();
    if (life.role === 'leader' || life.role === 'shutdown') return;
    const hasBegun = role !== 'follower' && role !== life.role;
    const isSilent = host.monotonicUs() - life.contactUs >= options.electionTimeoutUs;
    if (hasBegun && !isSilent) this.fail('election-before-timeout', host.id, term);
    if (!isSilent || life.role !== 'follower' || hasBegun === mayRun(server)) return;
    if (hasBegun) this.report('INV-MEMBERS', 'ran-without-being-voter', { replica: host.id });
    else this.fail('no-election-after-timeout', host.id, term);
  }

  private fail(site: string, replica: number, term: number): void {
    this.report('INV-AVAIL', site, { replica, term });
  }
}

markErrorsOf(ServerRules, [
  'onStart',
  'onReceive',
  'onTimeout',
  'onSynced',
  'onSend',
  'onHandled',
  'onRead',
  'onReadEnd',
  'onHandOver',
  'onSnapshot',
]);

function isOfLeader(kind: string): boolean {
  return kind === 'append-entries' || kind === 'heartbeat' || kind === 'install-snapshot' || kind === 'timeout-now';
}

const isToLeader = (kind: string): boolean =>
  kind === 'append-reply' || kind === 'heartbeat-reply' || kind === 'snapshot-reply';

/** A server whose removal is not known to be committed may still be needed as leader (dissertation §4.2.2). */
function mayRun(server: ServerView): boolean {
  const all = membershipsOf(server);
  const inForce = all.slice((all.at(-1)?.index ?? 0) > server.commitIndex ? -2 : -1);
  return inForce.some(({ membership }) => votesIn(membership, server.host.id, server.diskId));
}

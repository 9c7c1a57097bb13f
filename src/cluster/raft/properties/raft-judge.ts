import type { Report } from '../../../engine/property.ts';
import { markErrorsOf } from '../../../sim/own-errors.ts';
import type { Entry, Membership } from '../entry.ts';
import type { LogView, RaftObserver, Sent } from '../observe.ts';
import { Candidacies } from './candidacies.ts';
import { Elections } from './elections.ts';
import { Logs } from './logs.ts';
import { Promises } from './promises.ts';
import { Reads } from './reads.ts';
import { ServerRules } from './server-rules.ts';

export const RAFT_MEANINGS = {
  'INV-ELECT': 'two leaders were elected in one term, or one without a majority (Election Safety)',
  'INV-ONE-VOTE': 'a server voted for two candidates in one term',
  'INV-APPEND-ONLY': 'a leader removed entries of its own log (Leader Append-Only)',
  'INV-LOGMATCH': 'two logs have an entry of one index and term, and differ there or before (Log Matching)',
  'INV-LEADER-COMPLETE': 'a leader was elected without a committed entry (Leader Completeness)',
  'INV-SM': 'a server applied another entry at an index, or came to another state by it (State Machine Safety)',
  'INV-QUORUM':
    'an entry was committed that no majority of the voters has synced, or a read confirmed that none has answered',
  'INV-PROMISE':
    'a server forgot something that it had promised to the others: its term, an entry, or the removal of an entry, or it broke the rules for terms and votes',
  'INV-MEMBERS': 'the voters changed by more than one server at a time, or are not the ones that they should be',
} as const;

/** What a product's own properties want to hear of the protocol. */
export interface Audience {
  /** `isFirst`: nobody has known it committed before, which holds once for each index, in order. */
  onCommit(host: number, entry: Entry, isFirst: boolean): void;
  onCandidate(host: number, isAsked: boolean): void;
}

/** Passes what servers tell to the properties of Raft. */
export class RaftJudge implements RaftObserver {
  steps: ServerRules | null = null;
  private readonly report: Report;
  private readonly audience: Audience;
  private readonly knowsDisks: boolean;
  private elections!: Elections;
  private logs!: Logs;
  private reads!: Reads;
  private readonly candidacies: Candidacies;
  private promises: Promises | null = null;

  /** `knowsDisks`: it hears of all that others do to the servers' files ({@link forgetHost}), so promises can be checked. */
  constructor(report: Report, audience: Audience, knowsDisks: boolean) {
    this.report = report;
    this.audience = audience;
    this.knowsDisks = knowsDisks;
    this.candidacies = new Candidacies(report);
    this.forget();
  }

  /** The newest committed one; null before the first. */
  get membership(): Membership | null {
    return this.logs.membership;
  }

  get newestLedTerm(): number {
    return this.elections.newestLedTerm;
  }

  /** All servers are stopped, and what they start with next is a new history. */
  forget(): void {
    this.elections = new Elections(this.report);
    this.logs = new Logs(this.report);
    this.reads = new Reads(this.report);
    if (!this.knowsDisks) return;
    this.promises = new Promises(this.report, (host, at) => this.logs.isSynced(host, at));
    this.steps = new ServerRules(this.report, (term) => this.elections.leaderOf(term));
  }

  /** The server's files were deleted or damaged. What that does to the cluster is still judged. */
  forgetHost(host: number): void {
    this.promises?.forget(host);
    this.steps?.forget(host);
    this.elections.forgetVotesOf(host);
  }

  onStart(host: number, term: number, log: LogView): void {
    this.elections.onResign(host);
    this.logs.onLog(host, log);
    this.promises?.onStart(host, term, log);
  }

  onInstall(host: number, term: number, log: LogView): void {
    this.logs.onLog(host, log);
    this.promises?.onInstall(host, term, log);
  }

  onSend(host: number, to: number, message: Sent): void {
    if (message.kind === 'heartbeat-reply') this.reads.onHeartbeatReply(host, message.term);
    else this.candidacies.onSend(host, to, message);
    this.promises?.onSend(host, to, message);
    this.steps?.onSend(host, to, message);
  }

  onReadBegin(): number {
    return this.reads.onBegin();
  }

  onReadConfirm(host: number, term: number, read: number, log: LogView): void {
    this.reads.onConfirm(host, term, read, log.membership.voters);
  }

  onVote(host: number, term: number, candidate: number): void {
    this.elections.onVote(host, term, candidate);
  }

  onCandidate(host: number, isAsked: boolean, log: LogView): void {
    if (!isAsked) this.candidacies.onCandidate(host, log);
    this.audience.onCandidate(host, isAsked);
  }

  onLeader(host: number, term: number, log: LogView): void {
    this.elections.onLeader(host, term, log.membership.voters);
    this.logs.onLeader(host, term, log);
  }

  onResign(host: number): void {
    this.elections.onResign(host);
  }

  onAppend(host: number, log: LogView): void {
    const at = log.entries.length - 1;
    const entry = log.entries[at]!;
    this.logs.onHeld(host, log, at);
    this.promises?.onAppend(host, entry);
    if (entry.membership !== null && this.elections.leads(host)) this.logs.onChange(host, entry);
  }

  onSynced(host: number, entries: readonly Entry[]): void {
    this.logs.onSynced(host, entries);
    this.promises?.onSynced(host, entries);
    this.steps?.onSynced(host, entries[entries.length - 1]?.index ?? 0);
  }

  onTermSynced(host: number, term: number): void {
    this.promises?.onTermSynced(host, term);
  }

  onCut(host: number, term: number, by: Entry): void {
    this.elections.onCut(host, by.index);
    this.promises?.onCut(host, term, by);
  }

  onCommit(host: number, term: number, entry: Entry, { membership, base, entries }: LogView): void {
    const voters = this.elections.leads(host) ? membership.voters : null;
    this.audience.onCommit(host, entry, this.logs.onCommit(host, term, entry, voters));
    if (entry.index === base.index + entries.length) this.logs.onCaughtUp(host, entry.index, membership);
  }
}

markErrorsOf(RaftJudge, [
  'onStart',
  'onInstall',
  'onSend',
  'onReadBegin',
  'onReadConfirm',
  'onVote',
  'onCandidate',
  'onLeader',
  'onResign',
  'onAppend',
  'onSynced',
  'onTermSynced',
  'onCut',
  'onCommit',
]);

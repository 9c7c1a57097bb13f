import type { Report } from '../../../engine/property.ts';
import type { Entry, Membership } from '../entry.ts';
import type { LogView, RaftObserver } from '../observe.ts';
import { Elections } from './elections.ts';
import { Logs } from './logs.ts';

export const RAFT_MEANINGS = {
  'INV-ELECT': 'two leaders were elected in one term (Election Safety)',
  'INV-ONE-VOTE': 'a server voted for two candidates in one term',
  'INV-APPEND-ONLY': 'a leader removed entries of its own log (Leader Append-Only)',
  'INV-LOGMATCH': 'two logs have an entry of one index and term, and differ there or before (Log Matching)',
  'INV-LEADER-COMPLETE': 'a leader was elected without a committed entry (Leader Completeness)',
  'INV-SM': 'a server applied another entry at an index, or came to another state by it (State Machine Safety)',
  'INV-QUORUM': 'an entry was committed that no majority of the voters has synced',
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
  private readonly report: Report;
  private readonly audience: Audience;
  private elections: Elections;
  private logs: Logs;

  constructor(report: Report, audience: Audience) {
    this.report = report;
    this.audience = audience;
    this.elections = new Elections(report);
    this.logs = new Logs(report);
  }

  /** The newest committed one; null before the first. */
  get membership(): Membership | null {
    return this.logs.membership;
  }

  /** All servers are stopped, and what they start with next is a new history. */
  forget(): void {
    this.elections = new Elections(this.report);
    this.logs = new Logs(this.report);
  }

  onLog(host: number, log: LogView): void {
    this.elections.onResign(host);
    this.logs.onLog(host, log);
  }

  onVote(host: number, term: number, candidate: number): void {
    this.elections.onVote(host, term, candidate);
  }

  onCandidate(host: number, isAsked: boolean): void {
    this.audience.onCandidate(host, isAsked);
  }

  onLeader(host: number, term: number, log: LogView): void {
    this.elections.onLeader(host, term);
    this.logs.onLeader(host, term, log);
  }

  onResign(host: number): void {
    this.elections.onResign(host);
  }

  onAppend(host: number, log: LogView): void {
    const at = log.entries.length - 1;
    const entry = log.entries[at]!;
    this.logs.onHeld(host, log, at);
    if (entry.membership !== null && this.elections.leads(host)) this.logs.onChange(host, entry);
  }

  onSynced(host: number, entries: readonly Entry[]): void {
    this.logs.onSynced(host, entries);
  }

  onCut(host: number, fromIndex: number): void {
    this.elections.onCut(host, fromIndex);
  }

  onCommit(host: number, term: number, entry: Entry, { membership, base, entries }: LogView): void {
    const voters = this.elections.leads(host) ? membership.voters : null;
    this.audience.onCommit(host, entry, this.logs.onCommit(host, term, entry, voters));
    if (entry.index === base.index + entries.length) this.logs.onCaughtUp(host, entry.index, membership);
  }
}

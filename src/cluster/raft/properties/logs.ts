import type { Report } from '../../../engine/property.ts';
import type { Entry, Membership, Position } from '../entry.ts';
import type { LogView } from '../observe.ts';

/** An entry that has stood in some log. */
interface Seen {
  readonly entry: Entry;
  readonly previousTerm: number;
  /** A bit for each host that has synced it. */
  holders: number;
  /** Another at its index. */
  readonly rival: Seen | undefined;
  /** The term of the first server that knew it committed; 0 before. */
  committedIn: number;
}

/** Log Matching, Leader Completeness and State Machine Safety (paper, figure 3), majorities, and changes of membership. */
export class Logs {
  /** The newest that is committed. */
  membership: Membership | null = null;
  commitIndex = 0;
  private readonly report: Report;
  /** Both by index. */
  private readonly seen: Seen[] = [];
  private readonly committed: Seen[] = [];

  constructor(report: Report) {
    this.report = report;
  }

  onLog(replica: number, log: LogView): void {
    const { index, term } = log.base;
    // Servers that come back from a backup bring snapshots of entries that nobody here has seen.
    if (this.committed.length === 0) this.commitIndex = Math.max(this.commitIndex, index);
    if (index > this.commitIndex || (this.committed[index]?.entry.term ?? term) !== term) {
      this.report('INV-SM', 'compacted-uncommitted', { replica, index, term });
    }
    for (let at = 0; at < log.entries.length; at++) this.onHeld(replica, log, at);
    this.onSynced(replica, log.entries);
  }

  onSynced(host: number, entries: readonly Entry[]): void {
    for (const entry of entries) {
      const seen = this.find(entry);
      if (seen !== undefined) seen.holders |= 1 << host;
    }
  }

  isSynced(host: number, position: Position): boolean {
    return (((this.find(position)?.holders ?? 0) >> host) & 1) === 1;
  }

  /** A server whose log ends at the newest committed entry goes by the committed membership. */
  onCaughtUp(replica: number, index: number, known: Membership): void {
    if (index !== this.commitIndex || this.membership === null || isSameMembership(known, this.membership)) return;
    this.report('INV-MEMBERS', 'other-membership', { replica, index, voters: known.voters.join() });
  }

  /** Equal content and an equal predecessor for each position give equal prefixes, by induction. */
  onHeld(replica: number, { entries, base }: LogView, at: number): void {
    const entry = entries[at]!;
    const { index, term } = entry;
    const previousTerm = at === 0 ? base.term : entries[at - 1]!.term;
    const seen = this.find(entry);
    if (seen === undefined) {
      this.seen[index] = { entry, previousTerm, holders: 0, rival: this.seen[index], committedIn: 0 };
      return;
    }
    if (!isSame(seen.entry, entry)) this.report('INV-LOGMATCH', 'other-entry', { replica, index, term });
    else if (seen.previousTerm !== previousTerm) this.report('INV-LOGMATCH', 'other-prefix', { replica, index, term });
  }

  /** A leader has appended a change: any majority of it must meet any majority of the one that is committed. */
  onChange(replica: number, { index, term, membership }: Entry): void {
    const [before, after] = [this.membership?.voters, membership!.voters];
    const isDeposed = term < (this.committed[this.commitIndex]?.committedIn ?? 0);
    if (before === undefined || isDeposed) return;
    const changed = [...before, ...after].filter((host) => before.includes(host) !== after.includes(host));
    if (changed.length > 1) {
      this.report('INV-MEMBERS', 'two-voters-at-once', { replica, index, from: before.join(), to: after.join() });
    }
  }

  onLeader(replica: number, term: number, { base, entries }: LogView): void {
    // One that is elected late, for a term that is over, owes only what was committed before that term.
    let index = this.commitIndex;
    while ((this.committed[index]?.committedIn ?? 0) >= term) index--;
    const owed = this.committed[index]?.entry;
    if (owed === undefined || index <= base.index || entries[index - base.index - 1]?.term === owed.term) return;
    this.report('INV-LEADER-COMPLETE', 'elected-without', { replica, term, index, ofTerm: owed.term });
  }

  /** Returns whether this is the first that anybody knows of it. `voters`: a leader's; null for a follower. */
  onCommit(replica: number, term: number, entry: Entry, voters: readonly number[] | null): boolean {
    const { index } = entry;
    if (index <= this.commitIndex) {
      const first = this.committed[index]?.entry ?? entry;
      if (!isSame(first, entry)) this.report('INV-SM', 'other-entry-applied', { replica, index, term: entry.term });
      return false;
    }
    const seen = this.find(entry)!;
    seen.committedIn = term;
    this.committed[index] = seen;
    this.commitIndex = index;
    this.membership = entry.membership ?? this.membership;
    if (voters === null) {
      this.report('INV-QUORUM', 'committed-by-follower', { replica, index });
      return true;
    }
    let holders = 0;
    for (const host of voters) holders += (seen.holders >> host) & 1;
    if (holders * 2 <= voters.length) {
      this.report('INV-QUORUM', 'committed-by-minority', { replica, index, holders, voters: voters.length });
    }
    return true;
  }

  private find({ index, term }: Position): Seen | undefined {
    let seen = this.seen[index];
    while (seen !== undefined && seen.entry.term !== term) seen = seen.rival;
    return seen;
  }
}

function isSame(one: Entry, other: Entry): boolean {
  if (one === other) return true;
  const isSameCommand = one.command?.digest === other.command?.digest;
  return one.term === other.term && isSameCommand && isSameMembership(one.membership, other.membership);
}

function isSameMembership(one: Membership | null, other: Membership | null): boolean {
  return (
    one === other || (one?.voters.join() === other?.voters.join() && one?.nonVoters.join() === other?.nonVoters.join())
  );
}

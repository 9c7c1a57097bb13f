import { type Entry, type Membership, NO_MEMBERS, type Payload, type Position, type Snapshot } from './entry.ts';

/** A server's log in memory, with the memberships that stand in it. */
export class RaftLog<Command extends Payload> {
  /** The entry before the first that is kept. */
  base: Position;
  entries: Entry<Command>[] = [];
  /** The snapshot's, then those of later entries. */
  private readonly memberships: { readonly index: number; readonly membership: Membership }[];

  constructor(snapshot: Snapshot | null, base: Position, entries: readonly Entry<Command>[]) {
    this.base = { index: base.index, term: base.term };
    this.memberships = [{ index: snapshot?.index ?? 0, membership: snapshot?.membership ?? NO_MEMBERS }];
    for (const entry of entries) this.push(entry);
  }

  get lastIndex(): number {
    return this.base.index + this.entries.length;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex);
  }

  /** The latest is in force, committed or not (dissertation §4.1). */
  get membership(): Membership {
    return this.memberships[this.memberships.length - 1]!.membership;
  }

  get membershipIndex(): number {
    return this.memberships[this.memberships.length - 1]!.index;
  }

  membershipAt(index: number): Membership {
    return (this.memberships.findLast((each) => each.index <= index) ?? this.memberships[0]!).membership;
  }

  at(index: number): Entry<Command> {
    return this.entries[index - this.base.index - 1]!;
  }

  /** -1 for an index that is compacted, or not there yet. */
  termAt(index: number): number {
    if (index === this.base.index) return this.base.term;
    return index < this.base.index || index > this.lastIndex ? -1 : this.at(index).term;
  }

  slice(fromIndex: number, count: number): Entry<Command>[] {
    const start = fromIndex - this.base.index - 1;
    return this.entries.slice(start, start + count);
  }

  push(entry: Entry<Command>): void {
    const { index, membership } = entry;
    this.entries.push(entry);
    if (membership !== null && index > this.membershipIndex) this.memberships.push({ index, membership });
  }

  cutFrom(index: number): void {
    this.entries.length = index - this.base.index - 1;
  }

  revertMembershipsFrom(index: number): void {
    while (this.memberships.length > 1 && this.membershipIndex >= index) this.memberships.pop();
  }

  compactThrough(index: number): void {
    const term = this.termAt(index);
    this.entries = this.entries.slice(index - this.base.index);
    this.base = { index, term };
  }
}

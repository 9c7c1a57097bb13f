/** PostgreSQL's lock modes in the order of their numbers, each with a bit for every number that it conflicts with. */
const MODES = [
  ['', 0],
  ['AccessShareLock', 0b1_0000_0000],
  ['RowShareLock', 0b1_1000_0000],
  ['RowExclusiveLock', 0b1_1110_0000],
  ['ShareUpdateExclusiveLock', 0b1_1111_0000],
  ['ShareLock', 0b1_1101_1000],
  ['ShareRowExclusiveLock', 0b1_1111_1000],
  ['ExclusiveLock', 0b1_1111_1100],
  ['AccessExclusiveLock', 0b1_1111_1110],
] as const;

export const MODE = { accessShare: 1, rowShare: 2, rowExclusive: 3, exclusive: 7, accessExclusive: 8 } as const;

/** A lock that a session holds or wants. A statement that cannot have one throws it, and runs anew when it is free. */
export class Lock {
  readonly pid: number;
  readonly type: 'relation' | 'tuple' | 'advisory';
  /** '' for an advisory lock. */
  readonly relation: string;
  /** A row, a value of a key, or an advisory number; null for the whole relation. */
  readonly part: string | number | null;
  readonly mode: number;

  constructor(pid: number, relation: string, part: string | number | null, mode: number) {
    this.pid = pid;
    this.type = relation === '' ? 'advisory' : part === null ? 'relation' : 'tuple';
    this.relation = relation;
    this.part = part;
    this.mode = mode;
  }

  get modeName(): string {
    return MODES[this.mode]?.[0] ?? '';
  }

  isOnSame(other: Lock): boolean {
    return other.part === this.part && other.relation === this.relation;
  }

  conflictsWith(other: Lock): boolean {
    return other.pid !== this.pid && this.isOnSame(other) && ((MODES[this.mode]?.[1] ?? 0) & (1 << other.mode)) !== 0;
  }
}

/** Few are held at a time, so they are lists. */
export class Locks {
  /** By session. */
  readonly held = new Map<number, Lock[]>();
  /** By session, the longest wait first. */
  readonly wanted = new Map<number, Lock>();

  /** Who holds a conflicting lock or stands in line for one: a waiting ALTER TABLE stops the readers behind it. */
  blockers(lock: Lock): number[] {
    const pids: number[] = [];
    for (const [pid, locks] of this.held) {
      if (pid !== lock.pid && locks.some((other) => lock.conflictsWith(other))) pids.push(pid);
    }
    if (this.wanted.size === 0 || this.held.get(lock.pid)?.some((own) => own.isOnSame(lock)) === true) return pids;
    for (const [pid, other] of this.wanted) {
      if (pid === lock.pid) break;
      if (lock.conflictsWith(other)) pids.push(pid);
    }
    return pids;
  }

  /** Whether it was free. */
  take(lock: Lock): boolean {
    if (this.blockers(lock).length > 0) return false;
    const own = this.held.get(lock.pid);
    if (own === undefined) this.held.set(lock.pid, [lock]);
    else if (lock.type !== 'relation' || !own.some((each) => each.isOnSame(lock) && each.mode === lock.mode))
      own.push(lock);
    return true;
  }

  release(pid: number, kept: readonly Lock[]): void {
    if (kept.length === 0) this.held.delete(pid);
    else this.held.set(pid, [...kept]);
  }

  isDeadlocked(lock: Lock): boolean {
    const awaited = new Set(this.blockers(lock));
    for (const pid of awaited) {
      const wanted = this.wanted.get(pid);
      if (wanted !== undefined) for (const next of this.blockers(wanted)) awaited.add(next);
    }
    return awaited.has(lock.pid);
  }
}

import { ATTEMPT_WINDOW, AttemptTable } from './attempt-table.ts';

/** Numbers of a run that has ended: id0, first id1, last id1, and the sends of the last. The others were sent once. */
const RUN = 4;

/**
 * Counts how often each identity (tag, id0, id1) was sent over one link: the `attempt` of a packet's key (R20). Nearly all
 * identities of a tag come in ascending order. These are kept as runs of successive `id1` and need no search; only sends
 * that come out of order are counted in a table. Memory is bounded: an identity may be forgotten after a silence of
 * {@link ATTEMPT_WINDOW} others, which repeats the fates of earlier attempts and is harmless.
 */
export class Attempts {
  /** The first tag that was sent, on many links the only one; each other has its own count. */
  private tag = -1;
  /** The newest run, and the sends of its last identity. */
  private id0 = 0;
  private first = 0;
  private last = 0;
  private sends = 0;
  private otherTags: (Attempts | undefined)[] | null = null;
  private readonly ended: number[] = [];
  private outOfOrder: AttemptTable | null = null;

  /** The number of earlier sends of this identity; counts this one. */
  next(tag: number, id0: number, id1: number): number {
    if (tag === this.tag) return this.count(id0 | 0, id1 | 0);
    let own: Attempts = this;
    if (this.tag >= 0) {
      this.otherTags ??= [];
      own = this.otherTags[tag] ??= new Attempts();
    }
    if (own.tag < 0) {
      own.tag = tag;
      own.id0 = id0 | 0;
      own.first = id1 | 0;
      own.last = id1 | 0;
    }
    return own.count(id0 | 0, id1 | 0);
  }

  private count(id0: number, id1: number): number {
    if (id0 === this.id0 && id1 === this.last) return this.sends++;
    if (id0 < this.id0 || (id0 === this.id0 && id1 < this.last)) {
      this.outOfOrder ??= new AttemptTable();
      return this.outOfOrder.next(id0, id1, this.sendsInOrder(id0, id1));
    }
    if (id0 !== this.id0 || id1 !== this.last + 1 || this.sends !== 1) this.beginRun(id0, id1);
    this.last = id1;
    this.sends = 1;
    return 0;
  }

  private beginRun(id0: number, id1: number): void {
    const { ended } = this;
    if (ended.length === 2 * ATTEMPT_WINDOW * RUN) ended.splice(0, ATTEMPT_WINDOW * RUN);
    ended.push(this.id0, this.first, this.last, this.sends);
    this.id0 = id0;
    this.first = id1;
  }

  /** How often a lower identity was sent while it was the highest. */
  private sendsInOrder(id0: number, id1: number): number {
    if (id0 === this.id0 && id1 >= this.first) return 1;
    const { ended } = this;
    let low = 0;
    for (let high = ended.length / RUN; low < high;) {
      const middle = (low + high) >> 1;
      const runId0 = ended[middle * RUN]!;
      if (runId0 < id0 || (runId0 === id0 && ended[middle * RUN + 2]! < id1)) low = middle + 1;
      else high = middle;
    }
    const at = low * RUN;
    if (at === ended.length || ended[at] !== id0 || ended[at + 1]! > id1) return 0;
    return ended[at + 2] === id1 ? ended[at + 3]! : 1;
  }
}

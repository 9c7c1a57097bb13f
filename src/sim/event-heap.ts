import type { Us } from './time.ts';

/** An event that waits. */
export class Pending {
  timeUs: Us = 0;
  /** With its top bit turned over, so that signed numbers have the order of the unsigned ones. */
  tie = 0;
  sequence = 0;
  kind = 0;
  host = 0;
  a = 0;
  b = 0;
  ref: unknown = null;
  /** In a list. */
  next: Pending | null = null;
}

/** By (timeUs, tie, sequence). */
export function precedes(left: Pending, right: Pending): boolean {
  if (left.timeUs !== right.timeUs) return left.timeUs < right.timeUs;
  return left.tie === right.tie ? left.sequence < right.sequence : left.tie < right.tie;
}

/** A binary heap, the earliest on top. */
export class EventHeap {
  readonly entries: Pending[] = [];
  top: Pending | null = null;

  push(event: Pending): void {
    this.rise(event, this.entries.push(event) - 1);
  }

  /** The earlier child moves up until the hole is at the bottom; the last entry rises from there, and mostly stays. */
  removeTop(): void {
    const { entries } = this;
    const last = entries.pop() as Pending;
    const size = entries.length;
    this.top = null;
    if (size === 0) return;
    let hole = 0;
    for (let child = 1; child < size; child = 2 * hole + 1) {
      if (child + 1 < size && precedes(entries[child + 1] as Pending, entries[child] as Pending)) child++;
      entries[hole] = entries[child] as Pending;
      hole = child;
    }
    this.rise(last, hole);
  }

  private rise(event: Pending, hole: number): void {
    const { entries } = this;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const above = entries[parent] as Pending;
      if (precedes(above, event)) break;
      entries[hole] = above;
      hole = parent;
    }
    entries[hole] = event;
    this.top = entries[0] as Pending;
  }
}

/** What a history says about the positions of one sequence, which are the offsets of a log or the revisions of a store. */
import { type Attempt, firstFrom } from './attempt.ts';

/** The positions from `first` to `last`, both included. */
export interface Span {
  readonly first: number;
  readonly last: number;
}

/** The positions whose content no answer has shown. A write whose position nobody knows must have one of them. */
export class FreePositions {
  /** Sorted, with a free position between any two. */
  private readonly known: Span[] = [];

  constructor(known: readonly Span[]) {
    for (const span of known.toSorted((one, other) => one.first - other.first)) {
      if (span.last < span.first) continue;
      const previous = this.known.at(-1);
      if (previous === undefined || previous.last + 1 < span.first) this.known.push(span);
      else this.known[this.known.length - 1] = { first: previous.first, last: Math.max(previous.last, span.last) };
    }
  }

  firstAfter(position: number): number {
    const next = position + 1;
    const span = this.known[firstFrom(this.known, next, ({ last }) => last)];
    return span !== undefined && span.first <= next ? span.last + 1 : next;
  }
}

/** A position, and the answer that shows that the sequence has reached it. */
export interface Reached {
  readonly position: number;
  readonly by?: Attempt;
}

/** How far the sequence had certainly come at each moment. */
export class Progress {
  private readonly start: Reached;
  private readonly steps: Required<Reached>[] = [];

  constructor(start: number) {
    this.start = { position: start };
  }

  /** To be called in the order of the answers. */
  note(position: number, by: Attempt): void {
    if (position > (this.steps.at(-1) ?? this.start).position) this.steps.push({ position, by });
  }

  atCallOf({ callSeq }: Attempt): Reached {
    return this.steps[firstFrom(this.steps, callSeq, ({ by }) => by.returnSeq) - 1] ?? this.start;
  }
}

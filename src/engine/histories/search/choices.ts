/** Which of the operations that real time allows at a node are worth trying, and in which order. */

import type { ModelKey, SequentialModel } from '../sequential-model.ts';
import type { Placement } from './placement.ts';
import type { Sources } from './sources.ts';

export class Choices<State, Input, Output> {
  /** By operation: whether it changes no state in which it fits. */
  readonly observing: readonly boolean[];
  private readonly blind: readonly boolean[];
  private readonly placed: Placement<Input, Output>;
  private readonly sources: Sources<State, Input, Output>;
  /** By operation: the first of its twins, those that fit the same states and do the same. */
  private readonly twinOf: Int32Array;
  /** By first twin: the last listing that had one of them. */
  private readonly listedAt: Float64Array;
  private listings = 0;

  constructor(
    model: SequentialModel<State, Input, Output>,
    placed: Placement<Input, Output>,
    sources: Sources<State, Input, Output>,
  ) {
    const { operations } = placed;
    this.placed = placed;
    this.sources = sources;
    this.observing = operations.map(({ input, output }) => model.observes?.(input, output) === true);
    this.blind = operations.map(({ input }) => model.blind?.(input) === true);
    this.listedAt = new Float64Array(operations.length);
    const firsts = new Map<ModelKey, number>();
    this.twinOf = Int32Array.from(operations, ({ input, output }, op) => {
      const key = model.twinKey?.(input, output);
      if (key === undefined) return op;
      if (!firsts.has(key)) firsts.set(key, op);
      return firsts.get(key)!;
    });
  }

  /** The completed operations that may stand next, but for twins and observers; the most urgent first. */
  changes(): number[] {
    const { list, completedCount, operations } = this.placed;
    const open: number[] = [];
    for (let op = list.next[list.head]!; op < completedCount; op = list.next[op]!)
      if (!this.observing[op]) open.push(op);
    return this.withoutTwins(open.sort((a, b) => operations[a]!.returnSeq - operations[b]!.returnSeq || a - b));
  }

  /**
   * Sorts `fitting` as Lowe's just-in-time search goes: first the operation that is due, or what it needs. But before a
   * blind one destroys the state, those that need this state have their turn.
   */
  sortByNeed(fitting: number[]): void {
    const due = this.placed.due();
    const rank = (op: number): number => {
      if (this.blind[due] && !this.blind[op]) return 0;
      if (op === due) return 1;
      return this.sources.fed[op]?.includes(due) ? 2 : 3;
    };
    if (fitting.length > 1) fitting.sort((a, b) => rank(a) - rank(b));
  }

  /** Just before a write is the best place for another one that no later call can see: there it does no harm. */
  hideSpentWrite(fitting: number[]): void {
    const { placed, blind } = this;
    const { fed } = this.sources;
    if (fitting.length < 2 || !blind[fitting[0]!] || fed[fitting[0]!] === undefined) return;
    const nowSeq = placed.operations[placed.due()]!.returnSeq;
    const at = fitting.findIndex(
      (op) => blind[op] && fed[op]?.every((each) => placed.operations[each]!.callSeq <= nowSeq),
    );
    if (at > 0) fitting.unshift(...fitting.splice(at, 1));
  }

  /** The operations of unknown outcome that may stand next. */
  unknownOnes(): number[] {
    const { placed } = this;
    const { operations } = placed;
    const limitSeq = operations[placed.due()]!.returnSeq;
    const open: number[] = [];
    for (let op = placed.completedCount; op < operations.length && operations[op]!.callSeq <= limitSeq; op += 1) {
      if (!placed.isPlaced(op) && !this.observing[op]) open.push(op);
    }
    return this.withoutTwins(open);
  }

  /** Of twins only the first is tried: in a legal order it can change places with one that may wait longer. */
  private withoutTwins(open: readonly number[]): number[] {
    this.listings += 1;
    return open.filter((op) => {
      const first = this.twinOf[op]!;
      const isNew = this.listedAt[first] !== this.listings;
      this.listedAt[first] = this.listings;
      return isNew;
    });
  }
}

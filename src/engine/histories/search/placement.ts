/**
 * Which operations of one partition are placed, and what real time then allows. Operations have local numbers: completed
 * ones first, then those of unknown outcome, each in call order.
 */

import { NEVER_RETURNED, type Operation } from '../sequential-model.ts';
import { EntryList } from './linearizability-list.ts';
import { SearchMemo } from './search-memo.ts';

export class Placement<Input, Output> {
  /** History index of each operation. */
  readonly indexOf: readonly number[];
  readonly operations: readonly Operation<Input, Output>[];
  readonly completedCount: number;
  /** Calls and returns of the completed operations that are not placed. */
  readonly list: EntryList;
  /** What is placed, in its order. */
  readonly order: number[] = [];
  placedCompleted = 0;

  private readonly completedBits: Int32Array;
  private readonly unknownBits: Int32Array;
  /** By length of the order: its highest completed operation, which bounds the part of the bit set that can differ. */
  private readonly highest = [-1];
  private readonly record: Int32Array;
  private readonly memo: SearchMemo;

  constructor(history: readonly Operation<Input, Output>[], indices: readonly number[]) {
    const byCall = [...indices].sort((a, b) => history[a]!.callSeq - history[b]!.callSeq || a - b);
    const completed = byCall.filter((index) => history[index]!.returnSeq !== NEVER_RETURNED);
    const unknown = byCall.filter((index) => history[index]!.returnSeq === NEVER_RETURNED);
    this.indexOf = [...completed, ...unknown];
    this.operations = this.indexOf.map((index) => history[index]!);
    this.completedCount = completed.length;
    this.list = new EntryList(
      Float64Array.from(completed, (index) => history[index]!.callSeq),
      Float64Array.from(completed, (index) => history[index]!.returnSeq),
    );
    this.completedBits = new Int32Array((completed.length + 31) >>> 5);
    this.unknownBits = new Int32Array((unknown.length + 31) >>> 5);
    this.record = new Int32Array(2 + this.completedBits.length);
    this.memo = new SearchMemo(this.unknownBits);
  }

  place(op: number): void {
    const completed = op < this.completedCount;
    this.highest.push(Math.max(this.highest[this.order.length]!, completed ? op : -1));
    this.order.push(op);
    this.flip(op);
    if (!completed) return;
    this.list.lift(op);
    this.list.lift(op + this.completedCount);
    this.placedCompleted += 1;
  }

  /** Takes the last operation back, and names it. */
  takeBack(): number {
    const op = this.order.pop()!;
    this.highest.pop();
    this.flip(op);
    if (op >= this.completedCount) return op;
    this.list.putBack(op + this.completedCount);
    this.list.putBack(op);
    this.placedCompleted -= 1;
    return op;
  }

  isPlaced(op: number): boolean {
    const completed = op < this.completedCount;
    const bit = completed ? op : op - this.completedCount;
    return (((completed ? this.completedBits : this.unknownBits)[bit >>> 5]! >>> (bit & 31)) & 1) === 1;
  }

  /** The unplaced operation that returns first. It exists while a completed one is unplaced. */
  due(): number {
    const { next, head } = this.list;
    let entry = next[head]!;
    while (entry < this.completedCount) entry = next[entry]!;
    return entry - this.completedCount;
  }

  /** Whether what is placed now has led nowhere from this state before. */
  isDeadEnd(stateId: number): boolean {
    return this.memo.has(this.record, this.describe(stateId));
  }

  noteDeadEnd(stateId: number): void {
    this.memo.add(this.record, this.describe(stateId));
  }

  /**
   * Fills the record and gives its length. All completed operations before the first one in the list are placed and none
   * above the highest is, so the words between the two tell the sets apart: records stay short in long histories.
   */
  private describe(stateId: number): number {
    const { record } = this;
    const lowest = this.list.next[this.list.head]!;
    record[0] = stateId;
    record[1] = lowest;
    let length = 2;
    for (let word = lowest >>> 5; word <= this.highest[this.order.length]! >> 5; word += 1) {
      record[length] = this.completedBits[word]!;
      length += 1;
    }
    return length;
  }

  sizeBytes(): number {
    return this.memo.sizeBytes();
  }

  private flip(op: number): void {
    const completed = op < this.completedCount;
    const bit = completed ? op : op - this.completedCount;
    (completed ? this.completedBits : this.unknownBits)[bit >>> 5]! ^= 1 << (bit & 31);
  }
}

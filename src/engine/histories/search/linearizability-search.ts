/**
 * The search over one partition of a history: depth first, resumable and without recursion.
 *
 * A node may place next any operation that is called before the first return of an unplaced one. Nothing ever forces an
 * operation of unknown outcome to be placed; the search is done when all completed ones are. Thirty clients allow 2^30
 * sets of placed operations at any moment, so most choices must never be tried; each rule below says why no verdict is lost.
 */

import type { ModelKey, Operation, SequentialModel } from '../sequential-model.ts';
import { Choices } from './choices.ts';
import { Patience } from './patience.ts';
import { Placement } from './placement.ts';
import { Sources } from './sources.ts';

/** How far the best branch of a fruitless search came. Indices point into the whole history. */
export interface StuckSearch<State> {
  /** The order that placed the most completed operations, and the state after it. */
  readonly prefix: readonly number[];
  readonly state: State;
  /** The operation that had to be placed next (it was the first to return) and could not be. */
  readonly blocked: number;
  /**
   * The latest return that some branch came up to, having placed everything that returned before it. So the part of the
   * history before it is linearizable; whether the part up to and with it is, is not said: the search also knows what
   * operations answered that return later.
   */
  readonly furthestReturnSeq: number;
}

const NONE = -1;
/** On the stack of choices: the node has no more; the operations of unknown outcome are still to be listed. */
const LEAVE = -2;
const UNKNOWN_ONES = -3;
/** List entries that are looked at beyond a node, for an operation that makes it hopeless. */
const LOOK_AHEAD_MAX = 128;
/** Modelled sizes of one remembered state and of one choice, for the memory budget. */
const STATE_BYTES = 64;
const CHOICE_BYTES = 8;

/** Searches for a legal order of `indices`; call `advance` until it stops saying `running`. */
export class PartitionSearch<State, Input, Output> {
  stepsUsed = 0;

  private readonly model: SequentialModel<State, Input, Output>;
  private readonly placed: Placement<Input, Output>;
  private readonly sources: Sources<State, Input, Output>;
  private readonly open: Choices<State, Input, Output>;
  private readonly patience = new Patience();

  /** What is still to be tried, for all nodes from the root to the present one; the next choice stands last. */
  private readonly choices: number[] = [];
  /** By length of the order: the state after it. */
  private readonly path: number[] = [];
  private readonly states: State[] = [];
  private readonly stateIds = new Map<ModelKey, number>();
  private stateBytes = 0;

  private readonly bestOrder: number[] = [];
  private bestCompleted = NONE;
  /** Length of the common prefix of the order and `bestOrder`, so that remembering the best costs O(1) amortised. */
  private bestShared = 0;
  private bestBlocked = NONE;
  private furthestReturnSeq = Number.NEGATIVE_INFINITY;

  constructor(
    model: SequentialModel<State, Input, Output>,
    history: readonly Operation<Input, Output>[],
    indices: readonly number[],
  ) {
    this.model = model;
    this.placed = new Placement(history, indices);
    const { operations } = this.placed;
    this.sources = new Sources(model, operations);
    this.open = new Choices(model, this.placed, this.sources);
    this.path.push(this.intern(model.init()));
  }

  /** Takes about `stepsMax` calls of the model. */
  advance(stepsMax: number): 'running' | 'linearizable' | 'illegal' {
    const { placed, choices, sources } = this;
    if (sources.impossible !== undefined) {
      this.noteStuck(sources.impossible);
      return 'illegal';
    }
    const stepsEnd = this.stepsUsed + stepsMax;
    while (placed.placedCompleted < placed.completedCount) {
      if (this.stepsUsed >= stepsEnd) return 'running';
      const choice = choices.pop();
      if (choice === undefined) this.listCompleted();
      else if (choice === UNKNOWN_ONES) this.offer(this.open.unknownOnes());
      else if (choice !== LEAVE) this.tryPlace(choice);
      else {
        this.noteStuck(NONE);
        if (placed.order.length === 0) return 'illegal';
        placed.noteDeadEnd(this.path.at(-1)!);
        this.takeBack();
        this.retreat(this.patience.levelsToGiveUp(placed.placedCompleted));
      }
    }
    return 'linearizable';
  }

  /** The order found, as indices into the history; meaningful after `advance` said `linearizable`. */
  order(): number[] {
    return this.placed.order.map((op) => this.placed.indexOf[op]!);
  }

  /** The furthest branch; meaningful after `advance` said `illegal`. */
  stuck(): StuckSearch<State> {
    const { indexOf, operations } = this.placed;
    let state = this.model.init();
    for (const op of this.bestOrder)
      state = this.model.step(state, operations[op]!.input, operations[op]!.output).state;
    return {
      prefix: this.bestOrder.map((op) => indexOf[op]!),
      state,
      blocked: indexOf[this.bestBlocked]!,
      furthestReturnSeq: this.furthestReturnSeq,
    };
  }

  sizeBytes(): number {
    return this.placed.sizeBytes() + this.stateBytes + this.choices.length * CHOICE_BYTES;
  }

  /**
   * The choices of a new node. An observer that fits is the only one: moved here from any later place of a legal order,
   * it leaves the order legal.
   */
  private listCompleted(): void {
    const { open, choices } = this;
    const { list, completedCount, placedCompleted } = this.placed;
    choices.push(LEAVE);
    for (let op = list.next[list.head]!; op < completedCount; op = list.next[op]!) {
      if (!open.observing[op]) continue;
      if (this.step(op, 0).ok) {
        choices.push(op);
        return;
      }
      if (this.neverFits(op)) return;
    }
    const fitting: number[] = [];
    for (const op of open.changes()) {
      if (this.step(op, 0).ok) fitting.push(op);
      else if (this.neverFits(op)) return;
    }
    open.sortByNeed(fitting);
    this.patience.vary(fitting, placedCompleted);
    open.hideSpentWrite(fitting);
    choices.push(UNKNOWN_ONES);
    this.offer(fitting);
  }

  private offer(ops: readonly number[]): void {
    for (let at = ops.length - 1; at >= 0; at -= 1) this.choices.push(ops[at]!);
  }

  private tryPlace(op: number): void {
    const { placed } = this;
    const step = this.step(op, 0);
    if (!step.ok) return;
    const stateId = this.intern(step.state);
    if (this.wastesUnknown(op, stateId)) return;
    placed.place(op);
    this.sources.count(op, -1);
    this.path.push(stateId);
    if (placed.placedCompleted === placed.completedCount) return;
    if (placed.isDeadEnd(stateId)) this.takeBack();
    else if (!this.open.observing[op] && (this.starvesLater(op) || this.isDoomed())) {
      this.noteStuck(NONE);
      this.takeBack();
    } else this.listCompleted();
  }

  /** Leaves nodes without a verdict on them; the one that it comes to lists its choices anew, so none is lost. */
  private retreat(levels: number): void {
    if (levels === 0) return;
    const { choices, placed } = this;
    choices.length = choices.lastIndexOf(LEAVE);
    for (let level = 0; level < levels && placed.order.length > 0; level += 1) {
      this.takeBack();
      choices.length = choices.lastIndexOf(LEAVE);
    }
    this.listCompleted();
  }

  /** Where nothing overwrites, an operation that can never fit any more ends the node. */
  private neverFits(refused: number): boolean {
    if (this.model.overwrites !== undefined || !this.isHopeless(refused)) return false;
    this.noteStuck(refused);
    return true;
  }

  /** Unknown operations can be left out of an order if they change nothing, or if the next does the same without them. */
  private wastesUnknown(op: number, stateId: number): boolean {
    const { order, completedCount } = this.placed;
    for (let back = 0; ; back += 1) {
      if (op >= completedCount && stateId === this.path[order.length - back]) return true;
      if (back === order.length || order[order.length - 1 - back]! < completedCount) return false;
      const without = this.step(op, back + 1);
      if (without.ok && this.stateIds.get(this.model.stateKey(without.state)) === stateId) return true;
    }
  }

  /** Whether `source` was the last one of an operation before whose call the state must be overwritten again. */
  private starvesLater(source: number): boolean {
    const { placed, sources } = this;
    const { list, completedCount } = placed;
    const starved = sources.fed[source]?.findLast((op) => sources.isStarved(op) && !placed.isPlaced(op));
    if (starved === undefined) return false;
    for (let entry = list.next[list.head]!; entry !== starved; entry = list.next[entry]!) {
      if (entry >= completedCount && sources.fed[entry - completedCount] !== undefined) return true;
    }
    return false;
  }

  /** Whether a starved operation further on cannot get its answer from the present state. */
  private isDoomed(): boolean {
    if (this.model.overwrites === undefined) return false;
    const { list, completedCount } = this.placed;
    let entry = list.next[list.head]!;
    for (let looked = 0; looked < LOOK_AHEAD_MAX && entry !== list.head; looked += 1) {
      if (entry < completedCount && this.sources.isStarved(entry) && this.isHopeless(entry)) return true;
      entry = list.next[entry]!;
    }
    return false;
  }

  private isHopeless(op: number): boolean {
    const { input, output } = this.placed.operations[op]!;
    return output !== undefined && this.model.hopeless?.(this.state(0), input, output) === true;
  }

  private takeBack(): void {
    this.sources.count(this.placed.takeBack(), 1);
    this.path.pop();
    this.bestShared = Math.min(this.bestShared, this.placed.order.length);
  }

  /** Remembers a dead end; `refused` is the completed operation that made it hopeless, if one did. */
  private noteStuck(refused: number): void {
    const { order, operations, placedCompleted } = this.placed;
    const due = this.placed.due();
    this.furthestReturnSeq = Math.max(this.furthestReturnSeq, operations[due]!.returnSeq);
    if (placedCompleted <= this.bestCompleted) return;
    this.bestOrder.length = this.bestShared;
    for (let at = this.bestShared; at < order.length; at += 1) this.bestOrder.push(order[at]!);
    this.bestShared = order.length;
    this.bestCompleted = placedCompleted;
    this.bestBlocked = refused === NONE ? due : refused;
  }

  /** The state `back` operations before the end of the order. */
  private state(back: number): State {
    return this.states[this.path[this.path.length - 1 - back]!]!;
  }

  private step(op: number, back: number) {
    const { input, output } = this.placed.operations[op]!;
    this.stepsUsed += 1;
    return this.model.step(this.state(back), input, output);
  }

  private intern(state: State): number {
    const key = this.model.stateKey(state);
    let id = this.stateIds.get(key);
    if (id === undefined) {
      id = this.states.length;
      this.stateIds.set(key, id);
      this.states.push(state);
      this.stateBytes += this.model.stateBytes?.(state) ?? STATE_BYTES;
    }
    return id;
  }
}

/** Going backwards. One run of the plan finds the place, and the next one stops there. */
import type { Thread } from '../../tasks/tasks.ts';
import type { Traps } from './debugged-thread.ts';
import { type Cause, type Goal, type Halt, ToMoment, ToPosition } from './goals.ts';
import type { Points } from './points.ts';
import type { Position, Trail } from './positions.ts';
import type { Watchpoint } from './watchpoints.ts';

/** Runs the plan from its start until the goal halts it. */
export type Search = (goal: Goal) => Promise<void>;

/** Finds the last hit before a position. */
class LastHit implements Goal {
  found: Halt | undefined;
  private readonly points: Points;
  private readonly until: ToPosition;

  constructor(points: Points, until: Position) {
    this.points = points;
    this.until = new ToPosition(until);
  }

  trapsOf(thread: Thread, trail: Trail): Traps {
    const { points, until } = this;
    const breakpoints = [...points.addressesFor(thread, false), ...until.trapsOf(thread, trail).breakpoints];
    return { breakpoints, watchpoints: points.watchpoints, isStepping: false };
  }

  arrives(thread: Thread, trail: Trail, watched: Watchpoint | undefined): Halt | undefined {
    // A watchpoint is reported after its instruction, so one that is reported at the position lies before it.
    const afterWrite = watched && trail.here(thread, watched);
    const halt = this.until.arrives(thread, trail);
    if (halt?.cause.kind === 'missed') return halt;
    if (halt === undefined && this.points.isHit(thread, false))
      this.found = { cause: { kind: 'breakpoint' }, position: trail.mark(thread) };
    else if (watched && afterWrite) {
      this.found = { cause: { kind: 'watchpoint', watched }, position: afterWrite };
      if (halt === undefined) trail.adopt(afterWrite);
    }
    return halt;
  }
}

/** Steps through one turn, to find its last instruction before a position. */
class LastInstruction implements Goal {
  found: Position | undefined;
  private readonly turn: number;
  private readonly until: ToPosition;

  constructor(turn: number, until: Position) {
    this.turn = turn;
    this.until = new ToPosition(until.turn === turn ? until : { turn: turn + 1 });
  }

  trapsOf(_thread: Thread, trail: Trail): Traps {
    return { breakpoints: [], watchpoints: [], isStepping: trail.turn === this.turn };
  }

  arrives(thread: Thread, trail: Trail): Halt | undefined {
    const halt = this.until.arrives(thread, trail);
    if (halt === undefined && trail.turn === this.turn) this.found = trail.here(thread);
    return halt;
  }
}

const toBeginning = (points: Points): Goal => new ToMoment(points, 0, { kind: 'beginning' });

async function toInstructionBefore(from: Position, causeAt: (thread: Thread) => Cause, search: Search): Promise<Goal> {
  const last = from.priorTurn === undefined ? undefined : new LastInstruction(from.priorTurn, from);
  if (last !== undefined) await search(last);
  return last?.found ? new ToPosition(last.found, causeAt) : new ToPosition(from, () => ({ kind: 'missed' }));
}

/** A debugger expects a watchpoint to stop before the instruction that hits it, while the old value is still there. */
export async function toLastHit(points: Points, from: Position, search: Search): Promise<Goal> {
  const last = new LastHit(points, from);
  if (points.breakpoints.size + points.watchpoints.length > 0) await search(last);
  if (last.found === undefined) return toBeginning(points);
  const { cause, position } = last.found;
  if (cause.kind === 'watchpoint') return toInstructionBefore(position, () => cause, search);
  return new ToPosition(position, () => cause);
}

/** Undoes the last instruction of a thread. The watched values are read at once, while the thread still exists. */
export function stepBack(points: Points, from: Position, thread: Thread): (search: Search) => Promise<Goal> {
  const read = ({ tracee }: Thread, { address, length }: Watchpoint): Buffer => tracee.memory.peek(address, length);
  const values = new Map(points.watchpoints.map((watched) => [watched, read(thread, watched)]));
  const causeAt = (earlier: Thread): Cause => {
    const [watched] = [...values].find(([each, value]) => !read(earlier, each).equals(value)) ?? [];
    return watched ? { kind: 'watchpoint', watched } : { kind: 'step' };
  };
  return (search) => toInstructionBefore(from, causeAt, search);
}

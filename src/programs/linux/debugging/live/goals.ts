/** What a run under a debugger is heading for. */
import type { Us } from '../../../../sim/time.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { REGISTER } from '../../tracing/tracee.ts';
import type { Traps } from './debugged-thread.ts';
import type { Points } from './points.ts';
import { type Position, Route, type Trail } from './positions.ts';
import type { Watchpoint } from './watchpoints.ts';

export type Cause =
  | { readonly kind: 'breakpoint' | 'step' | 'interrupt' | 'moment' | 'beginning' | 'end' | 'missed' | 'thread-ended' }
  | { readonly kind: 'watchpoint'; readonly watched: Watchpoint }
  | { readonly kind: 'signal'; readonly signal: number }
  | { readonly kind: 'exit'; readonly code: number };

export interface Halt {
  readonly cause: Cause;
  readonly position: Position;
}

export interface Goal {
  trapsOf(thread: Thread, trail: Trail): Traps;
  /** Called before an instruction of the debugged program. */
  arrives(thread: Thread, trail: Trail, touched: Watchpoint | undefined): Halt | undefined;
  /** Called between two events, with the time of the next one. */
  isDue?(nextUs: Us): Cause | undefined;
}

export const NO_TRAPS: Traps = { breakpoints: [], watchpoints: [], isStepping: false };

/** A debugger's request to go on. */
export interface Resumption {
  readonly stepping: Thread | undefined;
  /** The seed decides which threads run, so the others still do, but without their breakpoints. */
  readonly only: readonly Thread[] | undefined;
}

/** Goes to the next breakpoint, watchpoint or step. */
export class Onward implements Goal {
  private readonly points: Points;
  private readonly request: Resumption;
  /** A thread that was stopped in a system call first arrives at the instruction that it is to step over. */
  private stepFrom: number | undefined;

  /** `arrived` is the thread that has stopped before an instruction, if any. */
  constructor(points: Points, request: Resumption, arrived: Thread | undefined) {
    this.points = points;
    this.request = request;
    this.stepFrom = request.stepping === arrived ? undefined : request.stepping?.tracee.get(REGISTER.rip);
  }

  trapsOf(thread: Thread): Traps {
    if (!this.isShown(thread)) return NO_TRAPS;
    const { points, request } = this;
    const { watchpoints } = points;
    return { breakpoints: points.addressesFor(thread), watchpoints, isStepping: thread === request.stepping };
  }

  arrives(thread: Thread, trail: Trail, touched: Watchpoint | undefined): Halt | undefined {
    if (!this.isShown(thread)) return undefined;
    const watched = this.points.stillWatched(touched);
    if (watched) return { cause: { kind: 'watchpoint', watched }, position: trail.mark(thread, watched) };
    if (thread !== this.request.stepping)
      return this.points.isHit(thread) ? { cause: { kind: 'breakpoint' }, position: trail.mark(thread) } : undefined;
    const hasMoved = thread.tracee.get(REGISTER.rip) !== this.stepFrom;
    this.stepFrom = undefined;
    return hasMoved ? { cause: { kind: 'step' }, position: trail.mark(thread) } : undefined;
  }

  isDue(): Cause | undefined {
    const { stepping, only } = this.request;
    const isOver = stepping?.hasEnded ?? only?.every(({ hasEnded }) => hasEnded);
    return isOver ? { kind: 'thread-ended' } : undefined;
  }

  isShown(thread: Thread): boolean {
    return this.request.only?.includes(thread) ?? true;
  }
}

/** Goes to just before a simulated time. On the way, the debugger hears only of the libraries that are loaded. */
export class ToMoment implements Goal {
  readonly atUs: Us;
  private readonly points: Points;
  private readonly cause: Cause;

  constructor(points: Points, atUs: Us, cause: Cause = { kind: 'moment' }) {
    this.points = points;
    this.atUs = atUs;
    this.cause = cause;
  }

  trapsOf(thread: Thread): Traps {
    return { ...NO_TRAPS, breakpoints: this.points.addressesFor(thread, true) };
  }

  arrives(thread: Thread, trail: Trail): Halt | undefined {
    return this.points.isHit(thread, true)
      ? { cause: { kind: 'breakpoint' }, position: trail.mark(thread) }
      : undefined;
  }

  isDue(nextUs: Us): Cause | undefined {
    return nextUs >= this.atUs ? this.cause : undefined;
  }
}

/** Goes to a position that an earlier run has named. */
export class ToPosition implements Goal {
  private readonly position: Position;
  private readonly route: Route;
  private readonly causeAt: (thread: Thread) => Cause;

  constructor(position: Position, causeAt: (thread: Thread) => Cause = () => ({ kind: 'step' })) {
    this.position = position;
    this.route = new Route(position);
    this.causeAt = causeAt;
  }

  trapsOf(_thread: Thread, trail: Trail): Traps {
    return { ...NO_TRAPS, breakpoints: this.route.breakpointsIn(trail.turn) };
  }

  arrives(thread: Thread, trail: Trail): Halt | undefined {
    const progress = this.route.progress(trail.turn, thread);
    if (progress === 'there') return { cause: this.causeAt(thread), position: trail.adopt(this.position) };
    return progress === 'past' ? { cause: { kind: 'missed' }, position: trail.mark(thread) } : undefined;
  }
}

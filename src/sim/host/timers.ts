import type { Clock } from '../clock.ts';
import { EVENT, type WorldCore } from '../core.ts';
import { DOMAIN, mixOn3, mixStem2, scale } from '../mix.ts';
import type { Us } from '../time.ts';

class Timer {
  /** True time at which it is due; -1 while it is not armed. */
  deadlineUs: Us = -1;
  /** Time of the queue entry that counts; -1 without one. */
  queuedUs: Us = -1;
  key = 0;
  attempt = -1;
}

/**
 * The timers of a host's process. A timer that is armed again and again (an election timer, at every heartbeat) leaves
 * one entry in the queue, not one each time: the entry that comes up too early puts itself back at the deadline.
 */
export class HostTimers {
  private readonly world: WorldCore;
  private readonly clock: Clock;
  private readonly host: number;
  /** By number; made at their first use, because most processes have two or three. */
  private readonly timers: (Timer | undefined)[] = [];
  private incarnation = 0;
  /** What host and incarnation add to the key of a delay. */
  stem = 0;

  constructor(world: WorldCore, clock: Clock, host: number) {
    this.world = world;
    this.clock = clock;
    this.host = host;
    this.reset(0);
  }

  /** A new process begins: nothing is armed, and entries of the one before no longer count. */
  reset(incarnation: number): void {
    this.incarnation = incarnation;
    this.stem = mixStem2(this.world.seed, DOMAIN.timerJitter, this.host, incarnation);
    this.timers.length = 0;
  }

  disarmAll(): void {
    for (const state of this.timers) if (state !== undefined) state.deadlineUs = -1;
  }

  /** As `Host.setTimer`: the delay is drawn by (host, incarnation, timer, key, attempt) where it is a range (R20). */
  arm(timer: number, delayUsMin: Us, delayUsMax: Us, key: number): void {
    const state = (this.timers[timer] ??= new Timer());
    let delayUs = delayUsMin;
    if (delayUsMax > delayUsMin) {
      state.attempt = state.key === key ? state.attempt + 1 : 0;
      state.key = key | 0;
      const draw = mixOn3(this.stem, 5, timer, key, state.attempt);
      this.world.trace.foldDraw(draw);
      delayUs = scale(draw >>> 0, delayUsMin, delayUsMax);
    }
    state.deadlineUs = this.world.nowUs + this.clock.trueDelayUs(delayUs);
    if (state.queuedUs < 0 || state.queuedUs > state.deadlineUs) this.enqueue(timer, state);
  }

  cancel(timer: number): void {
    const state = this.timers[timer];
    if (state !== undefined) state.deadlineUs = -1;
  }

  isArmed(timer: number): boolean {
    const state = this.timers[timer];
    return state !== undefined && state.deadlineUs >= 0;
  }

  /** The true times at which the armed timers are due. */
  deadlinesUs(): Us[] {
    return this.timers.flatMap((state) => (state !== undefined && state.deadlineUs >= 0 ? [state.deadlineUs] : []));
  }

  /** A queue entry came up: whether `timer` is due now. One that comes too early is put back. */
  isDue(timer: number, incarnation: number): boolean {
    const now = this.world.nowUs;
    const state = this.timers[timer];
    if (incarnation !== this.incarnation || state === undefined || state.queuedUs !== now) return false;
    state.queuedUs = -1;
    if (state.deadlineUs <= now) return state.deadlineUs >= 0;
    this.enqueue(timer, state);
    return false;
  }

  /** Whether `timer` is armed and its time has come; for a timer that had to wait for the CPU. */
  isPast(timer: number): boolean {
    const deadlineUs = this.timers[timer]?.deadlineUs ?? -1;
    return deadlineUs >= 0 && deadlineUs <= this.world.nowUs;
  }

  /** After a pause: each armed timer is due `shiftUs` later than it was, and not before now. */
  shift(shiftUs: Us): void {
    for (const [timer, state] of this.timers.entries()) {
      if (state === undefined || state.deadlineUs < 0) continue;
      state.deadlineUs = Math.max(state.deadlineUs + shiftUs, this.world.nowUs);
      this.enqueue(timer, state);
    }
  }

  private enqueue(timer: number, state: Timer): void {
    state.queuedUs = state.deadlineUs;
    this.world.schedule(state.deadlineUs, EVENT.timer, this.host, timer, this.incarnation, null);
  }
}

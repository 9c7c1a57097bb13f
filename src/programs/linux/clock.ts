import type { Closable } from '../kernel/calls.ts';
import { TIMESPEC } from './abi.ts';
import type { Surroundings } from './surroundings.ts';

/** Programs take a monotonic time near 0 for "never", so the clock begins at this at each boot. */
const UPTIME_US = 1_000_000_000;
/**
 * Real hosts never boot in the same instant. Programs that did so here would seed their randomness with the same time, as
 * etcd's Raft does, and would then split every vote.
 */
const STAGGER_NS = 1_037_000;
/** A longer wait than a year never ends within a run. */
const WAIT_NS_MAX = 365 * 86_400e9;

// biome-ignore format: a table
export const CLOCK = {
  REALTIME: 0, MONOTONIC: 1, PROCESS_CPUTIME_ID: 2, THREAD_CPUTIME_ID: 3, REALTIME_COARSE: 5, REALTIME_ALARM: 8, TAI: 11,
} as const;

export const isWallClock = (id: number): boolean =>
  id === CLOCK.REALTIME || id === CLOCK.REALTIME_COARSE || id === CLOCK.REALTIME_ALARM || id === CLOCK.TAI;

/**
 * The clocks of a host in nanoseconds. System calls and readings take a little time, so this clock can be slightly ahead
 * of the host's. The scheduler lets the world catch up before the lead matters.
 */
export class FineClock {
  /** The monotonic time. */
  nowNs = 0;
  /** What the wall clock shows when the monotonic one shows 0. */
  wallOffsetUs = 0;
  private hostNs = 0;
  private readonly host: Surroundings;

  constructor(host: Surroundings) {
    this.host = host;
    this.update();
    this.nowNs += host.machine.id * STAGGER_NS;
  }

  /** To be called at the start of an event. */
  update(): void {
    const { clock, around, machine } = this.host;
    const hostUs = clock.monotonicUs() - machine.boot.atUs + UPTIME_US;
    this.hostNs = hostUs * 1_000;
    this.nowNs = Math.max(this.nowNs, this.hostNs);
    this.wallOffsetUs = around.startUnixMs * 1_000 + clock.wallUs() - hostUs;
  }

  get leadNs(): number {
    return this.nowNs - this.hostNs;
  }

  get wallUs(): number {
    return this.wallOffsetUs + Math.floor(this.nowNs / 1_000);
  }

  /** As a `timespec`. Nanoseconds since 1970 do not fit into a number. */
  get wallTime(): Buffer {
    const { wallUs } = this;
    return TIMESPEC.encode({
      tv_sec: Math.floor(wallUs / 1e6),
      tv_nsec: (wallUs % 1e6) * 1_000 + (this.nowNs % 1_000),
    });
  }

  /** The monotonic time at which a clock shows `ns`. A wall time is rounded up, because it is exact only to 256 ns. */
  whenShows(id: number, ns: number): number {
    return isWallClock(id) ? (Math.ceil(ns / 1_000) + 1 - this.wallOffsetUs) * 1_000 : ns;
  }

  at(deadlineNs: number, action: () => void): Closable | null {
    if (deadlineNs - this.hostNs > WAIT_NS_MAX) return null;
    return this.host.agenda.after(Math.max(0, Math.ceil((deadlineNs - this.hostNs) / 1_000)), action);
  }
}

/** The timer behind `setitimer`, `timer_create` and `timerfd_create`. */
export class IntervalTimer {
  readonly clockId: number;
  intervalNs = 0;
  private dueNs = 0;
  private entry: Closable | null = null;
  private readonly clock: FineClock;
  private readonly onExpiry: (count: number) => void;

  constructor(clock: FineClock, clockId: number, onExpiry: (count: number) => void) {
    this.clock = clock;
    this.clockId = clockId;
    this.onExpiry = onExpiry;
  }

  /** 0 while it is not set. */
  get leftNs(): number {
    return this.dueNs === 0 ? 0 : Math.max(1_000, this.dueNs - this.clock.nowNs);
  }

  /** A value of 0 stops it. */
  set(valueNs: number, intervalNs = 0, isAbsolute = false): void {
    const { clock } = this;
    this.entry?.close();
    this.intervalNs = intervalNs;
    this.dueNs = 0;
    if (valueNs > 0) this.arm(isAbsolute ? clock.whenShows(this.clockId, valueNs) : clock.nowNs + valueNs);
  }

  private arm(dueNs: number): void {
    this.dueNs = dueNs;
    this.entry = this.clock.at(dueNs, () => {
      const { clock, intervalNs } = this;
      clock.update();
      const count = intervalNs === 0 ? 1 : 1 + Math.floor((clock.nowNs - dueNs) / intervalNs);
      this.dueNs = 0;
      if (intervalNs > 0) this.arm(dueNs + count * intervalNs);
      this.onExpiry(count);
    });
  }
}

import type { Host } from '../../sim/api.ts';
import { DOMAIN, mix2, scale } from '../../sim/mix.ts';
import { MS, type Us } from '../../sim/time.ts';

/** A program that reads a clock more often than this in one turn is waiting for it. Each further reading takes 1 µs. */
const FREE_READINGS = 1_000;
/** The operating system takes the processor away for up to one time slice. A round figure of our own. */
const SLICE_US = 4 * MS;

/** For a watchdog in another thread: a count of turns, and the host whose turn it is or -1. Runs never read it. */
export type Pulse = Int32Array;

/** A stop in the middle of a turn, which waits for a reading of the clock. */
export interface Stall {
  readings: number;
  readonly forUs: Us;
  onHit(): void;
}

/**
 * The clocks of a host as its programs read them. A turn is one event of the world, so time that passes within it is
 * borrowed: the clocks run ahead, and the host is busy, neither hearing nor sending, until the world has caught up.
 */
export class TurnClock {
  stall: Stall | null = null;
  /** Whether a program has read a clock twice in one turn. */
  wasCompared = false;
  private readonly host: Host;
  private readonly seed: number;
  private readonly pulse: Pulse;
  private busyUntilUs: Us = -1;
  private readings = 0;

  constructor(host: Host, seed: number, pulse: Pulse) {
    this.pulse = pulse;
    this.host = host;
    this.seed = seed;
  }

  get isBusy(): boolean {
    return this.aheadUs() > 0;
  }

  monotonicUs(): Us {
    return this.host.monotonicUs() + this.aheadUs();
  }

  wallUs(): Us {
    return this.host.wallUs() + this.aheadUs();
  }

  beginTurn(): void {
    this.pulse[0]!++;
    this.pulse[1] = this.host.id;
    this.readings = 0;
  }

  endEvent(): void {
    this.pulse[1] = -1;
  }

  /** To be called before a program reads a clock. */
  beforeReading(): void {
    const { stall, host } = this;
    if (++this.readings > FREE_READINGS) this.pass(1);
    else if (this.readings > 1) {
      this.wasCompared = true;
      const key = mix2(0, DOMAIN.program, host.monotonicUs() | 0, this.readings);
      if (host.may('time-passes', key | 0))
        this.pass(scale(mix2(this.seed, DOMAIN.program, host.id, key), 1, SLICE_US));
      if (stall === null || --stall.readings > 0) return;
      this.stall = null;
      this.pass(stall.forUs);
      stall.onHit();
    }
  }

  pass(us: Us): void {
    this.busyUntilUs = this.monotonicUs() + us;
  }

  private aheadUs(): Us {
    if (this.busyUntilUs < 0) return 0;
    const aheadUs = this.busyUntilUs - this.host.monotonicUs();
    if (aheadUs <= 0) this.busyUntilUs = -1;
    return Math.max(0, aheadUs);
  }
}

/**
 * How long the system of a run has needed for its recoveries. That bounds the waits which cannot fail a run, and how much of
 * a known stall is recorded and replayed. It never shortens the wait that decides a verdict: a correct system may be silent
 * until its `timeoutMs` is over.
 */
import { SECOND, type Us } from '../sim/time.ts';

/** Many systems retry only every second or two, so a shorter wait would show no pattern. */
const USUAL_US_MIN = 5 * SECOND;
/** Back-offs grow, so one recovery may well take a few times as long as another. */
const FACTOR = 3;

interface Timed {
  readonly world: { readonly nowUs: Us };
  readonly nemesis: { readonly originUs: Us };
}

export class Recoveries {
  private readonly run: Timed;
  private longestUs: Us = 0;
  private waitsSinceUs: Us = Infinity;

  constructor(run: Timed) {
    this.run = run;
  }

  /** A recovery that takes longer is unlike any that this run has seen. The boot counts as one. */
  get usualUs(): Us {
    return Math.max(USUAL_US_MIN, FACTOR * Math.max(this.longestUs, this.run.nemesis.originUs));
  }

  /** Whether a check has been waiting for longer than that. */
  get isOverdue(): boolean {
    return this.run.world.nowUs - this.waitsSinceUs > this.usualUs;
  }

  /** Whether a check is overdue, and was already waiting at that time. */
  isOverdueSince(atUs: Us): boolean {
    return this.isOverdue && this.waitsSinceUs <= atUs && atUs <= this.run.world.nowUs;
  }

  /** `wait` lets time pass, and returns whether the system has recovered. */
  await(wait: () => boolean): boolean {
    const beganUs = this.run.world.nowUs;
    const hasRecovered = this.during(wait);
    if (hasRecovered) this.longestUs = Math.max(this.longestUs, this.run.world.nowUs - beganUs);
    return hasRecovered;
  }

  /** As `await`, for a wait whose length says nothing about recoveries. */
  during(wait: () => boolean): boolean {
    const outerUs = this.waitsSinceUs;
    this.waitsSinceUs = Math.min(outerUs, this.run.world.nowUs);
    const hasEnded = wait();
    this.waitsSinceUs = outerUs;
    return hasEnded;
  }
}

/**
 * How long the system of a run has needed for its recoveries. That bounds the waits which cannot fail a run, and how much of
 * a stall is recorded. It never shortens a wait that can fail: a correct system may be silent until its `timeoutMs` is over.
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

  /** `wait` lets time pass, and returns whether the system has recovered. */
  await(wait: () => boolean): boolean {
    const [outerUs, beganUs] = [this.waitsSinceUs, this.run.world.nowUs];
    this.waitsSinceUs = Math.min(outerUs, beganUs);
    const hasRecovered = wait();
    this.waitsSinceUs = outerUs;
    if (hasRecovered) this.longestUs = Math.max(this.longestUs, this.run.world.nowUs - beganUs);
    return hasRecovered;
  }
}

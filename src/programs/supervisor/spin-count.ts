import type { Us } from '../../sim/time.ts';

/** So many turns of the event loop take no time; each further one takes `TURN_US`. Round figures of our own. */
const SPINS_MAX = 32;
export const TURN_US = 20;

/** Counts how often a Node program asks to be called at once. */
export class SpinCount {
  /** The instant of its latest call without delay, and how many it has made there. */
  private spinUs: Us = -1;
  private spins = 0;

  /** Counts one more, and returns whether time must pass now. */
  isSpinning(nowUs: Us): boolean {
    // One that has just been made to wait goes on spinning, and gets no new allowance.
    if (nowUs !== this.spinUs)
      this.spins = this.spins > SPINS_MAX && nowUs <= this.spinUs + 2 * TURN_US ? SPINS_MAX : 0;
    this.spinUs = nowUs;
    return ++this.spins > SPINS_MAX;
  }
}

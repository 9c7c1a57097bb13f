import { isOk } from '../../engine/histories/workloads/attempt.ts';
import type { Stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Script, Steps } from './script.ts';

/** The coverage point at which all writes of a burst have been acknowledged. */
export const BURST_DONE = 'burst-done';

/** The most writes that one call of `fill` is asked for. */
const FILL_MAX = 1_000;
const BACK_OFF_MS = 100;

/** The bursts and idle stretches of a run. */
export class Pace {
  private readonly world: World;
  private unsent = 0;
  private inFlight = 0;
  private idleUntilUs: Us = 0;

  constructor(world: World) {
    this.world = world;
  }

  get isBursting(): boolean {
    return this.unsent + this.inFlight > 0;
  }

  get isIdle(): boolean {
    return this.world.nowUs < this.idleUntilUs;
  }

  burst(writes: number): void {
    this.unsent = Math.max(0, this.unsent) + writes;
  }

  idle(forUs: Us): void {
    this.idleUntilUs = Math.max(this.idleUntilUs, this.world.nowUs + forUs);
  }

  /** Returns to the usual load. Writes that fail from now on are not repeated. */
  calm(): void {
    this.unsent = -Infinity;
    this.idleUntilUs = 0;
  }

  /** One client's next part of a burst. An ordinary write comes first, and shows that its node is worth filling. */
  *burstTurn(script: Script, draw: Stream, canFill: boolean): Steps {
    if (this.unsent <= 0 || !isOk(yield* script.write(draw))) {
      yield BACK_OFF_MS;
      return;
    }
    if (this.unsent <= 0) return;
    const count = canFill ? Math.min(this.unsent - 1, FILL_MAX) : 0;
    this.unsent -= 1 + count;
    this.inFlight += count;
    if (count > 0 && !isOk(yield { op: 'fill', count })) this.unsent += count;
    this.inFlight -= count;
    if (this.unsent + this.inFlight === 0) this.world.mark(BURST_DONE, -1);
  }
}

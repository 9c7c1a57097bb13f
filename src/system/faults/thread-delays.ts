import type { Engine } from '../../engine/engine.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import { scale } from '../../sim/mix.ts';
import type { Us } from '../../sim/time.ts';

interface Armed {
  readonly strike: Strike;
  calls: number;
}

/** The `thread.delay` faults that are in force in a run. */
export class ThreadDelays {
  private readonly engine: Engine;
  private readonly armed = new Set<Armed>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  arm(strike: Strike): InjectionResult {
    const armed = { strike, calls: 0 };
    this.armed.add(armed);
    return { kind: 'armed', end: () => void this.armed.delete(armed) };
  }

  /** For how long a thread is held up at the system call that it is making. */
  delayUs(host: number, isOnDisk: boolean): Us {
    if (this.armed.size === 0) return 0;
    for (const armed of this.armed) {
      const { strike } = armed;
      if (!strike.hosts.includes(host) || (!isOnDisk && strike.choice('calls') === 'disk')) continue;
      if (scale(strike.draw(0, ++armed.calls), 1, strike.number('oneIn')) !== 1) continue;
      this.engine.nemesis.onFired(strike.fault.label);
      return scale(strike.draw(1, armed.calls), 1, strike.number('delayUsMax'));
    }
    return 0;
  }
}

import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { Resolved } from '../../system/definition/defaults.ts';

/** Something that takes so many times longer than it has before is not waited for. */
const MARGIN = 3;

/**
 * How long the system takes, as this run has shown. Rounds wait for states, and these times only say when they give up.
 * Giving up is never a verdict.
 */
export class Timings {
  /** No fault lasts longer. */
  readonly faultUs: Us;
  writeUs: Us = MS;
  /** From the start of the nodes to their first write. */
  startUs: Us = 0;
  /** The largest packet between the nodes of the idle cluster. It is 0 until the first round has measured it. */
  heartbeatBytes = 0;
  private slowestElectionUs: Us | undefined;

  constructor({ faultMsMax }: Resolved) {
    this.faultUs = Math.ceil(faultMsMax * MS);
  }

  noteElection(tookUs: Us): void {
    this.slowestElectionUs = Math.max(SECOND, tookUs, this.slowestElectionUs ?? 0);
  }

  get electionUs(): Us {
    return Math.min(this.faultUs, MARGIN * (this.slowestElectionUs ?? Infinity));
  }

  /** For a node to start and to catch up. */
  get recoveryUs(): Us {
    return this.startUs + this.electionUs;
  }

  /** For so many writes of one client, which may be in a pause at first. */
  writesUs(count: number): Us {
    return 200 * MS + MARGIN * count * this.writeUs;
  }
}

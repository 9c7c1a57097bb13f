import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { type Attempt, runIn } from '../pods/actions.ts';

/** Docker waits 30 s by default. That would only add idle time to every run, so the pause starts short and doubles. */
const PAUSE_US_MIN = 500 * MS;
const PAUSE_US_MAX = 2 * SECOND;
/** Docker's default. */
const TIMEOUT_US = 30 * SECOND;

/** Runs a command in a service's container until it succeeds. */
export class HealthCheck {
  hasPassed = false;
  private failure = 'has not ended';
  private readonly unit: Unit;
  private readonly argv: readonly string[];
  private attempt: (Attempt & { readonly kernel: Kernel }) | undefined;
  private dueUs: Us | undefined;
  private pauseUs: Us = PAUSE_US_MIN;

  constructor(unit: Unit, argv: readonly string[]) {
    this.unit = unit;
    this.argv = argv;
  }

  pending(name: string): string {
    return `the health check of ${name} ${this.failure}`;
  }

  poll(kernel: Kernel): void {
    const { nowUs } = kernel.world;
    this.dueUs ??= nowUs + this.pauseUs;
    if (this.attempt?.kernel !== kernel) this.attempt = undefined;
    const outcome = this.attempt?.outcome();
    if (outcome !== undefined) {
      this.hasPassed = outcome === '';
      this.failure = outcome;
      this.attempt = undefined;
      this.dueUs = nowUs + this.pauseUs;
      this.pauseUs = Math.min(PAUSE_US_MAX, 2 * this.pauseUs);
    } else if (!this.hasPassed && nowUs >= this.dueUs && this.unit.exitCode === null) {
      this.dueUs = nowUs + TIMEOUT_US;
      kernel.act(() => {
        if (this.attempt === undefined) this.attempt = { ...runIn(kernel, this.unit, this.argv), kernel };
        else this.attempt.cancel();
      });
    }
  }
}

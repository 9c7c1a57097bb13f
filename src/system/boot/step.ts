import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Unit } from '../../programs/supervisor/unit.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';

/** The pause after a failed attempt doubles, because each start of a tool costs real time. */
const PAUSE_US_MIN = 250 * MS;
const PAUSE_US_MAX = 2 * SECOND;
/** A tool may wait for ever on a connection that a fault has broken. */
const ATTEMPT_US_MAX = 20 * SECOND;

/** A program of `setup`, `afterStart` or `ready`, which is repeated until it succeeds. */
export class Step {
  isDone = false;
  private readonly name: string;
  private readonly unit: Unit;
  private readonly attemptUsMax: Us;
  private isRunning = false;
  private dueUs: Us = 0;
  private pauseUs: Us = PAUSE_US_MIN;
  private failure = '';

  constructor(key: string, unit: Unit, node?: string) {
    this.name = `${key} (${unit.image.name})${node === undefined ? '' : ` for ${node}`}`;
    this.unit = { ...unit, restart: 'no', env: { ...unit.env, ...(node && { NODE: node }) } };
    // The setup meets no fault, and may not bear to be interrupted.
    this.attemptUsMax = node === undefined ? Infinity : ATTEMPT_US_MAX;
  }

  get pending(): string {
    return this.isDone ? '' : `${this.name} ${this.failure || 'has not ended'}`;
  }

  /** Whatever the step has done so far no longer counts. */
  reset(): void {
    this.isDone = this.isRunning = false;
    this.dueUs = 0;
    this.pauseUs = PAUSE_US_MIN;
    this.failure = '';
  }

  /** Notes the end of an attempt, or begins the next one if it is due. */
  poll(kernel: Kernel): void {
    const { unit } = this;
    const { nowUs } = kernel.world;
    if (this.isRunning && unit.exitCode !== null) {
      this.isRunning = false;
      this.isDone = unit.exitCode === 0;
      this.failure = `has exited with ${unit.exitCode}`;
      this.dueUs = nowUs + this.pauseUs;
      this.pauseUs = Math.min(PAUSE_US_MAX, 2 * this.pauseUs);
    } else if (!this.isDone && nowUs >= this.dueUs) {
      this.isRunning = true;
      this.dueUs = nowUs + this.attemptUsMax;
      kernel.machine.act(() => kernel.replace(unit));
    }
  }
}

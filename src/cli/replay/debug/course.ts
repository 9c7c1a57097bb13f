import type { Engine } from '../../../engine/engine.ts';
import type { RunOutcome } from '../../../engine/run.ts';

/** Compares runs with the one without a debugger while they are under way. A run that is left for going back gets no hash. */
export class Course {
  hasChanged = false;
  private readonly expected: Int32Array;
  private readonly compared = new WeakMap<Engine, number>();

  constructor({ calls }: RunOutcome) {
    this.expected = calls?.results.rows ?? new Int32Array(0);
  }

  /** Returns whether the system calls so far are the first that differ in any run. */
  noticesChange(engine: Engine): boolean {
    const { rows } = engine.world.callResults;
    const from = this.compared.get(engine) ?? 0;
    this.compared.set(engine, rows.length);
    if (this.hasChanged) return false;
    this.hasChanged = rows.subarray(from).some((word, at) => word !== this.expected[from + at]);
    return this.hasChanged;
  }
}

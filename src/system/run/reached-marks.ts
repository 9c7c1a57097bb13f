import type { IoEvent } from '../../sim/events.ts';
import type { Us } from '../../sim/time.ts';
import type { Reached } from '../planner/draw.ts';

/** Of a mark that is reached all the time, the first times are enough to aim at. */
const TIMES_MAX = 1_000;

/** The marks of a run without faults, at which the planner aims. */
export class ReachedMarks {
  private readonly marks = new Map<string, Reached>();

  get all(): Reached[] {
    return [...this.marks.values()];
  }

  add(mark: string, host: number, atUs: Us, event: IoEvent | undefined): void {
    const key = `${host} ${mark}`;
    const reached = this.marks.get(key) ?? { mark, host, ...(event && { event }), count: 0, timesUs: [] };
    this.marks.set(key, reached);
    if (++reached.count <= TIMES_MAX) reached.timesUs.push(atUs);
  }
}

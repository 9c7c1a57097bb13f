import { countText } from '../../plan/count-text.ts';
import { durationText } from '../../report/duration.ts';

/** An estimate is given after so much time of work, and again whenever that time has grown by a factor. */
const FIRST_MS = 2_000;
const GROWTH = 8;

/** Says how long a gate will take, from the runs that it has made. */
export class Estimate {
  private readonly total: number;
  private readonly jobs: number;
  private readonly searchMs: number;
  private workedMs = 0;
  private dueMs = FIRST_MS;

  /** `searchMs` is the time that the policy gives to a search beyond the `total` runs. */
  constructor(total: number, jobs: number, searchMs: number) {
    this.total = total;
    this.jobs = jobs;
    this.searchMs = searchMs;
  }

  /** Counts the time of any run, when `done` of the planned ones have ended. Returns a line if one is due. */
  add(wallMs: number, done: number): string | undefined {
    this.workedMs += wallMs / this.jobs;
    if (this.workedMs < this.dueMs || done === 0 || done >= this.total) return undefined;
    this.dueMs = this.workedMs * GROWTH;
    const leftMs = ((this.total - done) * this.workedMs) / done + this.searchMs;
    return `at the pace of the first ${done} of ${countText(this.total, 'run')}, the other runs will take about ${durationText(Math.round(leftMs) * 1_000)}, without retests and explanations`;
  }
}

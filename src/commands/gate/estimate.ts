/** Says how long a gate will take, from the runs that it has made. No verdict depends on it. */
import { countText } from '../../plan/count-text.ts';
import { roughText } from '../../report/duration.ts';
import { explainingMs } from '../runner/explaining-time.ts';

/** The estimate is first given after so much time of work. */
const FIRST_MS = 2_000;

export interface GateSize {
  /** The runs of scenarios and searches. */
  readonly runs: number;
  /** For each corpus entry, in their order, the runs of a retest that passes. */
  readonly retests: readonly number[];
  /** The time that the policy gives to a search beyond its `runs`. */
  readonly searchMs: number;
  readonly jobs: number;
}

/** `search` also has the canaries and the runs that check determinism, which slow the planned runs down alike. */
export type Purpose = 'search' | 'retest' | 'explanation';

export class Estimate {
  private readonly size: GateSize;
  private readonly spent = { search: { runs: 0, ms: 0 }, retest: { runs: 0, ms: 0 }, explanation: { runs: 0, ms: 0 } };
  /** The runs that each open retest still needs. */
  private readonly retests: number[];
  private readonly failures = new Set<string>();
  private done = 0;
  private hasSaid = false;

  constructor(size: GateSize) {
    this.size = size;
    this.retests = [...size.retests];
  }

  addRun(purpose: Purpose, wallMs: number): void {
    this.spent[purpose].runs++;
    this.spent[purpose].ms += wallMs / this.size.jobs;
    // A retest that takes longer than planned has at least one run left.
    if (purpose === 'retest' && this.retests.length > 0) this.retests[0] = Math.max(1, this.retests[0]! - 1);
  }

  addPlannedRun(): void {
    this.done++;
  }

  addFailure(signature: string): void {
    this.failures.add(signature);
  }

  endRetest(): void {
    this.retests.shift();
  }

  /** For a line of progress. Empty while too little has run. */
  leftText(searchedMs: number): string {
    const left = this.left(searchedMs);
    if (left === undefined) return '';
    const runsMs = left.searchMs + left.retestsMs;
    // The pace of the other runs says little about an explanation, which repeats a failed run several times.
    const parts = [
      ...(runsMs > 0 ? [`about ${roughText(runsMs)}`] : []),
      ...(this.unexplained > 0 ? [countText(this.unexplained, 'explanation')] : []),
    ];
    return parts.length > 0 ? `${parts.join(' and ')} left` : '';
  }

  /** The parts of the estimate, which are said once. */
  announcement(searchedMs: number): string | undefined {
    const left = this.left(searchedMs);
    if (left === undefined || this.hasSaid || left.searchMs + left.retestsMs === 0) return undefined;
    this.hasSaid = true;
    const entries = `${this.retests.length} corpus ${this.retests.length === 1 ? 'file' : 'files'}`;
    const parts = [
      ...(left.searchMs > 0 ? [`${roughText(left.searchMs)} for the other runs`] : []),
      ...(left.retestsMs > 0 ? [`${roughText(left.retestsMs)} to retest ${entries}`] : []),
      `${roughText(left.explainingMs)} to explain failures${this.unexplained > 0 ? '' : ', if it finds any'}`,
    ];
    const pace = `at the pace of the first ${this.done} of ${countText(this.size.runs, 'run')}`;
    return `${pace}, the gate needs about ${parts.join(', ')}`;
  }

  private get unexplained(): number {
    return Math.max(0, this.failures.size - this.spent.explanation.runs);
  }

  /** `searchedMs` is how much of the policy's time for the search has passed. */
  private left(searchedMs: number) {
    const { search, retest, explanation } = this.spent;
    if (this.done === 0 || search.runs === 0 || search.ms + retest.ms < FIRST_MS) return undefined;
    const { runs, jobs } = this.size;
    const searchMs =
      (Math.max(0, runs - this.done) * search.ms) / this.done + Math.max(0, this.size.searchMs - searchedMs);
    const pace = retest.runs > 0 ? retest : search;
    const retestsMs = (this.retests.reduce((sum, each) => sum + each, 0) * pace.ms) / pace.runs;
    // Each failure gets one run for its steps, even when the share for further checks is used up.
    const unexplainedMs = (this.unexplained * search.ms * jobs) / search.runs;
    const shareMs = explainingMs(search.ms + searchMs + explanation.ms, explanation.ms, 0);
    return { searchMs, retestsMs, explainingMs: unexplainedMs + shareMs };
  }
}

import type { ReportRun, ReportTotals } from './model.ts';

/** Counts runs by how they have ended. */
export class VerdictCounts {
  runs = 0;
  passed = 0;
  failed = 0;
  inconclusive = 0;
  /** Runs that ended not as expected, which includes inconclusive ones. */
  unexpected = 0;
  events = 0;
  virtualUs = 0;
  private readonly reasons = new Map<string, number>();

  add(run: Pick<ReportRun, 'verdict' | 'reason' | 'expected' | 'events' | 'virtualUs'>): void {
    this.runs++;
    if (run.verdict === 'passed') this.passed++;
    else if (run.verdict === 'failed') this.failed++;
    else this.inconclusive++;
    if (!run.expected) this.unexpected++;
    if (run.reason !== '') this.reasons.set(run.reason, this.withReason(run.reason) + 1);
    this.events += run.events;
    this.virtualUs += run.virtualUs;
  }

  withReason(reason: string): number {
    return this.reasons.get(reason) ?? 0;
  }

  result(): ReportTotals {
    const { runs, passed, failed, inconclusive, unexpected, events, virtualUs } = this;
    const byReason = [...this.reasons].sort(([one], [other]) => (one < other ? -1 : 1));
    return { runs, passed, failed, inconclusive, unexpected, events, virtualUs, byReason };
  }
}

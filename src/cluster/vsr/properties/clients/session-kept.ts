import type { CommittedOps } from '../log/committed-ops.ts';
import type { Property, Report } from '../property.ts';

/**
 * INV-SESSION-KEPT (R13): a client is told that its session is gone only when the log has closed it, by a registration
 * that needed its place in a full table. Judged when the client believes it, by the table as computed from the log alone.
 */
export class SessionKept implements Property {
  readonly id = 'INV-SESSION-KEPT';
  private readonly committed: CommittedOps;
  private readonly report: Report;

  constructor(committed: CommittedOps, report: Report) {
    this.committed = committed;
    this.report = report;
  }

  onEvicted(client: number, session: number): void {
    if (session === 0 || this.committed.sessionOf(client) !== session) return;
    this.report(this.id, 'live-session-evicted', { client, session });
  }
}

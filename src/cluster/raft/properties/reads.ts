import type { Report } from '../../../engine/property.ts';

/**
 * A read is confirmed only when a majority has accepted its leader after the read began (dissertation §6.4). A history shows
 * the lack of that only where another leader has happened to overwrite the very key.
 */
export class Reads {
  private readonly report: Report;
  private begun = 0;
  /** By term, then by host: how many reads had begun when it last answered a heartbeat. */
  private readonly answered = new Map<number, number[]>();

  constructor(report: Report) {
    this.report = report;
  }

  /** Returns the number of the read. */
  onBegin(): number {
    return ++this.begun;
  }

  onHeartbeatReply(host: number, term: number): void {
    const byHost = this.answered.get(term) ?? [];
    byHost[host] = this.begun;
    this.answered.set(term, byHost);
  }

  onConfirm(replica: number, term: number, read: number, voters: readonly number[]): void {
    const byHost = this.answered.get(term) ?? [];
    const heard = voters.filter((host) => host === replica || (byHost[host] ?? 0) >= read).length;
    if (heard * 2 > voters.length) return;
    this.report('INV-QUORUM', 'read-confirmed-by-minority', { replica, term, heard, voters: voters.length });
  }
}

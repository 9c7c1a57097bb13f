import type { Report } from '../../../engine/property.ts';

/** Election Safety, Leader Append-Only (paper, figure 3), and the one vote a term on which the first rests. */
export class Elections {
  private readonly report: Report;
  private readonly leaders = new Map<number, number>();
  private readonly votes = new Map<string, number>();
  private readonly leading = new Set<number>();

  constructor(report: Report) {
    this.report = report;
  }

  leads(host: number): boolean {
    return this.leading.has(host);
  }

  onVote(replica: number, term: number, second: number): void {
    const key = `${replica}/${term}`;
    const first = this.votes.get(key) ?? second;
    if (first !== second) this.report('INV-ONE-VOTE', 'voted-twice', { replica, term, first, second });
    this.votes.set(key, first);
  }

  /** The same host a second time counts, too: it would reuse the positions of its first leadership. */
  onLeader(replica: number, term: number): void {
    const other = this.leaders.get(term);
    if (other !== undefined) this.report('INV-ELECT', 'second-leader', { replica, other, term });
    this.leaders.set(term, replica);
    this.leading.add(replica);
  }

  onResign(host: number): void {
    this.leading.delete(host);
  }

  onCut(replica: number, index: number): void {
    if (this.leads(replica)) this.report('INV-APPEND-ONLY', 'leader-cut-its-log', { replica, index });
  }
}

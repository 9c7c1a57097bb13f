import type { Report } from '../../../engine/property.ts';

/** Election Safety, Leader Append-Only (paper, figure 3), and the one vote a term on which the first rests. */
export class Elections {
  /** The newest term that has had a leader. */
  newestLedTerm = 0;
  private readonly report: Report;
  private readonly leaders = new Map<number, number>();
  private readonly votes = new Map<string, number>();
  /** By candidate and term: a bit for each host that has voted for it. */
  private readonly supporters = new Map<string, number>();
  private readonly leading = new Set<number>();

  constructor(report: Report) {
    this.report = report;
  }

  leads(host: number): boolean {
    return this.leading.has(host);
  }

  leaderOf(term: number): number | undefined {
    return this.leaders.get(term);
  }

  onVote(replica: number, term: number, second: number): void {
    const key = `${replica}/${term}`;
    const first = this.votes.get(key) ?? second;
    if (first !== second) this.report('INV-ONE-VOTE', 'voted-twice', { replica, term, first, second });
    this.votes.set(key, first);
    this.supporters.set(`${second}/${term}`, (this.supporters.get(`${second}/${term}`) ?? 0) | (1 << replica));
  }

  forgetVotesOf(host: number): void {
    for (const key of this.votes.keys()) if (key.startsWith(`${host}/`)) this.votes.delete(key);
  }

  /** The same host a second time counts, too: it would reuse the positions of its first leadership. */
  onLeader(replica: number, term: number, voters: readonly number[]): void {
    const other = this.leaders.get(term);
    if (other !== undefined) this.report('INV-ELECT', 'second-leader', { replica, other, term });
    const supporters = this.supporters.get(`${replica}/${term}`) ?? 0;
    const votes = voters.filter((host) => (supporters & (1 << host)) !== 0).length;
    if (votes * 2 <= voters.length) this.report('INV-ELECT', 'elected-by-minority', { replica, term, votes });
    this.leaders.set(term, replica);
    this.leading.add(replica);
    this.newestLedTerm = Math.max(this.newestLedTerm, term);
  }

  onResign(host: number): void {
    this.leading.delete(host);
  }

  onCut(replica: number, index: number): void {
    if (this.leads(replica)) this.report('INV-APPEND-ONLY', 'leader-cut-its-log', { replica, index });
  }
}

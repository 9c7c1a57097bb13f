import type { Report } from '../../../engine/property.ts';
import type { LogView, Sent } from '../observe.ts';

/** A server's newest PreVote, with a bit for each host that has granted it. */
interface Canvass {
  readonly round: number;
  granted: number;
}

/**
 * A server raises its term unasked only as a voter, and only when a majority has granted its newest PreVote (dissertation
 * §9.6). Otherwise it can depose a healthy leader, which shows only where there happens to be one.
 */
export class Candidacies {
  private readonly report: Report;
  private readonly canvasses: (Canvass | undefined)[] = [];

  constructor(report: Report) {
    this.report = report;
  }

  onSend(from: number, to: number, { kind, round, ok }: Sent): void {
    if (kind === 'pre-vote' && this.canvasses[from]?.round !== round) this.canvasses[from] = { round, granted: 0 };
    if (kind !== 'pre-vote-reply' || !ok) return;
    const canvass = this.canvasses[to];
    if (canvass?.round === round) canvass.granted |= 1 << from;
  }

  onCandidate(replica: number, { membership: { voters }, entries }: LogView): void {
    const granted = (this.canvasses[replica]?.granted ?? 0) | (1 << replica);
    const votes = voters.filter((host) => (granted & (1 << host)) !== 0).length;
    this.canvasses[replica] = undefined;
    if (votes * 2 <= voters.length) this.report('INV-AVAIL', 'ran-without-pre-vote', { replica, votes });
    if (voters.includes(replica)) return;
    // The change that took its vote may not be committed yet, and then it may still be needed (dissertation §4.2.2).
    const changes = entries.filter(({ membership }) => membership !== null);
    if (changes.length === 0 || changes.at(-2)?.membership?.voters.includes(replica) === false) {
      this.report('INV-MEMBERS', 'ran-without-being-voter', { replica });
    }
  }
}

import type { Us } from '../../../../sim/time.ts';

/** What links lose without any fault at work. */
export interface LossyLinks {
  /** Messages that have vanished between two hosts so far, both ways. */
  lostBetween(one: number, other: number): number;
  /** For how long a link must go on losing before a healthy primary may be taken for dead. */
  readonly streakUs: Us;
  /** What one lost message may add to the wait of an op. */
  readonly retryUs: Us;
}

/** Losses on the links of one primary, read at its heartbeats. A rate excuses nothing: what was really lost does. */
export class Losses {
  /** The delay that all of them together may have caused. */
  delayUs: Us = 0;
  private readonly links: LossyLinks;
  private readonly primary: number;
  private readonly peers: { lost: number; cleanUs: Us }[] = [];
  private unluckyUntilUs: Us = -1;

  constructor(links: LossyLinks, primary: number) {
    this.links = links;
    this.primary = primary;
  }

  heartbeat(to: number, nowUs: Us): void {
    const { streakUs, retryUs } = this.links;
    const lost = this.links.lostBetween(this.primary, to);
    const peer = (this.peers[to] ??= { lost, cleanUs: nowUs });
    this.delayUs += (lost - peer.lost) * retryUs;
    if (lost === peer.lost) peer.cleanUs = nowUs;
    // The longest wait is three streaks, and the proposal takes its time, too.
    else if (nowUs - peer.cleanUs >= streakUs) this.unluckyUntilUs = nowUs + 4 * streakUs;
    peer.lost = lost;
  }

  /** Whether a link has just lost something between each two heartbeats for a whole streak. */
  explainViewChange(nowUs: Us): boolean {
    return nowUs <= this.unluckyUntilUs;
  }
}

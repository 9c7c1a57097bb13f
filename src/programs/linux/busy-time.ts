/** Round figures of our own: the most for each call on a socket that was just made, for each recent one, and in all. */
const [NS_PER_CALL, NS_PER_RECENT_CALL, BUSY_NS_MAX] = [600_000, 60_000, 8_000_000];
const HALF_LIFE_NS = 32_000_000;
/** A shorter time is not worth an event. */
const BUSY_NS_MIN = 300_000;

/**
 * Handling messages takes a real program time, and it then finds together what has arrived meanwhile. Logs make their batches
 * in this way. So a host stays busy for a random time after its threads have used sockets, which grows with its load.
 */
export class BusyTime {
  /** No thread runs before this time. */
  untilNs = 0;
  /** Since the threads last began to run. */
  socketCalls = 0;
  private recentCalls = 0;
  private period = 0;

  /** To be called when all threads wait. */
  begin(nowNs: number, choose: (nsMax: number) => number): void {
    const { socketCalls } = this;
    if (socketCalls === 0) return;
    const period = Math.floor(nowNs / HALF_LIFE_NS);
    this.recentCalls = (this.recentCalls >> Math.min(31, period - this.period)) + socketCalls;
    this.period = period;
    this.socketCalls = 0;
    const ns = choose(Math.min(socketCalls * NS_PER_CALL, this.recentCalls * NS_PER_RECENT_CALL, BUSY_NS_MAX));
    if (ns >= BUSY_NS_MIN) this.untilNs = nowNs + ns;
  }
}

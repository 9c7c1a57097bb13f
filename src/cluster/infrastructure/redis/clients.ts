import type { Host } from '../../../sim/api.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Caller } from '../runtime/calls.ts';
import { error } from './commands.ts';

/** Idle connections of programs that are not simulated. */
interface Crowd {
  readonly count: number;
  readonly sinceUs: Us;
}

/** Who is connected: one connection for each calling process. One that was closed is opened again by its next command. */
export class Clients {
  limit: number;
  /** The setting `timeout`; 0: none. */
  idleSecondsMax = 0;
  rejected = 0;
  readonly callers = new Set<Caller>();
  private readonly host: Host;
  private readonly crowds = new Set<Crowd>();

  constructor(host: Host, limit: number) {
    this.host = host;
    this.limit = limit;
  }

  get count(): number {
    return [...this.crowds].reduce(
      (sum, crowd) => sum + (this.hasIdledOut(crowd) ? 0 : crowd.count),
      this.callers.size,
    );
  }

  admit(caller: Caller): void {
    for (const crowd of this.crowds) if (this.hasIdledOut(crowd)) this.crowds.delete(crowd);
    if (!this.callers.has(caller) && this.count >= this.limit) {
      this.rejected++;
      this.host.reached('redis-clients-exhausted');
      error('ERR max number of clients reached');
    }
    this.callers.add(caller);
  }

  occupy(count: number): () => void {
    const crowd = { count: Math.max(0, Math.min(count, this.limit - this.count)), sinceUs: this.host.monotonicUs() };
    this.crowds.add(crowd);
    return () => this.crowds.delete(crowd);
  }

  /** Returns how many. */
  closeAllBut(caller: Caller): number {
    const { count } = this;
    this.crowds.clear();
    this.callers.clear();
    this.callers.add(caller);
    return count - 1;
  }

  private hasIdledOut({ sinceUs }: Crowd): boolean {
    return this.idleSecondsMax > 0 && this.host.monotonicUs() - sinceUs > this.idleSecondsMax * SECOND;
  }
}

import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Closable } from '../../kernel/calls.ts';
import type { ServerHost } from '../server.ts';
import type { Settings } from './config.ts';
import type { Connection } from './connection.ts';

/** The server's own timer fires ten times a second, unless `hz` is set. */
const HZ = 10;
/** Redis's default rules for snapshots are multiples of a minute. */
const SNAPSHOT_US = 60 * SECOND;

/**
 * Decides when the server runs although nothing has arrived. Waking it for each of its timers would make an idle hour
 * cost 36,000 round trips, so it is woken only when a client could notice. It catches up before the next command anyway.
 */
export class Alarm {
  /** Each timer counts, as it does for replication and for notifications of expiry. */
  isExact = false;
  private readonly host: ServerHost;
  private readonly settings: Settings;
  private readonly ring: () => void;
  private timer: Closable | null = null;
  private dueUs: Us = Infinity;
  private busyUs: Us = 0;

  constructor(host: ServerHost, settings: Settings, ring: () => void) {
    this.host = host;
    this.settings = settings;
    this.ring = ring;
  }

  /** Called after each run of the server, with the time until the timer that it asks for. */
  set(timerMs: number, connections: Iterable<Connection>, wasBusy: boolean): void {
    const nowUs = this.host.monotonicUs();
    if (wasBusy) this.busyUs = nowUs;
    if (timerMs < 0) return;
    const timerUs = nowUs + Math.max(1, timerMs) * MS;
    const periodUs = Math.ceil(SECOND / (Number(this.settings.config['hz']) || HZ));
    const skipped = Math.max(0, Math.ceil((this.neededUs(nowUs, connections) - timerUs) / periodUs));
    const dueUs = timerUs + skipped * periodUs;
    if (dueUs >= this.dueUs) return;
    this.cancel();
    this.dueUs = dueUs;
    this.timer = this.host.after(dueUs - nowUs, () => {
      this.dueUs = Infinity;
      this.ring();
    });
  }

  /** Whether the server sleeps through timers that would have taken a snapshot, had one been due. */
  get maySkipSnapshot(): boolean {
    const { persist, config } = this.settings;
    return (persist === 'rdb' || 'save' in config) && !this.isExact && this.dueUs > this.host.monotonicUs();
  }

  cancel(): void {
    this.timer?.close();
    this.dueUs = Infinity;
  }

  private neededUs(nowUs: Us, connections: Iterable<Connection>): Us {
    const { persist, config } = this.settings;
    const idleUs = nowUs - this.busyUs;
    if (this.isExact || (persist === 'everysec' && idleUs <= SECOND)) return nowUs;
    // Only the server knows what will end the wait of a blocked client: a timeout, an expiry or a claim.
    for (const { conversation } of connections) if (conversation.unanswered.length > 0) return nowUs;
    const gapUsMax = 'save' in config ? SECOND : persist === 'rdb' ? SNAPSHOT_US : Infinity;
    // An idle server is woken more and more rarely, to remove the keys that have expired.
    return nowUs + Math.min(Math.max(SECOND, idleUs), gapUsMax);
  }
}

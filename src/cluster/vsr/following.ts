import type { Host } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import type { VsrMessage } from './message.ts';
import type { VsrStatus } from './observe.ts';

/** What of a replica tells how well it follows. */
interface Follower {
  readonly host: Host;
  readonly status: VsrStatus;
  readonly op: number;
  readonly durableOp: number;
  readonly repair: { readonly dirty: boolean };
  heartbeatUs(): Us;
}

/** How far a standby is behind, by what it has heard itself and by how long it has heard nothing. */
export interface StandbyLag {
  readonly ops: number;
  /** Age of the oldest entry that it lacks, or the primary's silence if that is longer, plus the transit of its newest heartbeat. */
  readonly us: Us;
}

/** More than a standby is ever behind: beyond it the lag shown is too small. */
const HEARD_OPS = 16_384;

/** What a standby keeps in memory of how well it follows. */
export class Following {
  /** Own monotonic time at which an op was first heard of, for the newest {@link HEARD_OPS}. */
  private readonly heardUs: Float64Array;
  private heardOp: number;
  /** The view of the primary that was heard last. */
  private heardView: number;
  private lastUs: Us;
  /** How long the newest heartbeat was under way, by the wall clocks of both ends. */
  private transitUs: Us;
  /** A prepare came before its predecessor: as the checkout has it, that is never taken back (AMB-STANDBY-FRESH). */
  gapSeen: boolean;
  /** The initial copy was complete once in this life: everything that was heard of was durable and applied. */
  copied: boolean;

  constructor() {
    this.heardUs = new Float64Array(HEARD_OPS);
    this.heardOp = 0;
    this.heardView = 0;
    this.lastUs = -1;
    this.transitUs = 0;
    this.gapSeen = false;
    this.copied = false;
  }

  /** Something of the primary came: `op` is its head. */
  hear(r: Follower, message: VsrMessage): void {
    const nowUs = r.host.monotonicUs();
    this.lastUs = nowUs;
    // A later view may have cut what the former primary told of.
    if (message.view > this.heardView) this.heardOp = Math.min(this.heardOp, message.op);
    this.heardView = Math.max(this.heardView, message.view);
    const from = Math.max(this.heardOp + 1, message.op - this.heardUs.length + 1);
    for (let op = from; op <= message.op; op++) this.heardUs[op % this.heardUs.length] = nowUs;
    if (message.kind === 'prepare' && message.op > r.op + 1) this.gapSeen = true;
    if (message.op > this.heardOp) this.heardOp = message.op;
    // Those that members get, too, do not say when they left.
    const isDated = message.kind === 'heartbeat' && message.timeUs > 0;
    if (isDated) this.transitUs = Math.max(0, r.host.wallUs() - message.timeUs);
    if (r.status === 'normal' && !r.repair.dirty && r.durableOp >= this.heardOp) this.copied = true;
  }

  /** Op of the primary's head as last heard, 0 before the first word. */
  get head(): number {
    return this.heardOp;
  }

  /** Time since the primary was heard; -1 when it never was. */
  silentUs(r: Follower): Us {
    return this.lastUs < 0 ? -1 : r.host.monotonicUs() - this.lastUs;
  }

  /**
   * Lag at present. A primary that is silent may go on committing: once it is silent for longer than heartbeats take, what
   * this standby lacks is as old as the silence.
   */
  lag(r: Follower): StandbyLag {
    const nowUs = r.host.monotonicUs();
    const ops = Math.max(0, this.heardOp - r.durableOp);
    const sinceUs = ops === 0 ? nowUs : (this.heardUs[(r.durableOp + 1) % this.heardUs.length] as number);
    const silentUs = this.silentUs(r);
    const unheardUs = silentUs > 3 * r.heartbeatUs() ? silentUs : 0;
    return { ops, us: this.transitUs + Math.max(0, nowUs - sinceUs, unheardUs) };
  }
}

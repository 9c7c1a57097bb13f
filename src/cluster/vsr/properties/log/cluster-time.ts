import type { Us } from '../../../../sim/time.ts';
import type { Prepare } from '../../../storage/prepare.ts';
import type { VsrMessage } from '../../message.ts';
import type { Property, Report } from '../property.ts';
import type { CommittedOps } from './committed-ops.ts';

/** The hosts' clocks, and what the configuration says of their agreement. */
export interface Clocks {
  readonly toleranceUs: Us;
  /** A replica's rounds of pings within which a reading may still decide its cluster time. */
  readonly roundsMax: number;
  monotonicUs(replica: number): Us;
  wallUs(replica: number): Us;
  /** Whether what reaches the host now is handled now. */
  isPrompt(replica: number): boolean;
  /** How many clocks must agree, by the membership in the replica's log. */
  quorumOf(replica: number): number;
}

/** What the wall clocks have shown to one replica for a while, each as its least and greatest lead over the monotonic one. */
class Readings {
  readonly lowUs: Float64Array;
  readonly highUs: Float64Array;
  quorum = Number.POSITIVE_INFINITY;
  rounds = 0;

  constructor(count: number) {
    this.lowUs = new Float64Array(count).fill(Number.POSITIVE_INFINITY);
    this.highUs = new Float64Array(count).fill(Number.NEGATIVE_INFINITY);
  }

  take(source: number, lowUs: Us, highUs: Us): void {
    if (lowUs < (this.lowUs[source] as number)) this.lowUs[source] = lowUs;
    if (highUs > (this.highUs[source] as number)) this.highUs[source] = highUs;
  }
}

/** One life of a replica. */
interface Stamper {
  present: Readings;
  former: Readings;
  pingedUs: Us;
  /** The last entry that it made, and the lead of the last stamp that was in order: it is the same for a whole epoch. */
  view: number;
  op: number;
  leadUs: Us;
}

/**
 * INV-CLUSTER-TIME (R6): the time of an entry is neither before nor after what a quorum of clocks has shown to its
 * primary within an epoch, give or take half the tolerance and the round trip of the reading. So no minority of wrong
 * clocks sets it, the primary's own included. Only its predecessor's time may carry an entry beyond that.
 */
export class ClusterTime implements Property {
  readonly id = 'INV-CLUSTER-TIME';
  readonly kinds = ['ping', 'prepare'] as const;
  private readonly count: number;
  private readonly clocks: Clocks;
  private readonly committed: CommittedOps;
  private readonly report: Report;
  private readonly stampers: Stamper[] = [];
  /** By op: entries that are ahead, until it is known what they follow. */
  private readonly ahead = new Map<number, { replica: number; epoch: number; view: number; byUs: Us }>();

  constructor(replicaCount: number, clocks: Clocks, committed: CommittedOps, report: Report) {
    this.count = replicaCount;
    this.clocks = clocks;
    this.committed = committed;
    this.report = report;
  }

  onStart(replica: number): void {
    const [present, former] = [new Readings(this.count), new Readings(this.count)];
    this.stampers[replica] = { present, former, pingedUs: -1, view: -1, op: 0, leadUs: Number.NaN };
  }

  onSend(from: number, _to: number, { kind, nonce, prepare, view }: VsrMessage): void {
    const stamper = this.stampers[from];
    if (stamper === undefined) return;
    if (kind === 'ping') {
      if (nonce !== stamper.pingedUs) this.round(from, stamper, nonce);
    } else if (prepare?.view === view && (view !== stamper.view || prepare.op > stamper.op)) {
      stamper.view = view;
      stamper.op = prepare.op;
      // A single voter sends no pings, so the entry that invites others is the first sign that its own clock was enough.
      stamper.present.quorum = Math.min(stamper.present.quorum, this.clocks.quorumOf(from));
      // Entries of the protocol's own are made without cluster time, too.
      if (prepare.client !== 0) this.judge(from, stamper, prepare);
    }
  }

  /** The peer read its clock after the ping had left, and before its answer is handled. */
  onPong(from: number, to: number, { timeUs, nonce }: VsrMessage): void {
    const readings = this.stampers[to]?.present;
    if (readings === undefined) return;
    const lowUs = this.clocks.isPrompt(to) ? timeUs - this.clocks.monotonicUs(to) : Number.NEGATIVE_INFINITY;
    readings.take(from, lowUs, timeUs - nonce);
    this.readOwn(to, readings);
  }

  onApply(_replica: number, _incarnation: number, { op, epoch, view, timestampUs }: Prepare): void {
    const found = this.ahead.size === 0 ? undefined : this.ahead.get(op);
    if (found === undefined) return;
    this.ahead.delete(op);
    const { committed } = this;
    if (found.epoch !== epoch || found.view !== view) return;
    if (committed.contains(op - 1) && timestampUs <= (committed.timestampUs[committed.slot(op - 1)] as number)) return;
    this.report(this.id, 'ahead-of-quorum', { op, ...found });
  }

  private round(replica: number, stamper: Stamper, pingedUs: Us): void {
    stamper.pingedUs = pingedUs;
    if (++stamper.present.rounds > this.clocks.roundsMax) {
      stamper.former = stamper.present;
      stamper.present = new Readings(this.count);
      stamper.leadUs = Number.NaN;
    }
    this.readOwn(replica, stamper.present);
    stamper.present.quorum = Math.min(stamper.present.quorum, this.clocks.quorumOf(replica));
  }

  private readOwn(replica: number, readings: Readings): void {
    const leadUs = this.clocks.wallUs(replica) - this.clocks.monotonicUs(replica);
    readings.take(replica, leadUs, leadUs);
  }

  private judge(replica: number, stamper: Stamper, { op, epoch, view, timestampUs }: Prepare): void {
    const leadUs = timestampUs - this.clocks.monotonicUs(replica);
    if (leadUs === stamper.leadUs) return;
    const { present, former } = stamper;
    const quorum = Math.min(present.quorum, former.quorum);
    // A single voter has nobody to agree with.
    if (quorum === 1) return;
    const lowsUs = present.lowUs.map((us, source) => Math.min(us, former.lowUs[source] as number)).sort(ascending);
    const highsUs = present.highUs.map((us, source) => Math.max(us, former.highUs[source] as number)).sort(ascending);
    const behindUs = (lowsUs[quorum - 1] as number) - leadUs;
    const aheadUs = leadUs - (highsUs.at(-quorum) as number);
    // One µs for the halves that a replica rounds.
    const marginUs = this.clocks.toleranceUs / 2 + 1;
    if (aheadUs === Number.POSITIVE_INFINITY) this.report(this.id, 'too-few-clocks', { op, replica, view, quorum });
    else if (behindUs > marginUs) this.report(this.id, 'behind-quorum', { op, replica, view, byUs: behindUs });
    else if (aheadUs > marginUs) this.ahead.set(op, { replica, epoch, view, byUs: aheadUs });
    else stamper.leadUs = leadUs;
  }
}

function ascending(left: number, right: number): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

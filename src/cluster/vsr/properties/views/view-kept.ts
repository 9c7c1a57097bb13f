import type { Us } from '../../../../sim/time.ts';
import type { VsrMessage } from '../../message.ts';
import type { ReplicaObservation } from '../../observe.ts';
import { momentOf } from '../log/committed-ops.ts';
import type { GroundTruth, Property, Report } from '../property.ts';

/** The primary of the newest view. */
interface Office {
  readonly primary: number;
  readonly epoch: number;
  readonly view: number;
  readonly membership: NonNullable<ReplicaObservation['membership']>;
}

/**
 * INV-NO-NEEDLESS-VIEW-CHANGE whatever faults are at work (R7): nobody leaves a view whose primary goes on leading while a
 * quorum answers its heartbeats. A voter that has proposed a later view after a silence is not counted, since a proposal
 * is never taken back. One that reaches a quorum but not the primary may move the others by itself.
 */
export class ViewKept implements Property {
  readonly id = 'INV-NO-NEEDLESS-VIEW-CHANGE';
  readonly kinds = ['heartbeatAck', 'startViewChange'] as const;
  private readonly truth: Pick<GroundTruth, 'nowUs' | 'replicaCount'>;
  /** A silence after which a backup may give its primary up. */
  private readonly silenceUs: (replica: number) => Us;
  private readonly report: Report;
  /** Per replica: when its present life last answered the primary in office; -1: never. */
  private readonly answeredUs: Float64Array;
  /** Views as {@link momentOf} numbers them. Per replica: the highest that it had reason to propose. */
  private readonly wanted: Float64Array;
  /** The highest proposed at all, the highest that one replica may bring about alone, and the highest entered. */
  private proposed = 0;
  private demanded = 0;
  private newest = 0;
  private office: Office | null = null;

  constructor(truth: ViewKept['truth'], silenceUs: ViewKept['silenceUs'], report: Report) {
    this.truth = truth;
    this.silenceUs = silenceUs;
    this.report = report;
    this.answeredUs = new Float64Array(truth.replicaCount).fill(-1);
    this.wanted = new Float64Array(truth.replicaCount);
  }

  onSend(from: number, _to: number, message: VsrMessage): void {
    if (message.kind === 'heartbeatAck') {
      if (momentOf(message) === this.newest) this.answeredUs[from] = this.truth.nowUs();
      return;
    }
    const target = momentOf({ epoch: message.epoch, view: message.nonce });
    this.proposed = Math.max(this.proposed, target);
    if (this.follows(from)) return;
    this.wanted[from] = Math.max(this.wanted[from] as number, target);
    if (this.mayDemand(from, message)) this.demanded = Math.max(this.demanded, target);
  }

  onState(now: ReplicaObservation): void {
    const moment = momentOf(now);
    if (moment > this.newest) {
      this.judge(now);
      this.newest = moment;
      this.office = null;
      this.demanded = this.proposed;
      this.answeredUs.fill(-1);
    }
    const { replica, epoch, view, membership } = now;
    if (!now.isPrimary) {
      if (replica === this.office?.primary) this.office = null;
    } else if (moment === this.newest && membership !== undefined && membership !== this.office?.membership) {
      this.office = { primary: replica, epoch, view, membership };
      // What was proposed among other voters may weigh more among these.
      this.demanded = this.proposed;
    }
  }

  onStop(replica: number): void {
    this.answeredUs[replica] = -1;
    if (replica === this.office?.primary) this.office = null;
  }

  private follows(replica: number): boolean {
    const answeredUs = this.answeredUs[replica] as number;
    return answeredUs >= 0 && this.truth.nowUs() - answeredUs < this.silenceUs(replica);
  }

  /** A proposal tells in `request` whom its sender reaches both ways. */
  private mayDemand(from: number, { request, view }: VsrMessage): boolean {
    const { office } = this;
    if (office === null || from === office.primary) return true;
    const { voters } = office.membership;
    const reached = voters.filter((voter) => (request & (1 << voter)) !== 0);
    return 2 * reached.length > voters.length && !(view === office.view && reached.includes(office.primary));
  }

  private judge({ replica, epoch, view, membership }: ReplicaObservation): void {
    const { office, newest } = this;
    if (office === null || epoch !== office.epoch || replica === office.primary || this.demanded > newest) return;
    const { primary } = office;
    const { voters } = office.membership;
    // Who counts other voters counts another quorum.
    if (`${membership?.voters}` !== `${voters}`) return;
    const loyal = voters.filter(
      (voter) => voter === primary || (this.follows(voter) && (this.wanted[voter] as number) <= newest),
    );
    if (2 * loyal.length <= voters.length) return;
    this.report(this.id, 'left-against-quorum', { replica, view, primary, of: office.view, loyal: loyal.join(' ') });
  }
}

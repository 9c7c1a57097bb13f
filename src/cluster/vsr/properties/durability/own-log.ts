import type { Sum } from '../../../storage/prepare.ts';
import type { LogSuffix, VsrMessage } from '../../message.ts';
import type { ReplicaObservation } from '../../observe.ts';
import { type CommittedOps, momentOf } from '../log/committed-ops.ts';
import type { GroundTruth, Property, Report } from '../property.ts';
import { PREPARES_FILE, parseRecord } from './disk-image.ts';
import type { DurableCopies } from './durable-copies.ts';

/** Views whose first log is remembered. A replica that is further behind is not checked. */
const VIEWS_MAX = 32;

/**
 * INV-SUPERBLOCK for each replica's own log, whether or not a view change comes to depend on it. While its log view stays,
 * its head never falls below an op that it has acknowledged. And its votes show only the log of that view: an entry which
 * the view has cut off does not come back, from the disk or from an old message. It also reuses a slot of its journal
 * only when a checkpoint covers the op that was there; that is reported as INV-DURABLE-ACK.
 */
export class OwnLog implements Property {
  readonly id = 'INV-SUPERBLOCK';
  readonly kinds = ['prepareOk', 'doViewChange', 'startView'] as const;
  private readonly truth: GroundTruth;
  private readonly committed: CommittedOps;
  private readonly copies: DurableCopies;
  private readonly report: Report;
  /** By replica: the highest op that it has acknowledged in a view, and that view as {@link momentOf} numbers it. */
  private readonly acknowledgedOps: Float64Array;
  private readonly acknowledgedIn: Float64Array;
  /** By replica: the checkpoint that its superblock named at its start. It never announces one that it cannot read. */
  private readonly startedWith: number[] = [];
  /** By view: the first StartView that its primary has sent. */
  private readonly starts = new Map<number, VsrMessage>();

  constructor(truth: GroundTruth, committed: CommittedOps, copies: DurableCopies, report: Report) {
    this.committed = committed;
    this.copies = copies;
    this.truth = truth;
    this.report = report;
    this.acknowledgedOps = new Float64Array(truth.replicaCount);
    this.acknowledgedIn = new Float64Array(truth.replicaCount);
  }

  onSend(from: number, _to: number, message: VsrMessage): void {
    if (from >= this.truth.replicaCount) return;
    if (message.kind === 'doViewChange') {
      this.judgeVote(from, message);
      return;
    }
    const moment = momentOf(message);
    if (message.kind === 'startView') {
      if (!this.starts.has(moment)) this.starts.set(moment, message);
      if (this.starts.size > VIEWS_MAX) this.starts.delete(Math.min(...this.starts.keys()));
    } else if (moment !== this.acknowledgedIn[from] || message.op > (this.acknowledgedOps[from] as number)) {
      this.acknowledgedIn[from] = moment;
      this.acknowledgedOps[from] = message.op;
      this.judgeSlot(from, message.op);
    }
  }

  onState({ replica, op, epoch, logView, status, mustRecover, checkpointOp }: ReplicaObservation): void {
    if (status === 'recovering') this.startedWith[replica] = checkpointOp;
    const acknowledged = this.acknowledgedOps[replica] as number;
    if (op >= acknowledged || (status === 'recovering' && !mustRecover)) return;
    if (!mustRecover && momentOf({ epoch, view: logView }) !== this.acknowledgedIn[replica]) return;
    this.acknowledgedOps[replica] = 0;
    if (mustRecover || this.wasDamaged(replica) || this.isOvertaken(replica, op + 1)) return;
    this.report(this.id, 'head-below-acknowledged', { replica, op, acknowledged, logView });
  }

  onDeclaredLoss(): void {
    this.acknowledgedOps.fill(0);
    this.starts.clear();
  }

  private judgeSlot(replica: number, by: number): void {
    const op = by - this.truth.journalSlots;
    if (op <= (this.startedWith[replica] ?? 0)) return;
    if (this.copies.isCheckpointed(replica, op) || !this.committed.contains(op) || this.copies.holds(replica, op))
      return;
    this.report('INV-DURABLE-ACK', 'own-copy-overwritten', { replica, op, by });
  }

  private judgeVote(replica: number, { epoch, logView, suffix }: VsrMessage): void {
    const start = this.starts.get(momentOf({ epoch, view: logView }));
    if (start === undefined || suffix === null) return;
    for (const header of suffix.headers) {
      if (header === null) continue;
      const { op, view, sum } = header;
      if (op > start.op ? view >= logView : !differs(start.suffix, op, sum)) continue;
      this.report(this.id, 'removed-entry-returned', { replica, op, view, logView });
      return;
    }
  }

  /** A leader that is more than a ring behind repairs its chosen log into the slots of committed ops, before it stores that log. */
  private isOvertaken(replica: number, op: number): boolean {
    const { journalSlots, slotBytes } = this.truth;
    const bytes = this.truth.peekDurable(replica, PREPARES_FILE, (op % journalSlots) * slotBytes, slotBytes);
    const found = bytes === null ? null : parseRecord(bytes, 0);
    return found !== null && found.op > op && op <= this.committed.head;
  }

  private wasDamaged(replica: number): boolean {
    return this.truth.ledger.entries.some(({ host, tookUs }) => host === replica && tookUs >= 0);
  }
}

function differs(suffix: LogSuffix | null, op: number, { a, b, c, d }: Sum): boolean {
  const known = suffix?.headers[op - suffix.first]?.sum;
  return known !== undefined && (known.a !== a || known.b !== b || known.c !== c || known.d !== d);
}

import type { VsrMessage } from '../../message.ts';
import type { ReplicaObservation } from '../../observe.ts';
import type { GroundTruth, Property, Report } from '../property.ts';
import type { Voters } from './voters.ts';

/**
 * INV-STANDBY-NO-VOTE (catalogue): a host that is no voter of its epoch says nothing that counts towards a quorum: no
 * acknowledgement of a prepare, no proposal of a view, no vote for one, no answer to a recovery. Judged by who is a voter as
 * the engine was told and by the entries that the host has applied, not by what replicas believe. A voter that is removed
 * speaks until the entry that removes it has reached it: whether that counts is for those who count.
 */
export class StandbyNoVote implements Property {
  readonly id = 'INV-STANDBY-NO-VOTE';
  readonly kinds = ['prepareOk', 'startViewChange', 'doViewChange', 'recoveryResponse'] as const;
  private readonly truth: GroundTruth;
  private readonly voters: Voters;
  private readonly report: Report;
  /** Per replica: what its present life had applied before this event. Messages leave after the handler that made them. */
  private readonly applied: Float64Array;
  /** The newest change that is committed, and the highest op applied anywhere: a checkpoint may hold up the applying. */
  private invitation: { readonly op: number; readonly next: readonly number[] } = { op: 0, next: [] };
  private appliedMax = 0;

  constructor(truth: GroundTruth, voters: Voters, report: Report) {
    this.truth = truth;
    this.voters = voters;
    this.report = report;
    this.applied = new Float64Array(truth.replicaCount);
  }

  /** What the life before had applied need not have been on its disk. */
  onStart(replica: number): void {
    this.applied[replica] = 0;
  }

  onState({ replica, commit, commitMax, mustRecover, membership }: ReplicaObservation): void {
    this.applied[replica] = mustRecover ? 0 : commit;
    if (commit > this.appliedMax) this.appliedMax = commit;
    if (
      membership !== undefined &&
      membership.op > this.invitation.op &&
      membership.op <= commitMax &&
      membership.next.length > 0
    )
      this.invitation = membership;
  }

  /** Of the lost ops nothing is known in the log that goes on. */
  onDeclaredLoss(op: number): void {
    for (let replica = 0; replica < this.applied.length; replica++) {
      this.applied[replica] = Math.min(op, this.applied[replica] as number);
    }
  }

  onSend(from: number, to: number, message: VsrMessage): void {
    // Hosts that voted when the cluster began are the business of the properties of reconfiguration.
    if (from < (this.truth.voterCount ?? this.truth.replicaCount) || from >= this.truth.replicaCount) return;
    if (this.voters.mayVote(message.epoch, from, this.applied[from] as number)) return;
    if (this.invitation.op > this.appliedMax && this.invitation.next.includes(from)) return;
    this.report(this.id, 'non-voter-spoke', { replica: from, to, kind: message.kind, epoch: message.epoch });
  }
}

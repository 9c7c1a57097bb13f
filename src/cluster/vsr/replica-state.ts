import type { Us } from '../../sim/time.ts';
import type { Header, Prepare } from '../storage/prepare.ts';
import { InPipeline } from './in-pipeline.ts';
import type { Membership } from './membership.ts';
import type { CheckpointBlob, VsrMessage } from './message.ts';

/** The books of a primary: who holds what, and which requests wait. */
export class PrimaryState {
  /** Per slot: one bit per replica whose copy is durable in this view, and the number of messages that said so. */
  readonly okMasks: Int32Array;
  readonly okCounts: Int32Array;
  readonly preparedUs: Float64Array;
  readonly ackedOps: Float64Array = new Float64Array(64);
  readonly peerCheckpoints: Float64Array = new Float64Array(64);
  readonly peerCommits: Float64Array = new Float64Array(64);
  readonly peerHeardUs: Float64Array = new Float64Array(64).fill(-1);
  readonly queue: VsrMessage[] = [];
  readonly inPipeline: InPipeline = new InPipeline();
  /** Requests wait, so that all which was prepared while a change is joint gets committed. */
  draining: boolean = false;
  lastQuorumHeardUs: Us = 0;
  lastTimestampUs: number = 0;

  constructor(slots: number) {
    this.okMasks = new Int32Array(slots);
    this.okCounts = new Int32Array(slots);
    this.preparedUs = new Float64Array(slots);
  }
}

/** How far the next view has come. */
export class ViewChangeState {
  /** View that this replica proposes, 0 for none, and who proposes which. */
  proposed: number = 0;
  /** The highest view that it has asked the others for. */
  proposalSent: number = 0;
  readonly proposals: Map<number, number> = new Map();
  readonly votes: Map<number, VsrMessage> = new Map();
  voteSent: boolean = false;
  /** The log of the new view has been chosen; entries may still have to be fetched. */
  chosen: boolean = false;
  chosenSources: Map<number, number[]> = new Map();
  installing: boolean = false;
  round: number = 0;
  /** Highest view that any member was heard to be in. */
  viewSeen: number = 0;
  /** When each peer last answered a ping: a link that works both ways. */
  readonly peerPongUs: Float64Array = new Float64Array(64).fill(-1);
  /** Since when a well-connected peer has been complaining that it does not hear the primary; 0: it does not. */
  readonly complaintUs: Float64Array = new Float64Array(64);
  /** Complaints given in to: each makes the next wait twice as long. */
  complaintRound: number = 0;

  /**
   * The replica follows a primary again. The others may count on a proposal that it has sent, so that one stands. One that
   * never left the host is withdrawn, or it would complete a quorum long after its reason has gone.
   */
  stopProposing(replica: number): void {
    if (this.proposed > this.proposalSent) {
      for (const [view, mask] of this.proposals) {
        if (view > this.proposalSent) this.proposals.set(view, mask & ~(1 << replica));
      }
    }
    this.proposed = 0;
  }
}

/** What a replica lacks, and whom it asks. */
export class RepairState {
  readonly pending: Map<number, Prepare> = new Map();
  attempt: number = 0;
  /** Whether anything between the checkpoint and the head is missing or faulty. */
  dirty: boolean = false;
  transferring: boolean = false;
  transferFrom: number = -1;
  /** Highest op that the primary of this view was heard to have. */
  primaryOp: number = 0;
}

/** The checkpoint on its way to the disk, the replica's own or a peer's. */
export class NextCheckpointState {
  blob: CheckpointBlob | null = null;
  cause: 'own' | 'transfer' | '' = '';
  suffix: readonly (Header | null)[] = [];
  head: number = 0;
  logView: number = 0;
  /** The pending checkpoint's blob is synced: the next superblock update takes it over. */
  synced: boolean = false;
  /** The bytes of the checkpoint in force while no peer has them; once it is replaced, the next may have their memory. */
  unshared: Uint8Array | null = null;
  spare: Uint8Array | null = null;
}

/** What lets a replica come back, and tells what it says now from what it said before. */
export class RecoveryState {
  /**
   * Numbers the stretches of time through which this replica has kept its promises. It stands in the superblock; a replica
   * that has lost its state gets a higher one from its peers, and has 0 until then.
   */
  tenure: number = 0;
  /** Of the present round of recovery; 0: none is under way. */
  nonce: number = 0;
  /** What a StartView must echo to be newer than all that this replica has acknowledged. */
  viewNonce: number = 0;
  readonly answers: Map<number, VsrMessage> = new Map();
  readonly peerTenures: Float64Array = new Float64Array(64);
  /** What of `peerTenures` the superblock holds. */
  readonly durableTenures: Float64Array = new Float64Array(64);
  /** The journal is gone and may be made anew once the superblock says that this replica must recover. */
  journalLost: boolean = false;
}

/** What a replica knows of changes of the membership beyond its own log. */
export class ChangeState {
  /** A newer membership that a peer told of, and the view of that peer's log; op of the newest one known to be committed. */
  heard: Membership | null = null;
  heardView: number = 0;
  settledOp: number = 0;
}

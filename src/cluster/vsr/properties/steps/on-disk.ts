import type { VsrMessage } from '../../message.ts';
import { HEADER_SLOT_BYTES, HEADERS_FILE } from '../durability/disk-image.ts';
import type { Claimed } from '../durability/durable-copies.ts';
import type { GroundTruth } from '../property.ts';
import type { Fail, Inside } from './inside.ts';

const COPIES = 4;
const COPY_BYTES = 16_384;
/** Where a header has the first word of its sum, and a copy of the superblock its sequence number. */
export const WORD_AT = 16;

/** What a replica counts as synced is among the bytes that a loss of power at this moment would leave. */
export class OnDisk {
  private readonly truth: GroundTruth;
  private readonly claimed: Claimed;
  private readonly bytes = new Uint8Array(4);
  private readonly word = new DataView(this.bytes.buffer);
  /** By replica: its newest checkpoint so far. And the newest op that was found to lie under a quorum's checkpoints. */
  private readonly checkpoints: number[] = [];
  private coveredOp = 0;

  constructor(truth: GroundTruth, claimed: Claimed) {
    this.truth = truth;
    this.claimed = claimed;
  }

  /** Without its header, a record that rots later looks like an append that was never acknowledged (R7). */
  checkHeader(r: Inside, { op, sum }: VsrMessage, fail: Fail): void {
    const at = (op % r.journal.slotCount) * HEADER_SLOT_BYTES;
    if (op > r.checkpointOp && this.lacks(r.replica, HEADERS_FILE, at, (word) => word === sum.a))
      fail('INV-SUPERBLOCK', 'promised-without-header', { op });
  }

  /** An update of the superblock has just been reported as complete (R5). */
  checkSuperblock({ replica, superblock: { sequence, writing } }: Inside, fail: Fail): void {
    const completed = writing === null ? sequence : sequence - 1;
    for (let copy = 0; copy < COPIES; copy++) {
      if (this.lacks(replica, 'superblock', copy * COPY_BYTES, (word) => word >= completed))
        fail('INV-SUPERBLOCK', 'copy-not-synced', { copy });
    }
  }

  noteCheckpoint({ replica, checkpointOp }: Inside): void {
    if (checkpointOp > (this.checkpoints[replica] ?? 0)) this.checkpoints[replica] = checkpointOp;
  }

  /** A slot is used again only when checkpoints cover its op, here and on a quorum (R7). `before`: the head before the step. */
  checkSlots(r: Inside, before: number, fail: Fail): void {
    const { checkpoints } = this;
    const { checkpointOp, checkpointQuorumOp: claimedOp } = r;
    if (r.op > before && r.op - r.journal.slotCount > Math.min(checkpointOp, claimedOp) && !r.repair.dirty)
      fail('INV-SUPERBLOCK', 'slot-used-too-early', { op: r.op });
    if (claimedOp <= this.coveredOp) return;
    this.coveredOp = claimedOp;
    const voters = Math.min(...r.electorates.map((each) => each.voters.length), r.former.voters.length);
    if (checkpoints.filter((op) => op >= claimedOp).length * 2 <= voters)
      fail('INV-SUPERBLOCK', 'checkpoint-without-quorum', { op: claimedOp });
  }

  /** False also where a fault may have taken the word, or an fsync has lied about it. */
  private lacks(replica: number, name: string, at: number, isRight: (word: number) => boolean): boolean {
    const { truth, bytes } = this;
    const found = truth.peekDurable(replica, name, at + WORD_AT, bytes.length, bytes);
    if (found !== null && found !== bytes) bytes.set(found);
    if (found !== null && isRight(this.word.getInt32(0, true))) return false;
    const isDamaged = truth.ledger.entries.some(({ host, file }) => host === replica && file === name);
    return !isDamaged && this.claimed(replica, name, at, WORD_AT) === null;
  }
}

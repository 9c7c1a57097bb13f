import type { LedgerEntry } from '../../../../sim/ledger.ts';
import type { Us } from '../../../../sim/time.ts';
import { WordReader, wordsOf } from '../../../../sim/words.ts';
import type { CommittedOps } from '../log/committed-ops.ts';
import type { GroundTruth } from '../property.ts';
import { CHECKPOINT_FILES, PREPARES_FILE, parseRecord, VOTE_FILES } from './disk-image.ts';

/**
 * The bytes that an fsync said it had made durable at a place, and did not (a lie becomes damage only at the power loss);
 * null where none has lied.
 */
export type Claimed = (replica: number, file: string, offsetBytes: number, lengthBytes: number) => Uint8Array | null;

/** A life of a replica that has spoken for ops: as a backup that acknowledged them, or as the primary that sent them. */
interface Life {
  readonly startedUs: Us;
  /** The highest of them. */
  op: number;
  /** What it did first after reading its disk: it gave up its vote, or it voted. Absent while it reads. */
  trustedDisk?: boolean;
}

/**
 * Which replicas hold an op, by the bytes that a power loss at this moment would leave. For a recent op these bytes are
 * compared with the record that was applied, which is stricter and cheaper than checksums; for an older one the record
 * is parsed by {@link parseRecord}.
 */
export class DurableCopies {
  private readonly truth: GroundTruth;
  private readonly committed: CommittedOps;
  private readonly sectorBytes: number;
  private readonly claimed: Claimed;
  /** Per replica: op of its newest checkpoint announced as durable. */
  private readonly checkpoints: Float64Array;
  /** Per replica: start of its present life while that cannot trust its journal, else -1. */
  private readonly recoveringSinceUs: Float64Array;
  /** Per replica: its lives whose word may still count, the present one last; each spoke for more than the next. */
  private readonly lives: Life[][];
  /** Where durable bytes are read to, and the part of it that was used last. */
  private readonly buffer: ArrayBuffer;
  private scratch: Uint8Array;
  private readonly words: Int32Array;
  private readonly reader = new WordReader();

  constructor(truth: GroundTruth, committed: CommittedOps, sectorBytes: number, claimed: Claimed) {
    this.truth = truth;
    this.committed = committed;
    this.sectorBytes = sectorBytes;
    this.claimed = claimed;
    this.checkpoints = new Float64Array(truth.replicaCount);
    this.recoveringSinceUs = new Float64Array(truth.replicaCount).fill(-1);
    this.lives = Array.from({ length: truth.replicaCount }, () => [{ startedUs: 0, op: 0 }]);
    this.scratch = new Uint8Array(truth.slotBytes);
    this.buffer = this.scratch.buffer as ArrayBuffer;
    this.words = wordsOf(this.scratch);
  }

  started(replica: number): void {
    const lives = this.lives[replica] as Life[];
    const last = lives.at(-1) as Life;
    while (lives.length > 0 && (lives.at(-1) as Life).op <= last.op) lives.pop();
    if (last.op > 0) lives.push(last);
    lives.push({ startedUs: this.truth.nowUs(), op: 0 });
    this.recoveringSinceUs[replica] = -1;
  }

  /** The present life of a replica has sent all ops up to this one as primary. */
  sent(replica: number, op: number): void {
    const life = (this.lives[replica] as Life[]).at(-1) as Life;
    if (op > life.op) life.op = op;
  }

  /**
   * The present life of a replica has said that it holds all ops up to this one. Returns the first of them of which its
   * disk has no copy, -1 for none. Only places with open damage are looked at: what was never written at all shows when
   * the op is acknowledged to a client. A crash may have kept it from announcing the checkpoint that its message names.
   */
  acknowledged(replica: number, op: number, checkpointOp = 0): number {
    const life = (this.lives[replica] as Life[]).at(-1) as Life;
    const { ledger, journalSlots, slotBytes } = this.truth;
    const known = Math.max(life.op, this.checkpoints[replica] as number, checkpointOp, op - journalSlots);
    if (op > life.op) life.op = op;
    for (let next = known + 1; next <= op; next++) {
      const sector = Math.floor(((next % journalSlots) * slotBytes) / this.sectorBytes);
      if (ledger.find(replica, PREPARES_FILE, sector) !== null && !this.holds(replica, next)) return next;
    }
    return -1;
  }

  /** Whether the present life of a replica has sent or acknowledged the op. */
  spokeFor(replica: number, op: number): boolean {
    return ((this.lives[replica] as Life[]).at(-1) as Life).op >= op;
  }

  /** Ops above `op` are given up: nobody has spoken for what comes in their place. */
  declaredLoss(op: number): void {
    for (const lives of this.lives) for (const life of lives) life.op = Math.min(life.op, op);
  }

  /** Whether the replica's present life has lost its journal and gets it back from its peers. */
  recovering(replica: number, isRecovering: boolean): void {
    const present = (this.lives[replica] as Life[]).at(-1) as Life;
    this.recoveringSinceUs[replica] = isRecovering ? present.startedUs : -1;
    if (isRecovering) present.trustedDisk ??= false;
  }

  /** The replica's present life takes part with its vote. */
  votes(replica: number): void {
    ((this.lives[replica] as Life[]).at(-1) as Life).trustedDisk ??= true;
  }

  /** A replica announced a durable checkpoint: its journal need not hold ops up to there. */
  checkpointed(replica: number, op: number): void {
    this.checkpoints[replica] = op;
  }

  /** Whether the replica has announced a checkpoint that covers the op. */
  isCheckpointed(replica: number, op: number): boolean {
    return op <= (this.checkpoints[replica] as number);
  }

  /**
   * Whether `replica` holds committed `op` synced: its record, a checkpoint that covers it, or nothing but because an
   * injected fault took a copy away that it had (see {@link wasTaken}).
   */
  holds(replica: number, op: number): boolean {
    const { truth } = this;
    // A damaged entry of membership may name any number.
    if (replica >= truth.replicaCount) return false;
    const expected = this.committed.record(op);
    const offset = (op % truth.journalSlots) * truth.slotBytes;
    const length = expected === null ? truth.slotBytes : expected.length;
    if (this.scratch.length !== length) this.scratch = new Uint8Array(this.buffer, 0, length);
    const bytes = truth.peekDurable(replica, PREPARES_FILE, offset, length, this.scratch);
    if (bytes !== null && this.shows(bytes, expected, op)) return true;
    const life = (this.lives[replica] as Life[]).findLast((each) => each.op >= op) ?? null;
    if (this.isCovered(replica, op, life)) return true;
    if (life === null) return false;
    const claimed = this.claimed(replica, PREPARES_FILE, offset, length);
    return this.wasTaken(replica, offset, length, life) || (claimed !== null && this.shows(claimed, expected, op));
  }

  private shows(bytes: Uint8Array, expected: Uint8Array | null, op: number): boolean {
    return expected === null ? this.parses(bytes, op) : this.isSame(bytes, expected);
  }

  /** By words: this runs over every acknowledged byte, once for each copy. */
  private isSame(bytes: Uint8Array, expected: Uint8Array): boolean {
    const { length } = expected;
    if (bytes.length !== length) return false;
    const own = bytes === this.scratch ? this.words : wordsOf(bytes);
    const other = this.reader.wordsOf(expected);
    for (let at = 0; at < length >>> 2; at++) if (own[at] !== other[at]) return false;
    for (let at = length & ~3; at < length; at++) if (bytes[at] !== expected[at]) return false;
    return true;
  }

  private parses(bytes: Uint8Array, op: number): boolean {
    const record = parseRecord(bytes, 0);
    return record !== null && record.op === op && this.committed.compare(op, record.sum) !== 0;
  }

  /** Whether a checkpoint on the disk covers the op, or one did that damage took in the life that spoke for the op. */
  private isCovered(replica: number, op: number, life: Life | null): boolean {
    const { checkpointOn, ledger } = this.truth;
    const isAnnounced = op <= (this.checkpoints[replica] as number);
    if (checkpointOn === undefined) return isAnnounced;
    if (checkpointOn(replica) >= op) return true;
    if (!isAnnounced || life === null) return false;
    const files = [...CHECKPOINT_FILES, ...VOTE_FILES];
    return ledger.openOf(replica).some(({ file, tookUs }) => tookUs >= life.startedUs && files.includes(file));
  }

  /**
   * Damage is no copy. It excuses a copy that was there when it struck, of a life that cannot know: the one that last
   * spoke for the op. A later life has read the disk and speaks only for what it has written again. Bytes that no sync
   * had covered (a reported error, a torn write) were never a copy. A life that has lost its journal lays out a blank
   * one, while the word of the life before may still be under way.
   */
  private wasTaken(replica: number, offset: number, length: number, life: Life): boolean {
    const { ledger } = this.truth;
    const last = Math.floor((offset + length - 1) / this.sectorBytes);
    const first = Math.floor(offset / this.sectorBytes);
    for (let sector = first; sector <= last; sector++) {
      const entry = ledger.find(replica, PREPARES_FILE, sector);
      if (entry !== null && entry.tookUs >= life.startedUs) return true;
    }
    // A backup that is put on the disk in the instant of its loss leaves no damage open. It excuses no life that trusts it.
    const isRestored = ({ host, file, sector, tookUs, clearedUs }: LedgerEntry): boolean =>
      host === replica &&
      file === PREPARES_FILE &&
      sector === first &&
      tookUs >= life.startedUs &&
      clearedUs === tookUs;
    const present = (this.lives[replica] as Life[]).at(-1) as Life;
    const isPast = life !== present;
    if (!(isPast && present.trustedDisk === true) && ledger.entries.some(isRestored)) return true;
    const recoveringUs = this.recoveringSinceUs[replica] as number;
    return recoveringUs >= 0 && isPast && ledger.wasDamaged(replica, VOTE_FILES, recoveringUs);
  }
}

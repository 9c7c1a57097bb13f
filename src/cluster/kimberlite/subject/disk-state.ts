import { hash128 } from '../../storage/checksum.ts';
import { sameSum, ZERO_SUM } from '../../storage/prepare.ts';
import { FILE } from '../../vsr/config.ts';
import type { GroundTruth } from '../../vsr/properties/property.ts';
import {
  openSuperblock,
  SUPERBLOCK_COPIES,
  SUPERBLOCK_COPY_BYTES,
  type SuperblockState,
} from '../../vsr/superblock.ts';

type Disks = Pick<GroundTruth, 'peekDurable'>;

/**
 * The superblock that a start would find on a replica's disk after a power loss at this moment, or null. Who asks often
 * gives `scratch`, where the arrays for the copies are kept.
 */
export function superblockOn(disks: Disks, host: number, scratch: Uint8Array[] = []): SuperblockState | null {
  const copies: (Uint8Array | null)[] = [];
  for (let copy = 0; copy < SUPERBLOCK_COPIES; copy++) {
    const at = copy * SUPERBLOCK_COPY_BYTES;
    const into = (scratch[copy] ??= new Uint8Array(SUPERBLOCK_COPY_BYTES));
    copies.push(disks.peekDurable(host, FILE.superblock, at, SUPERBLOCK_COPY_BYTES, into));
  }
  const opened = openSuperblock(copies);
  return opened.kind === 'open' ? opened.state : null;
}

/**
 * Op of the checkpoint whose bytes are as that superblock says, else 0: it only names its checkpoint, and the state can
 * be had from it while the file holds those bytes.
 */
export function intactCheckpoint(disks: Disks, host: number, superblock: SuperblockState | null): number {
  if (superblock === null || superblock.checkpointOp === 0) return 0;
  const file = FILE.checkpoint[superblock.checkpointFile] as string;
  const bytes = disks.peekDurable(host, file, 0, superblock.checkpointBytes);
  if (bytes === null) return 0;
  return sameSum(hash128(bytes, 0, bytes.length, ZERO_SUM), superblock.checkpointSum) ? superblock.checkpointOp : 0;
}

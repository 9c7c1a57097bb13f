import { PaddedBytes } from '../../sim/padded.ts';
import { ByteSlab } from '../../sim/slab.ts';
import { encodeReserved } from '../storage/record.ts';
import { FILE, HEADER_BYTES, HEADER_SECTOR_BYTES, TOKEN } from './config.ts';
import type { Replica } from './replica.ts';

/** An empty journal: every slot says of itself that it never held an entry. */
export function createJournal(r: Replica): void {
  const headers = reservedHeaders(r.config.journalSlots, r.config.cluster);
  for (const [file, unitBytes] of [
    [FILE.headers, HEADER_SECTOR_BYTES],
    [FILE.prepares, r.config.slotBytes],
  ] as const) {
    r.host.removeFile(file);
    const bytes = new PaddedBytes(headers, unitBytes);
    r.host.createFile(file, bytes.length);
    r.host.write(file, 0, bytes, TOKEN.create, 0);
    r.host.fsync(file, TOKEN.create, 1);
  }
}

/** What begins each slot of both files of an empty journal. */
export function reservedHeaders(slots: number, cluster: number): Uint8Array[] {
  const slab = new ByteSlab();
  return Array.from({ length: slots }, (_, slot) => encodeReserved(slot, cluster, slab.take(HEADER_BYTES)));
}

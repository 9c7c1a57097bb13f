/** A copy of all that a host's file system holds, from which other runs can begin. */
import type { Inode, Inodes } from '../../programs/kernel/inodes.ts';
import type { Disk } from '../../sim/disk/disk.ts';
import type { DiskFile } from '../../sim/disk/file.ts';
import type { Extents } from '../../sim/disk/journal/extents.ts';
import { isOrphan } from '../../sim/disk/journal/journal.ts';
import { PaddedBytes } from '../../sim/padded.ts';

interface SavedFile {
  /** A file with hard links has several. */
  readonly names: readonly string[];
  readonly sizeBytes: number;
  readonly inode: Inode | undefined;
  readonly reserved: Extents;
  /** Holes lie between these. A number stands for so many zeros. */
  readonly pieces: readonly (readonly [offsetBytes: number, bytes: Uint8Array | number])[];
}

export interface DiskImage {
  readonly files: readonly SavedFile[];
  /** Without the inodes of the files, whose keys belong to one run. */
  readonly inodes: Inodes;
}

/** The disks of a whole system. */
export interface Saved {
  /** By the name of the host, because a scenario has further hosts. */
  readonly disks: ReadonlyMap<string, DiskImage>;
  /** The clocks go on from here, so that nothing on the disks is from the future. */
  readonly unixMs: number;
}

function piecesOf(disk: Disk, name: string, { sectors, sizeBytes }: DiskFile): SavedFile['pieces'] {
  const { sectorBytes } = disk.options;
  const pieces: [number, Uint8Array | number][] = [];
  const contentAt = (index: number): 'hole' | 'zeros' | 'data' => {
    const sector = sectors[index];
    if (!sector) return 'hole';
    const isWhole = (index + 1) * sectorBytes <= sizeBytes;
    return isWhole && !sector.durable?.length && !sector.overlay?.length ? 'zeros' : 'data';
  };
  for (let from = 0, until = 0; from < sectors.length; from = until) {
    const content = contentAt(from);
    while (until < sectors.length && contentAt(until) === content) until++;
    const offsetBytes = from * sectorBytes;
    const lengthBytes = (until - from) * sectorBytes;
    if (content === 'zeros') pieces.push([offsetBytes, lengthBytes]);
    if (content === 'data')
      pieces.push([offsetBytes, Uint8Array.from(disk.peekCached(name, offsetBytes, lengthBytes)!)]);
  }
  return pieces;
}

/** It holds what programs would read, whether or not that is synced. */
export function saveDisk(disk: Disk, inodes: Inodes): DiskImage {
  const journal = disk.journal!;
  const visible = disk.files().filter((name) => !isOrphan(name));
  const files = [...Map.groupBy(visible, (name) => journal.cached.get(name)!)].map(([file, names]) => ({
    names,
    sizeBytes: file.sizeBytes,
    inode: inodes.byFile.get(file),
    reserved: journal.stateOf(file).reserved,
    pieces: piecesOf(disk, names[0]!, file),
  }));
  const byFile = new Map([...inodes.byFile].filter(([key]) => typeof key === 'string'));
  return { files, inodes: { ...inodes, byFile } };
}

/** Replaces the contents of a disk whose host has not started yet. */
export function restoreDisk(disk: Disk, inodes: Inodes, image: DiskImage): void {
  const journal = disk.journal!;
  for (const name of disk.files().reverse()) disk.removeFile(name);
  Object.assign(inodes, structuredClone(image.inodes));
  for (const { names, sizeBytes, inode, reserved, pieces } of image.files) {
    const name = names[0]!;
    disk.createFile(name, sizeBytes);
    const file = journal.cached.get(name)!;
    for (const [from, until] of reserved) journal.reserve(file, from, until);
    for (const [offsetBytes, bytes] of pieces)
      disk.poke(
        name,
        offsetBytes,
        typeof bytes === 'number' ? new PaddedBytes([new Uint8Array(0)], bytes) : bytes,
        false,
      );
    for (const other of names.slice(1)) journal.link(name, other);
    if (inode !== undefined) inodes.byFile.set(file, { ...inode });
  }
  disk.syncAll();
}

/** Packs, recordings and large reports must not take the room that the results of a search need. */
import { rmSync, statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { attempt } from '../../plan/attempt.ts';
import { announceWait } from '../workers/run-progress.ts';

/** The bytes that must stay free after each. A pack is written early, when the database and the reports are still to come. */
const RESERVES = { pack: 32e6, recording: 1e6, 'large report': 32e3 } as const;
const NO_ROOM: readonly unknown[] = ['ENOSPC', 'EDQUOT', 'EFBIG'];

export interface SpareFile {
  readonly path: string;
  readonly bytes: number;
  write(): void;
}

const warned = new Set<string>();

/** Some file systems report no size at all. */
function freeBytesAt(path: string): number {
  const status = attempt(() => statfsSync(path), undefined);
  if (status === undefined) return dirname(path) === path ? Infinity : freeBytesAt(dirname(path));
  return status.blocks === 0 ? Infinity : status.bavail * status.bsize;
}

/** Writes all of these files, or none and a warning if room is scarce. Other errors of the file system are thrown. */
export function writeIfRoom(kind: keyof typeof RESERVES, files: readonly SpareFile[]): boolean {
  if (files.length === 0) return true;
  const folder = dirname(files[0]!.path);
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  if (bytes + RESERVES[kind] <= freeBytesAt(folder) && writeAll(files)) return true;
  const warning = `warning: the disk of ${folder} is nearly full, so a ${kind} is left out to leave room for the results`;
  if (!warned.has(warning)) announceWait(warning);
  warned.add(warning);
  return false;
}

/** A quota does not show in the free space. */
function writeAll(files: readonly SpareFile[]): boolean {
  const written: string[] = [];
  try {
    for (const { path, write } of files) {
      write();
      written.push(path);
    }
    return true;
  } catch (error) {
    if (!NO_ROOM.includes((error as NodeJS.ErrnoException).code)) throw error;
    for (const path of written) rmSync(path, { force: true });
    return false;
  }
}

import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';
import { isNoSpace, noSpaceError } from '../../plan/user-error.ts';

/** PostgreSQL removes a file that it could not finish, so a full disk may have some room again. A segment of its log has 1 MB. */
const FREE_BYTES_MIN = 2 * 2 ** 20;

const parents = new Set<string>();

export function watchSpace(serverFolder: string): void {
  parents.add(dirname(serverFolder));
}

/**
 * To be called when something has gone wrong with a real server, or in a run that has one. Throws if the real disk is
 * full, because the failure then says nothing about firedrill or the system.
 */
export function requireSpace(error?: unknown): void {
  for (const parent of parents) {
    const { bavail, bsize, files, ffree } = statfsSync(parent);
    const isFull = bavail * bsize < FREE_BYTES_MIN || (files > 0 && ffree === 0);
    if (isFull || isNoSpace(error)) throw noSpaceError(`the temporary folder ${parent}`);
  }
}

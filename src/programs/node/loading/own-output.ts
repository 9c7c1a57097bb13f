/**
 * After `firedrill fuzz >out.txt`, a program that lists the project, as Python does for an import, would run differently.
 * So a command notes the files that get its output, and the listings of later commands leave them out too.
 */
import { fstatSync, realpathSync, statSync } from 'node:fs';
import { attempt } from '../../../plan/attempt.ts';
import { readCached, writeCached } from '../cache-file.ts';

const KIND = 'outputs';
const FILES_MAX = 256;

/** Another file may get the same name or the same inode, but not the same time of birth. */
function identityOf(path: string): string {
  const { ino, birthtimeMs } = statSync(path);
  return `${realpathSync(path)} ${ino} ${birthtimeMs}`;
}

export function noteOwnOutput(descriptors: readonly number[] = [1, 2]): void {
  for (const descriptor of descriptors)
    attempt(() => {
      if (fstatSync(descriptor).isFile()) writeCached(KIND, identityOf(`/proc/self/fd/${descriptor}`), true, FILES_MAX);
    }, undefined);
}

export const isOwnOutput = (path: string): boolean => attempt(() => readCached(KIND, identityOf(path)) === true, false);

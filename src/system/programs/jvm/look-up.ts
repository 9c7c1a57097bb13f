/** Looks at files as a process would, without a system call. */
import { CallFailure } from '../../../programs/linux/abi.ts';
import type { Viewer } from '../../../programs/linux/files/made-up.ts';
import { type Found, find } from '../../../programs/linux/files/paths.ts';
import { readReal } from '../../../programs/linux/files/plain-files.ts';

const TEXT_BYTES_MAX = 1 << 20;

function unlessFailing<Result>(look: () => Result): Result | undefined {
  try {
    return look();
  } catch (error) {
    if (error instanceof CallFailure) return undefined;
    throw error;
  }
}

export function lookUp(viewer: Viewer, asked: string): Found | undefined {
  const { path, entry } = unlessFailing(() => find(viewer, asked)) ?? {};
  return path && entry ? { path, entry } : undefined;
}

export function textAt(viewer: Viewer, asked: string): string | undefined {
  const { path, entry } = lookUp(viewer, asked) ?? {};
  if (path === undefined || entry?.status.kind !== 'file' || entry.status.size > TEXT_BYTES_MAX) return undefined;
  const { isOnDisk, real, status } = entry;
  const bytes = isOnDisk
    ? viewer.host.surroundings.machine.disk.peekCached(path, 0, status.size)
    : unlessFailing(() => (real === undefined ? entry.text?.() : readReal(real, 0, status.size)));
  return bytes == null ? undefined : Buffer.from(bytes).toString();
}

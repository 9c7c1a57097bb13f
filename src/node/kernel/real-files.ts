import { statSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { HOME, type RealKind } from '../syscalls.ts';

/**
 * What a program would have found at a path outside the simulation, where its home is either the folder of its entry file
 * or the working folder. Nothing is opened, and the answer can only end a run without a verdict, never change one.
 */
export function realKindAt(path: string, entryFolder: string): RealKind {
  const relative = posix.relative(HOME, path);
  const beside = [resolve(entryFolder, relative), resolve(relative)].map(kindAt);
  if (path.startsWith(`${HOME}/`)) return beside[0] ?? beside[1] ?? null;
  // `../schema.sql` has become `/schema.sql`.
  return kindAt(path) ?? (beside.includes('file') ? 'file' : null);
}

function kindAt(path: string): RealKind {
  try {
    const status = statSync(path, { throwIfNoEntry: false });
    if (status === undefined) return null;
    return status.isDirectory() ? 'folder' : 'file';
  } catch {
    // Forbidden, or below a file: the program would not have found it either.
    return null;
  }
}

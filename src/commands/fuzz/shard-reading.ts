/** A program may load a file only after a fault, so the digest of its build does not show that a merge has another one. */
import type { FilesRead, System } from '../../engine/system.ts';
import { isLookup } from '../../plan/attested-keys.ts';
import { HOME } from '../../programs/kernel/calls.ts';

/** The machines of one night may differ in their libraries, and in the reports that a listing of the project shows. */
export function addProjectFiles(known: FilesRead, read: FilesRead = {}): void {
  for (const [host, digests] of Object.entries(read))
    for (const [path, digest] of Object.entries(digests))
      if (path.startsWith(`${HOME}/`) && !isLookup(path)) (known[host] ??= {})[path] ??= digest;
}

/** The first of these files that has other contents now. */
export function changedFile({ own }: System, files: FilesRead = {}): string | undefined {
  const now = own?.filesRead('', files) ?? {};
  return Object.entries(files).flatMap(([host, digests]) =>
    Object.keys(digests).filter((path) => now[host]?.[path] !== digests[path]),
  )[0];
}
